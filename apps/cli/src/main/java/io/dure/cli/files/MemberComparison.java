package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.files.Change.Action;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Plans the changes that give the teams the declared members. */
final class MemberComparison {
  private final Plan plan;
  private final MemberSection section;
  private final TeamComparison teams;
  private final AclComparison acls;

  /**
   * The members of the teams whose members the files cover, with the declarations of these teams.
   */
  private final Map<String, Location> owned = new HashMap<>();

  /** Those among them whose passwords the files cover too. */
  private final Set<String> ownedUsers = new HashSet<>();

  final Map<String, Change> removed = new HashMap<>();

  MemberComparison(Plan plan, MemberSection section, TeamComparison teams, AclComparison acls) {
    this.plan = plan;
    this.section = section;
    this.teams = teams;
    this.acls = acls;
  }

  boolean isDeclared(String principal) {
    return section.declared.containsKey(principal);
  }

  /** Returns the declaration that covers a user because it is or becomes a member. */
  Optional<Location> ownerOfUser(String principal) {
    return Optional.ofNullable(section.declared.get(principal))
        .map(MemberSection.Declared::at)
        .or(() ->
            Optional.ofNullable(owned.get(principal)).filter(_ -> ownedUsers.contains(principal)));
  }

  void compare() throws ExecutionException, InterruptedException {
    var actual = new HashMap<String, TeamMember>();
    teams.before.values().stream()
        .flatMap(it -> it.members().stream())
        .forEach(it -> actual.put(it.principal(), it));
    Function<@Nullable TeamMember, List<Acl>> aclsOf =
        it ->
            it == null
                ? List.of()
                : it.role()
                    .acls(Objects.requireNonNull(teams.after.get(it.team())), it.principal());
    for (TeamMember member : actual.values()) {
      acls.ofRoles.addAll(aclsOf.apply(member));
      String prefix = Objects.requireNonNull(teams.after.get(member.team())).prefix();
      plan.ownership.addMember(AclSection.user(member.principal()), prefix);
      plan.ownership
          .of("users", prefix)
          .or(() -> plan.ownership.of("members", prefix))
          .filter(_ -> !plan.ownership.isIgnored(AclText.user(member.principal())))
          .ifPresent(at -> owned.put(member.principal(), at));
      plan.ownership.of("users", prefix).ifPresent(_ -> ownedUsers.add(member.principal()));
    }
    var principals = new TreeSet<>(section.declared.keySet());
    principals.addAll(owned.keySet());
    Set<Acl> stored = principals.isEmpty() ? Set.of() : new HashSet<>(plan.state.acls());
    Step<Step.Task> additions = plan.step(Step.oneByOne());
    Step<Step.Task> removals = plan.removal(Step.oneByOne());
    Step<Step.Task> ownRole = plan.last(Step.oneByOne());
    for (String principal : principals) {
      MemberSection.Declared declaration = section.declared.get(principal);
      TeamMember before = actual.get(principal);
      TeamMember after = declaration == null ? null : declaration.member();
      List<Acl> granted = aclsOf.apply(after);
      acls.ofRoles.addAll(granted);
      boolean isSame = Objects.equals(before, after);
      if (isSame && (stored.containsAll(granted) || !plan.state.hasAuthorizer())) {
        continue;
      }
      Action action =
          before == null ? Action.CREATE : after == null ? Action.REMOVE : Action.UPDATE;
      Location at =
          declaration == null ? Objects.requireNonNull(owned.get(principal)) : declaration.at();
      Change change = plan.add(action, "member", AclText.user(principal), at);
      change.fields.addAll(Change.differences(fields(before), fields(after)));
      if (isSame) {
        change.consequences.add("restores missing ACLs of its role");
      } else if (before != null
          && after != null
          && !before.team().equals(after.team())
          && !owned.containsKey(principal)) {
        change.reject(
            "it is a member of team %s, whose users are not in these files"
                .formatted(before.team()));
      }
      if (after == null) {
        plan.requireToManage(change, _ -> Optional.empty());
        removed.put(principal, change);
      } else {
        plan.requireToManageUser(change, principal);
      }
      granted.stream().filter(it -> !stored.contains(it)).forEach(it -> acls.added.put(it, change));
      var kept = new ArrayList<Acl>();
      for (Acl acl : aclsOf.apply(before)) {
        if (acls.isDeclared(acl) && !granted.contains(acl)) {
          kept.add(acl);
        } else if (!granted.contains(acl)) {
          acls.removed.put(acl, change);
        }
      }
      List<TeamChange> requests = requests(before, after);
      requests.forEach(it -> change.parts.add(new ProposedChange.AlterTeam(it)));
      kept.forEach(it -> change.parts.add(new ProposedChange.AddAcl(it)));
      boolean mayRestrictSelf =
          before != null && !isSame && plan.state.isSelf(principal) && plan.includes(change);
      (mayRestrictSelf ? ownRole : after == null ? removals : additions)
          .add(change, () -> apply(plan.state, requests, kept));
    }
  }

  private static List<TeamChange> requests(
      @Nullable TeamMember before, @Nullable TeamMember after) {
    List<TeamChange> requests = new ArrayList<>();
    if (before != null && (after == null || !after.team().equals(before.team()))) {
      requests.add(new TeamChange.RemoveMember(before.team(), before.principal()));
    }
    if (after != null) {
      requests.add(new TeamChange.AddMember(after.team(), after.principal(), after.role()));
    }
    return requests;
  }

  /**
   * @param kept the ACLs of the former role that the files also declare themselves
   */
  private static void apply(ClusterState state, List<TeamChange> requests, List<Acl> kept)
      throws ExecutionException, InterruptedException {
    for (TeamChange request : requests) {
      state.teams().change(request);
    }
    if (!kept.isEmpty()) {
      var results = state.addAcls(kept);
      for (Acl acl : kept) {
        Objects.requireNonNull(results.apply(acl)).get();
      }
    }
  }

  private static Map<String, String> fields(@Nullable TeamMember member) {
    return member == null
        ? Map.of()
        : new TreeMap<>(Map.of("team", member.team(), "role", member.role().text()));
  }
}
