package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.FailureText;
import io.dure.cli.files.Change.Action;
import io.dure.cli.security.NewUser;
import io.dure.cli.security.ScramUsers;
import io.dure.cli.terminal.CommandException;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Plans the creations and deletions that give the cluster the declared users. */
final class UserComparison {
  private final Plan plan;
  private final UserSection section;
  private final MemberComparison members;
  private final AclComparison acls;

  final Map<String, Change> removed = new HashMap<>();

  private final Set<String> created = new HashSet<>();

  UserComparison(Plan plan, UserSection section, MemberComparison members, AclComparison acls) {
    this.plan = plan;
    this.section = section;
    this.members = members;
    this.acls = acls;
  }

  /** Returns whether the plan gives this user a password. */
  boolean isNew(String name) {
    return created.contains(name);
  }

  /**
   * @param directory the directory for the client files of new users
   */
  void compare(Optional<Path> directory) throws ExecutionException, InterruptedException {
    if (section.declared.isEmpty() && plan.ownership.prefixes("users").isEmpty()) {
      return;
    }
    var users = new ScramUsers(plan.state.admin);
    var creator = new NewUser.Creator(plan.state.cluster, plan.state.admin);
    Map<String, List<String>> actual = plan.state.users();
    Step<Step.Task> creations = plan.step(Step.oneByOne());
    for (var each : section.declared.entrySet()) {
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
        validate(creator, user, mechanisms, change);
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
      if (at.isEmpty() || section.declared.containsKey(name) || members.isDeclared(principal)) {
        continue;
      }
      if (keeping.contains(principal) || isOutOfReach(principal)) {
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
  private boolean isOutOfReach(String principal) {
    return plan.state.owned().filter(it -> it.obstacles().containsKey(principal)).isPresent();
  }

  /** Rejects each removal of a member that would leave an owner with a user outside its team. */
  void checkRemovals() throws ExecutionException, InterruptedException {
    for (var each : members.removed.entrySet()) {
      String name = AclText.user(each.getKey());
      plan.requireToManage(
          each.getValue(),
          it ->
              it.mechanisms().containsKey(name)
                      && !removed.containsKey(name)
                      && !isOutOfReach(each.getKey())
                  ? Optional.of("an owner must delete this user too, with all its ACLs")
                  : Optional.empty());
    }
  }

  private void validate(
      NewUser.Creator creator, NewUser user, List<String> mechanisms, Change change)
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
}
