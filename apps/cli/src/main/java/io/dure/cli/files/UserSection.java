package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.admin.Grant;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.FailureText;
import io.dure.cli.files.Change.Action;
import io.dure.cli.security.NewUser;
import io.dure.cli.security.ScramUsers;
import io.dure.cli.terminal.CommandException;
import io.dure.metadata.team.TeamMember;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The section {@code users}: those that have a password, with the keys of {@code dure user create}.
 */
final class UserSection {
  static final String PASSWORD_FILE = "password-file";

  private record Declared(Location at, Optional<Path> passwordFile) {}

  private final Map<String, Declared> declared = new TreeMap<>();

  final Map<String, Change> removed = new HashMap<>();

  private final Set<String> created = new HashSet<>();

  UserSection(ResourceFiles files, AclSection acls, QuotaSection quotas, Problems problems) {
    List<String> keys = new ArrayList<>(List.of(PASSWORD_FILE, "role", "admin"));
    Stream.of(Grant.Use.values()).map(AclText::word).forEach(keys::add);
    keys.addAll(QuotaSection.LIMITS);
    files.forEach(
        "users",
        problems,
        (name, user) -> {
          user.entries(keys);
          List<Grant> grants =
              Grant.of(
                  use -> user.items(AclText.word(use)).stream().map(Yaml::text).toList(),
                  user.get("admin").map(Yaml::isTrue).orElse(false));
          grants.forEach(it ->
              acls.add(
                  it.acl(AclSyntax.USER_TYPE + name, Acl.ANY_HOST, PermissionType.ALLOW),
                  user.at()));
          quotas.add(QuotaSection.ofUser(name), user);
          declared.put(name, new Declared(user.at(), user.get(PASSWORD_FILE).map(Yaml::path)));
        });
  }

  void claim(Ownership ownership) {
    declared.forEach((name, user) -> ownership.claimUser(AclSyntax.USER_TYPE + name, user.at()));
  }

  /** Returns whether the plan gives this user a password. */
  boolean isNew(String name) {
    return created.contains(name);
  }

  /**
   * @param directory the directory for the client files of new users
   */
  void compare(Plan plan, MemberSection members, AclSection acls, Optional<Path> directory)
      throws ExecutionException, InterruptedException {
    if (declared.isEmpty() && plan.ownership.prefixes("users").isEmpty()) {
      return;
    }
    var users = new ScramUsers(plan.state.admin);
    var creator = new NewUser.Creator(plan.state.cluster, plan.state.admin);
    Map<String, List<String>> actual = plan.state.users();
    Step<Step.Task> creations = plan.step(Step.oneByOne());
    for (var each : declared.entrySet()) {
      Location at = each.getValue().at();
      var user = new NewUser(each.getKey(), each.getValue().passwordFile(), directory);
      List<String> mechanisms = actual.getOrDefault(user.name(), List.of());
      if (mechanisms.isEmpty() || user.isIncomplete()) {
        Change change = plan.add(Action.CREATE, "user", user.name(), at);
        directory
            .filter(_ -> mechanisms.isEmpty())
            .ifPresent(it ->
                change.fields.add(
                    new Change.Field("files", Optional.empty(), Optional.of(it.toString()))));
        validate(plan, creator, user, mechanisms, change);
        String principal = AclSyntax.USER_TYPE + user.name();
        plan.requireToManage(
            change,
            it ->
                members.isDeclared(principal)
                    ? Optional.ofNullable(it.obstacles().get(principal))
                    : Optional.of("a user that an owner creates needs a role"));
        created.add(user.name());
        change.parts.add(new ProposedChange.CreateUser(user.name()));
        creations.add(change, () -> plan.clientFiles.addAll(creator.create(user)));
      }
    }
    Step<Step.Task> deletions = plan.removal(Step.oneByOne());
    // A user with permissions elsewhere does not belong to the files alone.
    Set<String> keeping =
        Stream.concat(
                plan.state.acls().stream().filter(it -> !acls.removed.containsKey(it)),
                acls.added.keySet().stream())
            .map(Acl::principal)
            .collect(Collectors.toSet());
    for (String name : new TreeSet<>(actual.keySet())) {
      String principal = AclSyntax.USER_TYPE + name;
      Optional<Location> at =
          plan.ownership.ofUser("users", name).or(() -> members.ownerOfUser(principal));
      if (at.isEmpty() || declared.containsKey(name) || members.isDeclared(principal)) {
        continue;
      }
      if (keeping.contains(principal) || isOutOfReach(plan, principal)) {
        plan.warnings.add(
            "user %s is not in the files, but keeps its password and its other ACLs; to remove them, run %s"
                .formatted(name, plan.state.cluster.command("user delete " + name)));
      } else {
        plan.ownership.claimUser(principal, at.get());
        Change change = plan.add(Action.REMOVE, "user", name, at.get());
        if (plan.state.isSelf(principal)) {
          change.reject("this command is authenticated as that user");
        }
        plan.requireToManage(
            change,
            _ ->
                members.removed.containsKey(principal)
                    ? Optional.empty()
                    : Optional.of("an owner can delete only members of its team"));
        deletions.add(change, () -> users.delete(name, actual.getOrDefault(name, List.of())));
        removed.put(name, change);
        change.parts.add(new ProposedChange.DeleteUser(name));
      }
    }
  }

  /** Returns whether an owner's plan concerns a member that has permissions outside its team. */
  private static boolean isOutOfReach(Plan plan, String principal) {
    return plan.state.owned().filter(it -> it.obstacles().containsKey(principal)).isPresent();
  }

  /** Rejects each removal of a member that would leave an owner with a user outside its team. */
  void checkRemovals(Plan plan, MemberSection members)
      throws ExecutionException, InterruptedException {
    for (var each : members.removed.entrySet()) {
      String name = AclText.user(each.getKey());
      plan.requireToManage(
          each.getValue(),
          it ->
              it.mechanisms().containsKey(name)
                      && !removed.containsKey(name)
                      && !isOutOfReach(plan, each.getKey())
                  ? Optional.of("an owner must delete this user too, with all its ACLs")
                  : Optional.empty());
    }
  }

  private static void validate(
      Plan plan, NewUser.Creator creator, NewUser user, List<String> mechanisms, Change change)
      throws ExecutionException, InterruptedException {
    try {
      user.validateName();
      // A plan runs where the secrets are not available.
      if (plan.mode != Plan.Mode.SHOW) {
        user.validateSecrets(mechanisms);
        creator.validate(user);
      }
    } catch (CommandException | IOException e) {
      change.reject(FailureText.message(e));
    }
  }

  /**
   * Exports users, ACLs and quotas. A user's usual permissions and its quota stay with the user.
   */
  static void export(ClusterState state, List<TeamReport> teams, Export export)
      throws ExecutionException, InterruptedException {
    Set<String> names = state.users().keySet();
    var acls = new LinkedHashSet<>(state.acls());
    var roles = new HashMap<String, String>();
    for (TeamReport team : teams) {
      export.addTeam(team.team());
      for (TeamMember member : team.members()) {
        member.role().acls(team.team(), member.principal()).forEach(acls::remove);
        String name = AclSection.user(member.principal());
        export.addMember(name, team.team().prefix());
        roles.put(name, member.role().text());
      }
    }
    Map<String, List<Acl>> byPrincipal =
        acls.stream().collect(Collectors.groupingBy(Acl::principal));
    var quotas = state.quotas();
    export.open("users", Set.of());
    for (String name : names) {
      String owner = export.ownerOfUser(name);
      var user = new LinkedHashMap<String, Object>();
      Optional.ofNullable(roles.remove(name)).ifPresent(it -> user.put("role", it));
      for (Grant.Use use : Grant.Use.values()) {
        var resources = new ArrayList<String>();
        for (Acl acl : byPrincipal.getOrDefault(AclSyntax.USER_TYPE + name, List.of())) {
          String resource = AclSection.name(acl.resource());
          var grant = new Grant(use.operation, Grant.pattern(use.type, resource));
          if (acl.equals(grant.acl(acl.principal(), Acl.ANY_HOST, PermissionType.ALLOW))
              && export.isTogether(owner, export.ownerOfAcl(acl))) {
            resources.add(resource);
            acls.remove(acl);
          }
        }
        if (!resources.isEmpty()) {
          user.put(AclText.word(use), resources);
        }
      }
      Optional.ofNullable(quotas.remove(QuotaSection.ofUser(name)))
          .map(QuotaSection::fields)
          .ifPresent(user::putAll);
      export.put("users", owner, name, user);
    }
    if (!roles.isEmpty()) {
      export.open("members", Set.of());
      roles.forEach((name, role) -> export.put("members", export.ownerOfUser(name), name, role));
    }
    AclSection.export(acls, export);
    QuotaSection.export(quotas, export);
  }
}
