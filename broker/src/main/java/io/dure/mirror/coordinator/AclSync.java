package io.dure.mirror.coordinator;

import io.dure.metadata.ClusterImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirrorImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.core.CopiedAcls;
import io.dure.mirror.source.Source;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Copies the ACLs of a mirror's source, as {@link CopiedAcls} decides. */
final class AclSync {
  private static final int ACLS_PER_REQUEST = 1_000;

  private List<SyncProblem> problems = List.of();
  private Set<String> topics = Set.of();
  private int copied;

  /** Returns the number of the source's ACLs that this cluster has. */
  int copied() {
    return copied;
  }

  List<SyncProblem> problems() {
    return problems;
  }

  /** Returns whether the last run failed, or did not know of a topic that needs its ACLs. */
  boolean isOutdated(TopicComparison comparison) {
    return problems.stream().anyMatch(SyncProblem::blocking)
        || !topics.containsAll(comparison.followed().keySet());
  }

  void run(Round round, TopicComparison comparison, Runnable done) {
    if (!round.mirror().options().copyAcls()) {
      done.run();
      return;
    }
    Consumer<List<SyncProblem>> finish =
        found -> {
          problems = found;
          topics = new HashSet<>(comparison.followed().keySet());
          done.run();
        };
    round
        .source()
        .acls(
            round.guard(result ->
                result.handle(
                    acls -> copy(round, comparison, acls, finish),
                    reason -> finish.accept(unreadable(round, reason)))));
  }

  private static List<SyncProblem> unreadable(Round round, String reason) {
    return round.services().hasAuthorizer()
        ? List.of(
            new SyncProblem(
                Messages.because("The ACLs of the source cannot be read", reason), true))
        : List.of();
  }

  private void copy(
      Round round,
      TopicComparison comparison,
      Source.Acls source,
      Consumer<List<SyncProblem>> done) {
    CopiedAcls rules = rules(round, comparison);
    if (!round.services().hasAuthorizer()) {
      done.accept(
          source.acls().stream().noneMatch(rules::copies)
              ? List.of()
              : List.of(
                  new SyncProblem(
                      "The ACLs of the source are not copied, because this cluster has no"
                          + " authorizer. Every client can read the copied topics. Enable the"
                          + " authorizer on all brokers.",
                      false)));
      return;
    }
    if (!source.enabled()) {
      // A source whose authorizer was turned off has not deleted its ACLs.
      done.accept(List.of());
      return;
    }
    List<SyncProblem> found = omitted(rules, source);
    ClusterImage image = round.image();
    CopiedAcls.Changes changes =
        rules.changes(source.acls(), image.acls(), image.mirrors().aclsOf(round.mirror()));
    copied = changes.copied() - changes.added().size();
    send(round, requests(round.mirror(), changes).iterator(), found, done);
  }

  /** Sends the requests one at a time, until one fails. */
  private void send(
      Round round,
      Iterator<MirrorChange.FollowAcls> requests,
      List<SyncProblem> found,
      Consumer<List<SyncProblem>> done) {
    if (!requests.hasNext()) {
      done.accept(found);
      return;
    }
    MirrorChange.FollowAcls request = requests.next();
    round.change(
        request,
        _ -> {
          copied += request.added().size();
          send(round, requests, found, done);
        },
        reason -> {
          found.add(new SyncProblem(Messages.because("ACLs could not be copied", reason), true));
          done.accept(found);
        });
  }

  private static CopiedAcls rules(Round round, TopicComparison comparison) {
    Set<String> copiedTopics = new HashSet<>(comparison.followed().keySet());
    copiedTopics.addAll(comparison.topics().readOnly().keySet());
    return new CopiedAcls(
        round.selection(),
        copiedTopics,
        round.image().topics().stream()
            .map(TopicImage::name)
            .filter(name -> !copiedTopics.contains(name))
            .toList());
  }

  private static List<SyncProblem> omitted(CopiedAcls rules, Source.Acls source) {
    List<SyncProblem> omitted = new ArrayList<>();
    if (source.acls().stream()
        .anyMatch(it -> CopiedAcls.isFence(it) && rules.follows(it.resource()))) {
      omitted.add(
          new SyncProblem(
              "The source denies WRITE on copied topics to User:*. These ACLs are not copied, so"
                  + " that producers can write here after the promotion.",
              false));
    }
    for (String acl : source.unsupported()) {
      omitted.add(
          new SyncProblem(
              Messages.because("An ACL is not supported and is not copied", acl), false));
    }
    return omitted;
  }

  /** Returns the changes that restrict access first, in case only some take effect. */
  private static List<MirrorChange.FollowAcls> requests(
      MirrorImage mirror, CopiedAcls.Changes changes) {
    List<MirrorChange.FollowAcls> requests = new ArrayList<>();
    for (PermissionType addedType : List.of(PermissionType.DENY, PermissionType.ALLOW)) {
      List<Acl> added =
          changes.added().stream().filter(it -> it.permission() == addedType).toList();
      List<Acl> removed =
          changes.removed().stream().filter(it -> it.permission() != addedType).toList();
      for (List<Acl> acls : Tasks.chunks(added, ACLS_PER_REQUEST)) {
        requests.add(new MirrorChange.FollowAcls(mirror.id(), mirror.step(), acls, List.of()));
      }
      for (List<Acl> acls : Tasks.chunks(removed, ACLS_PER_REQUEST)) {
        requests.add(new MirrorChange.FollowAcls(mirror.id(), mirror.step(), List.of(), acls));
      }
    }
    return requests;
  }
}
