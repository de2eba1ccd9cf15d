package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.files.Change.Action;
import io.dure.cli.security.AclView;
import io.dure.rpc.ProposedChange;
import io.dure.security.Acl;
import io.dure.security.PermissionType;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;

/** Plans the changes that give the cluster the declared ACLs. */
final class AclComparison {
  private final Plan plan;
  private final AclSection section;
  private final TeamComparison teams;

  /** The ACLs of present and planned roles, which change only together with their members. */
  final Set<Acl> ofRoles = new HashSet<>();

  /** The ACLs that the plan adds, including those of roles. */
  final Map<Acl, Change> added = new HashMap<>();

  final Map<Acl, Change> removed = new HashMap<>();

  AclComparison(Plan plan, AclSection section, TeamComparison teams) {
    this.plan = plan;
    this.section = section;
    this.teams = teams;
  }

  boolean isDeclared(Acl acl) {
    return section.declared.containsKey(acl);
  }

  void compare() throws ExecutionException, InterruptedException {
    if (section.declared.isEmpty()
        && plan.ownership.users().isEmpty()
        && plan.ownership.prefixes("acls").isEmpty()
        && plan.ownership.prefixes("users").isEmpty()) {
      return;
    }
    Set<Acl> actual = new HashSet<>(plan.state.acls());
    var wanted = new HashMap<Acl, Location>();
    // Kafka's tools store ACLs that this one would not create, and an export must accept them.
    section.declared.forEach((acl, at) ->
        plan.problems.attempt(
            () -> wanted.put(actual.contains(acl) ? acl : AclSection.checked(acl, at), at)));
    Step<Acl> creations = plan.step(Step.batched(plan.state::addAcls));
    Step<Acl> deletions = plan.removal(Step.batched(plan.state::removeAcls));
    Step<Acl> ownDenials = plan.last(Step.batched(plan.state::addAcls));
    Step<Acl> ownDeletions = plan.last(Step.batched(plan.state::removeAcls));
    for (Acl acl : AclView.of(wanted.keySet()).rules()) {
      if (!actual.contains(acl) && !added.containsKey(acl)) {
        Change change = change(Action.CREATE, acl, Objects.requireNonNull(wanted.get(acl)));
        boolean restrictsSelf = acl.permission() == PermissionType.DENY && appliesToSelf(acl);
        (restrictsSelf ? ownDenials : creations).add(change, acl);
        if (!plan.state.hasAuthorizer()) {
          change.reject(
              "the cluster has no ACLs, because it was started without --secure or an authorizer");
        }
      }
    }
    for (Acl acl : plan.state.acls()) {
      Optional<Location> owner =
          wanted.containsKey(acl) || ofRoles.contains(acl)
              ? Optional.empty()
              : plan.ownership.of(acl, teams.after.values());
      if (owner.isPresent()) {
        Change change = change(Action.REMOVE, acl, owner.get());
        (appliesToSelf(acl) && plan.includes(change) ? ownDeletions : deletions).add(change, acl);
      }
    }
  }

  private boolean appliesToSelf(Acl acl) {
    return acl.principal().equals(Acl.EVERYONE) || plan.state.isSelf(acl.principal());
  }

  private Change change(Action action, Acl acl, Location at)
      throws ExecutionException, InterruptedException {
    Change change = plan.add(action, "acl", AclText.describe(acl), at);
    boolean isOwnShare = action == Action.CREATE && plan.state.isSelf(acl.principal());
    boolean isForOneUser =
        !acl.principal().equals(Acl.EVERYONE) && !acl.principal().equals(AclSection.ANONYMOUS);
    plan.requireToManage(
        change,
        it ->
            it.team().canShareWith(acl) && isForOneUser && !isOwnShare
                ? Optional.empty()
                : Optional.of(
                    "an owner can only share topics with another user, for reading or writing; any other ACL requires ALTER on the cluster"));
    (change.isRemoval() ? removed : added).put(acl, change);
    change.parts.add(
        change.isRemoval() ? new ProposedChange.RemoveAcl(acl) : new ProposedChange.AddAcl(acl));
    return change;
  }
}
