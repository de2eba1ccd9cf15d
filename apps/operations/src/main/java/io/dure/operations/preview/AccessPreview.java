package io.dure.operations.preview;

import static io.dure.doctor.ConsequenceCode.BEYOND_OWNER;
import static io.dure.doctor.ConsequenceCode.BREAKS_ROLE;
import static io.dure.doctor.ConsequenceCode.CLOSES;
import static io.dure.doctor.ConsequenceCode.LOCKS_OUT;
import static io.dure.doctor.ConsequenceCode.OPENS;
import static io.dure.doctor.ConsequenceCode.QUOTAS_STAY;
import static io.dure.doctor.ConsequenceCode.STILL_ALLOWED;
import static io.dure.doctor.ConsequenceCode.STILL_DENIED;
import static io.dure.doctor.ConsequenceCode.UNKNOWN_USER;

import io.dure.admin.AclText;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.metadata.team.TeamOwner;
import io.dure.rpc.CheckPermissions.Item;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.AclOperation;
import io.dure.security.AclSet;
import io.dure.security.Authorizer;
import io.dure.security.PermissionType;
import io.dure.security.ResourceType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Previews the changes of ACLs, users and members. Each change is applied to a copy of the
 * metadata, and {@link #compare} then judges it by the state after all of them.
 *
 * <p>A user that may describe the cluster sees every consequence, and the owner of a team sees
 * those within the team.
 */
final class AccessPreview {
  private static final Item ALTER_CLUSTER = Item.onCluster(AclOperation.ALTER);

  /** Matches all users, the anonymous one, and the subject of a certificate. */
  private static final Pattern NOT_A_LOGIN = Pattern.compile("User:(\\*|ANONYMOUS|.*=.*)");

  /** The ACLs that a change has added and removed. */
  private record Step(int change, List<Acl> added, List<Acl> removed) {}

  private final Scenario scenario;
  private final Sender sender;
  private final Optional<Authorizer> authorizer;
  private final List<Step> steps = new ArrayList<>();

  /** The users whose passwords end, by change. */
  private final Map<Integer, String> passwords = new TreeMap<>();

  /** The principals that get a password from the changes. */
  private final Set<String> newLogins = new HashSet<>();

  private ClusterImage image;

  AccessPreview(Scenario scenario, Optional<Authorizer> authorizer) {
    this.scenario = scenario;
    this.sender = scenario.sender;
    this.authorizer = authorizer;
    this.image = scenario.before;
  }

  void add(int change, Acl acl) {
    if (admits(change, acl) && !image.acls().contains(acl)) {
      apply(change, List.of(new MetadataRecord.AclCreated(acl)));
    }
  }

  void remove(int change, Acl acl) {
    if (admits(change, acl) && image.acls().contains(acl)) {
      apply(change, List.of(new MetadataRecord.AclDeleted(acl)));
    }
  }

  private boolean admits(int change, Acl acl) {
    if (sender.owner().filter(it -> it.team().canShareWith(acl)).isEmpty()) {
      scenario.require(change, ALTER_CLUSTER);
    }
    return reveals(change, it -> it.team().owns(acl.resource()));
  }

  /** Returns whether the sender may see the change, which has then been applied. */
  boolean alterTeam(int change, TeamChange alteration) {
    boolean isSettled =
        alteration instanceof TeamChange.Share
            || (alteration instanceof TeamChange.RemoveMember it
                && scenario.deletedUsers.contains(it.principal()));
    requireToManage(
        change,
        it ->
            isSettled && it.team().name().equals(alteration.team())
                ? Optional.empty()
                : it.obstacle(alteration));
    if (!reveals(change, it -> isWithin(it, alteration))) {
      return false;
    }
    boolean isApplicable =
        alteration instanceof TeamChange.Define it
            ? it.definition()
                .validationError()
                .or(() -> image.teams().conflict(it.definition()))
                .isEmpty()
            : image.teams().team(alteration.team()).isPresent();
    if (isApplicable) {
      apply(change, alteration.records(image));
    }
    return isApplicable;
  }

  /** An owner must not learn the role or the ACLs of another team's member. */
  private static boolean isWithin(TeamOwner owner, TeamChange alteration) {
    return owner.team().name().equals(alteration.team())
        && switch (alteration) {
          case TeamChange.AddMember it ->
              owner.isMember(it.principal()) || owner.obstacleToGiveRole(it.principal()).isEmpty();
          case TeamChange.Share it ->
              it.acls().stream().allMatch(acl -> owner.team().owns(acl.resource()));
          case TeamChange.Define it -> it.definition().prefix().equals(owner.team().prefix());
          case TeamChange.RemoveMember _, TeamChange.Delete _ -> true;
        };
  }

  void createUser(String user) {
    newLogins.add(Team.USER_TYPE + user);
  }

  void replacePassword(int change, String user) {
    String principal = Team.USER_TYPE + user;
    requireToManage(change, it -> it.obstacleToSetPassword(principal));
    // The brokers would list the command itself among the clients of its user.
    if (!principal.equals(sender.principal()) && reveals(change, it -> it.isMember(principal))) {
      passwords.put(change, user);
    }
  }

  void deleteUser(int change, String user) {
    String principal = Team.USER_TYPE + user;
    requireToManage(change, it -> it.obstacleToSetPassword(principal));
    if (!reveals(change, it -> it.isMember(principal))) {
      return;
    }
    passwords.put(change, user);
    List<MetadataRecord> records = new ArrayList<>();
    image
        .teams()
        .member(principal)
        .ifPresent(_ -> records.add(new MetadataRecord.TeamMemberRemoved(principal)));
    image.acls().matching(AclFilter.ofPrincipal(principal)).stream()
        .filter(this::isVisible)
        .forEach(it -> records.add(new MetadataRecord.AclDeleted(it)));
    apply(change, records);
    boolean seesQuotas =
        sender.owner().isPresent() || sender.mayOnCluster(AclOperation.DESCRIBE_CONFIGS);
    if (!sender.mayOnCluster(AclOperation.ALTER_CONFIGS) && (!seesQuotas || hasQuotas(user))) {
      scenario.add(change, QUOTAS_STAY, "user", user);
    }
  }

  private boolean hasQuotas(String user) {
    return image.quotas().all().stream()
        .map(it -> it.entity().parts().getFirst())
        .anyMatch(it -> it.kind() == QuotaEntity.Kind.USER && it.name().equals(Optional.of(user)));
  }

  private void requireToManage(int change, Function<TeamOwner, Optional<String>> obstacle) {
    sender
        .owner()
        .ifPresentOrElse(
            owner ->
                obstacle
                    .apply(owner)
                    .ifPresent(it -> scenario.add(change, BEYOND_OWNER, "reason", it)),
            () -> scenario.require(change, ALTER_CLUSTER));
  }

  private boolean reveals(int change, Predicate<TeamOwner> isWithinTeam) {
    return sender.owner().filter(isWithinTeam).isPresent()
        || scenario.reveals(change, Item.onCluster(AclOperation.DESCRIBE));
  }

  private boolean isVisible(Acl acl) {
    return sender.mayOnCluster(AclOperation.DESCRIBE)
        || sender.owner().filter(it -> it.team().owns(acl.resource())).isPresent();
  }

  private void apply(int change, List<MetadataRecord> records) {
    var step = new Step(change, new ArrayList<>(), new ArrayList<>());
    for (MetadataRecord record : records) {
      if (record instanceof MetadataRecord.AclCreated(Acl acl)) {
        step.added().add(acl);
      } else if (record instanceof MetadataRecord.AclDeleted(Acl acl)) {
        step.removed().add(acl);
      }
    }
    steps.add(step);
    image = image.apply(records, image.endOffset() + records.size());
  }

  void compare(Usage usage) {
    AclSet before = scenario.before.acls();
    AclSet after = image.acls();
    var uses = new Uses(scenario, usage);
    passwords.forEach((change, user) -> {
      if (!scenario.before.credentials().of(user).isEmpty()) {
        uses.ofPassword(change, user);
      }
    });
    Authorizer rules = authorizer.orElse(null);
    if (rules == null) {
      return;
    }
    var transition = new AclTransition(before, after, rules);
    for (Step step : steps) {
      List<Acl> added =
          step.added().stream().filter(it -> after.contains(it) && !before.contains(it)).toList();
      List<Acl> removed =
          step.removed().stream().filter(it -> !after.contains(it) && before.contains(it)).toList();
      added.forEach(it -> addEffects(step.change(), it, transition, true));
      removed.forEach(it -> addEffects(step.change(), it, transition, false));
      Stream.concat(
              added.stream().filter(it -> it.permission() == PermissionType.DENY),
              removed.stream().filter(it -> it.permission() == PermissionType.ALLOW))
          .collect(Collectors.groupingBy(Acl::principal, TreeMap::new, Collectors.toList()))
          .forEach(
              (principal, acls) -> uses.ofRestriction(step.change(), principal, acls, transition));
    }
  }

  private void addEffects(int change, Acl acl, AclTransition transition, boolean isAdded) {
    String user = AclText.user(acl.principal());
    PermissionType overruling = isAdded ? PermissionType.DENY : PermissionType.ALLOW;
    transition
        .decidingAfter(acl)
        .filter(it -> acl.permission() == PermissionType.ALLOW && it.permission() == overruling)
        .filter(this::isVisible)
        .ifPresent(it ->
            scenario.add(
                change, isAdded ? STILL_DENIED : STILL_ALLOWED, "acl", AclText.describe(it)));
    if (transition.changesOpenness(acl)) {
      scenario.add(change, isAdded ? CLOSES : OPENS, "resource", AclText.resource(acl.resource()));
    }
    if (acl.resource().type() == ResourceType.CLUSTER
        && transition.isLost(sender.principal(), sender.host(), ALTER_CLUSTER)) {
      scenario.add(change, LOCKS_OUT, "user", AclText.user(sender.principal()));
    }
    if (isAdded && mayBeMisspelled(acl.principal())) {
      scenario.add(change, UNKNOWN_USER, "user", user);
    }
    if (!isAdded && image.teams().isOfRole(acl)) {
      TeamMember member = image.teams().member(acl.principal()).orElseThrow();
      scenario.add(
          change, BREAKS_ROLE, "user", user, "team", member.team(), "role", member.role().text());
    }
  }

  /**
   * The brokers cannot list the names in certificates and tokens, so such a user is not rejected.
   */
  private boolean mayBeMisspelled(String principal) {
    ClusterImage before = scenario.before;
    return sender.mayOnCluster(AclOperation.DESCRIBE)
        && principal.startsWith(Team.USER_TYPE)
        && !NOT_A_LOGIN.matcher(principal).matches()
        && !newLogins.contains(principal)
        && !before.credentials().users().isEmpty()
        && before.credentials().of(AclText.user(principal)).isEmpty()
        && before.acls().matching(AclFilter.ofPrincipal(principal)).isEmpty();
  }
}
