package io.dure.cli.security;

import io.dure.admin.AclText;
import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.OptionalDetails;
import io.dure.cli.config.QuotaTarget;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TeamMember;
import io.dure.rpc.OwnedTeam;
import io.dure.security.Acl;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/** Deletes users with everything that a later user of the same name would inherit. */
final class UserRemoval {
  /** What the cluster stores under a user's name. */
  record User(
      String name, List<String> mechanisms, List<Acl> acls, List<ClientQuotaAlteration> quotas) {
    private boolean exists() {
      return !mechanisms.isEmpty() || !acls.isEmpty() || !quotas.isEmpty();
    }
  }

  private final ClusterOptions cluster;
  private final Admin admin;
  private final AclView rules;

  /** The team of a user that runs the command as an owner. */
  private final Optional<OwnedTeam> owned;

  UserRemoval(ClusterOptions cluster, Admin admin) throws ExecutionException, InterruptedException {
    this.cluster = cluster;
    this.admin = admin;
    this.owned = TeamCommand.client(cluster).owned(List.of());
    this.rules = AclView.find(owned, admin).orElse(AclView.EMPTY);
  }

  /** Returns all ACLs that the command's user may see. */
  List<Acl> acls() {
    return rules.rules();
  }

  Optional<User> find(String name) throws ExecutionException, InterruptedException {
    var user =
        new User(
            name,
            new ScramUsers(admin).find(name).orElse(List.of()),
            rules.forPrincipal(AclSyntax.USER_TYPE + name).rules(),
            owned.isPresent() ? List.of() : removableQuotas(name));
    return Optional.of(user).filter(User::exists);
  }

  /**
   * Returns the requests that remove a user's quotas, also those for single client IDs. Quotas need
   * other permissions than users, and their absence must not prevent the deletion.
   */
  private List<ClientQuotaAlteration> removableQuotas(String name)
      throws ExecutionException, InterruptedException {
    var filter =
        ClientQuotaFilter.contains(
            List.of(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, name)));
    var removals = new ArrayList<ClientQuotaAlteration>();
    OptionalDetails.await(admin.describeClientQuotas(filter).entities())
        .orElse(Map.of())
        .forEach((entity, limits) ->
            removals.add(
                new ClientQuotaAlteration(
                    entity,
                    limits.keySet().stream()
                        .map(it -> new ClientQuotaAlteration.Op(it, null))
                        .toList())));
    try {
      if (!removals.isEmpty()) {
        admin
            .alterClientQuotas(removals, new AlterClientQuotasOptions().validateOnly(true))
            .all()
            .get();
      }
      return removals;
    } catch (ExecutionException e) {
      if (e.getCause() instanceof AuthorizationException) {
        return List.of();
      }
      throw e;
    }
  }

  private static void requireOnlyShares(Team team, User user, Set<Acl> ofRoles) {
    for (Acl acl : user.acls) {
      if (!ofRoles.contains(acl) && !team.canShareWith(acl)) {
        throw new CommandException(
            "no users were deleted, because only an administrator can remove this ACL: "
                + AclText.describe(acl));
      }
    }
  }

  /** Returns the lines that describe what was deleted. */
  List<String> delete(List<User> users) throws ExecutionException, InterruptedException {
    TeamClient teams = TeamCommand.client(cluster);
    List<TeamMember> members = teams.list().stream().flatMap(it -> it.members().stream()).toList();
    Set<Acl> ofRoles = new HashSet<>();
    owned.ifPresent(it -> {
      members.stream()
          .filter(member -> member.team().equals(it.team().name()))
          .forEach(member -> ofRoles.addAll(member.role().acls(it.team(), member.principal())));
      users.forEach(user -> requireOnlyShares(it.team(), user, ofRoles));
    });
    List<String> lines = new ArrayList<>();
    for (User user : users) {
      // The password goes first. If a later step fails, what remains lets the command be repeated.
      new ScramUsers(admin).delete(user.name, user.mechanisms);
      for (TeamMember member : members) {
        if (member.principal().equals(AclSyntax.USER_TYPE + user.name)) {
          teams.change(new TeamChange.RemoveMember(member.team(), member.principal()));
          lines.add("removed %s from team %s".formatted(user.name, member.team()));
        }
      }
      if (owned.isPresent()) {
        List<Acl> shares = user.acls.stream().filter(it -> !ofRoles.contains(it)).toList();
        teams.change(new TeamChange.Share(owned.get().team().name(), shares, true));
      } else {
        AclChangeCommand.remove(admin, user.acls);
      }
      if (!user.quotas.isEmpty()) {
        admin.alterClientQuotas(user.quotas).all().get();
      }
      user.quotas.forEach(
          it -> lines.add("removed the quotas for " + QuotaTarget.describe(it.entity())));
      lines.add("deleted %s and %s".formatted(user.name, Plural.count(user.acls.size(), "ACL")));
    }
    return lines;
  }
}
