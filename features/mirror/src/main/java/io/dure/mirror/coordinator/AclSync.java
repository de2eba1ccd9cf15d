package io.dure.mirror.coordinator;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.MirroredTopic;
import io.dure.metadata.TopicImage;
import io.dure.mirror.core.AccessComparison;
import io.dure.mirror.core.CopiedAcls;
import io.dure.mirror.source.Source;
import io.dure.model.MirrorFinding;
import io.dure.model.MirrorFinding.Code;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.security.Acl;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Copies the ACLs of a mirror's source, as {@link CopiedAcls} decides.
 *
 * <p>Additions precede removals, with denials added first and removed last, so no client is
 * interrupted. A topic's ACLs precede its creation, and a group's precede its offsets.
 */
public final class AclSync {
  private static final int ACLS_PER_REQUEST = 1_000;
  private static final int EXAMPLES = 4;

  private List<MirrorFinding> problems = List.of();
  private Set<String> topics = Set.of();
  private final Set<String> groups = new HashSet<>();
  private boolean allGroups;
  private boolean groupsChanged;
  private boolean sourceDenies;
  private int copied;

  /** Returns the number of ACLs that follow the source. */
  int copied() {
    return copied;
  }

  List<MirrorFinding> problems() {
    return problems;
  }

  /** Returns whether the group was found to be the mirror's, and is still copied. */
  boolean hasAdopted(String group) {
    return groups.contains(group);
  }

  /** Returns whether the last run failed, delays a promotion, or did not know of a topic. */
  boolean isOutdated(TopicComparison comparison) {
    boolean switching = comparison.topics().mirror().activeSwitch().isPresent();
    return hasFailed(problems)
        || (switching && problems.stream().anyMatch(MirrorFinding::blocking))
        || !topics.containsAll(comparison.followed().keySet());
  }

  /**
   * Returns whether a new topic may lack a denial, because the last run failed. An ACL of this
   * cluster could then allow what the source denies.
   */
  boolean mayLackDenials(Round round) {
    if (!hasFailed(problems)) {
      return false;
    }
    List<Acl> owned = new ArrayList<>();
    round.image().mirrors().aclsOf(round.mirror()).forEach(owned::add);
    return sourceDenies || owned.stream().anyMatch(it -> it.permission() == PermissionType.DENY);
  }

  /**
   * Takes note of the copied groups, and copies the ACLs if one of them is new.
   *
   * @param everyPartition whether the offsets of all read-only partitions were requested
   */
  Async<Unit> onGroups(
      Round round, TopicComparison comparison, SourceGroups found, boolean everyPartition) {
    groupsChanged |= groups.addAll(found.ownedBy(GroupOwner.MIRROR).groups().keySet());
    allGroups = everyPartition && found.isComplete();
    if (allGroups) {
      groups.retainAll(found.groups().keySet());
    }
    return groupsChanged ? run(round, comparison) : Async.DONE;
  }

  Async<Unit> run(Round round, TopicComparison comparison) {
    if (!round.mirror().options().copyAcls()) {
      problems = List.of();
      copied = 0;
      return Async.DONE;
    }
    Async<Source.Acls> read = round.read(done -> round.source().acls(done));
    return read.then(acls -> copy(round, comparison, acls))
        .recover(e -> Async.of(List.of(unreadable(round.mirror(), e.text()))))
        .accept(found -> {
          problems = found;
          groupsChanged = false;
          topics = new HashSet<>(comparison.followed().keySet());
        });
  }

  private static boolean hasFailed(List<MirrorFinding> findings) {
    return findings.stream().anyMatch(it -> it.code() == Code.ACLS_NOT_COPIED);
  }

  private static MirrorFinding unreadable(MirrorImage mirror, String reason) {
    return Code.ACLS_NOT_COPIED.of(
        "",
        "%s To continue without them, run: %s --no-acls"
            .formatted(
                Messages.because("The ACLs of the source cannot be read", reason),
                Messages.command("alter", mirror)));
  }

  private Async<List<MirrorFinding>> copy(
      Round round, TopicComparison comparison, Source.Acls source) {
    CopiedAcls rules = rules(round, comparison);
    Optional<Authorizer> here = round.services().authorizer();
    ClusterImage image = round.image();
    if (here.isEmpty() || !source.enabled()) {
      // A source whose authorizer was turned off has not deleted its ACLs.
      return Async.of(differences(rules, source, here, image.acls()));
    }
    CopiedAcls.Changes changes =
        rules.changes(source.acls(), image.acls(), image.mirrors().aclsOf(round.mirror()));
    List<MirrorFinding> found = omitted(rules, source);
    found.addAll(limitations(round.mirror(), changes));
    found.addAll(differences(rules, source, here, changes.applyTo(image.acls())));
    sourceDenies =
        source.acls().stream()
            .anyMatch(it -> it.permission() == PermissionType.DENY && rules.isRelevant(it));
    copied = changes.copied() - changes.added().size();
    return Async.each(requests(round.mirror(), changes), 1, it -> send(round, it, found))
        .map(_ -> found);
  }

  /**
   * Returns the ways in which access would differ from the source.
   *
   * @param local the ACLs of this cluster, including the copied ones
   */
  public static List<MirrorFinding> differences(
      CopiedAcls rules, Source.Acls source, Optional<Authorizer> here, AclSet local) {
    List<MirrorFinding> found =
        new ArrayList<>(new AccessComparison(rules, here, local).findings(source.acls()));
    for (String acl : source.unsupported()) {
      found.add(
          Code.ACLS_NOT_ENFORCED.of(
              "", Messages.because("An ACL is not supported and is not copied", acl)));
    }
    return found;
  }

  /** Returns the finding for a mirror that would exceed the limit. */
  public static MirrorFinding tooMany(String remedy) {
    return Code.ACLS_NOT_COPIED.of(
        "",
        "New ACLs are not copied, because the mirror would need more than %d. To copy wildcard and prefix ACLs unchanged, %s"
            .formatted(CopiedAcls.MAX_ACLS, remedy));
  }

  /** After a failure, only revocations are sent: any other change may rely on the failed one. */
  private Async<Unit> send(
      Round round, MirrorChange.FollowAcls request, List<MirrorFinding> found) {
    if (hasFailed(found)
        && request.removed().stream().noneMatch(it -> it.permission() == PermissionType.ALLOW)) {
      return Async.DONE;
    }
    return round
        .change(request)
        .accept(_ -> copied += request.added().size())
        .orElse(
            Unit.UNIT,
            e ->
                found.add(
                    Code.ACLS_NOT_COPIED.of(
                        "", Messages.because("ACLs could not be copied", e.text()))));
  }

  private CopiedAcls rules(Round round, TopicComparison comparison) {
    Set<String> copiedTopics = new HashSet<>(comparison.followed().keySet());
    copiedTopics.addAll(comparison.topics().readOnly().keySet());
    return new CopiedAcls(
        round.selection(),
        round.mirror().options().wideAcls(),
        new CopiedAcls.Resources(
            copiedTopics,
            groups,
            allGroups,
            round.image().mirrors().topicsOf(round.mirror()).stream()
                .filter(it -> it.phase().isWritable())
                .map(MirroredTopic::name)
                .toList(),
            round.image().topics().stream().map(TopicImage::name).toList()));
  }

  private static List<MirrorFinding> limitations(MirrorImage mirror, CopiedAcls.Changes changes) {
    String option = Messages.command("alter", mirror) + " --wide-acls";
    List<MirrorFinding> found = new ArrayList<>();
    if (changes.tooMany()) {
      found.add(tooMany("run: " + option));
    } else if (!changes.narrowed().isEmpty()) {
      found.add(
          Code.ACLS_ADAPTED.of(
              "",
              "%d ACL(s) of the source are copied only for the mirror's topics and groups, and none for transactional IDs: %s. If applications need the rest, create these ACLs in this cluster, or run: %s"
                  .formatted(changes.narrowed().size(), examples(changes.narrowed()), option)));
    }
    if (!changes.deleted().isEmpty()) {
      found.add(
          Code.ACLS_KEPT.of(
              "",
              "%d ACL(s) were deleted on the source, but remain here because applications of promoted topics may use them: %s. Remove those that are not needed."
                  .formatted(changes.deleted().size(), examples(changes.deleted()))));
    }
    if (!changes.retained().isEmpty()) {
      found.add(
          Code.ACLS_ADAPTED.of(
              "",
              "%d wide ACL(s) that were copied earlier also apply to this cluster's own resources: %s. They deny access, or applications may depend on them. Remove those that are not needed."
                  .formatted(changes.retained().size(), examples(changes.retained()))));
    }
    return found;
  }

  private static String examples(List<Acl> acls) {
    return acls.stream()
            .limit(EXAMPLES)
            .map(it -> Messages.quoted(it.text()))
            .collect(Collectors.joining(", "))
        + (acls.size() > EXAMPLES ? " and others" : "");
  }

  private static List<MirrorFinding> omitted(CopiedAcls rules, Source.Acls source) {
    List<MirrorFinding> omitted = new ArrayList<>();
    if (source.acls().stream()
        .anyMatch(it -> CopiedAcls.isFence(it) && rules.follows(it.resource()))) {
      omitted.add(
          Code.ACLS_ADAPTED.of(
              "",
              "The source denies WRITE on copied topics to User:*. These ACLs are not copied, so"
                  + " that producers can write here after the promotion."));
    }
    return omitted;
  }

  /**
   * Returns the additions before the removals, with denials added first and removed last. Every
   * intermediate state then agrees with the old and the new one wherever these two agree.
   */
  private static List<MirrorChange.FollowAcls> requests(
      MirrorImage mirror, CopiedAcls.Changes changes) {
    List<MirrorChange.FollowAcls> requests = new ArrayList<>();
    for (List<Acl> acls : chunks(changes.added(), PermissionType.DENY, PermissionType.ALLOW)) {
      requests.add(new MirrorChange.FollowAcls(mirror.id(), mirror.step(), acls, List.of()));
    }
    for (List<Acl> acls : chunks(changes.removed(), PermissionType.ALLOW, PermissionType.DENY)) {
      requests.add(new MirrorChange.FollowAcls(mirror.id(), mirror.step(), List.of(), acls));
    }
    return requests;
  }

  private static List<List<Acl>> chunks(List<Acl> acls, PermissionType... order) {
    return Stream.of(order)
        .map(type -> acls.stream().filter(it -> it.permission() == type).toList())
        .flatMap(it -> it.stream().gather(Gatherers.windowFixed(ACLS_PER_REQUEST)))
        .toList();
  }
}
