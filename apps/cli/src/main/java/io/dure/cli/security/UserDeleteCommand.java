package io.dure.cli.security;

import static io.dure.text.Json.object;

import io.dure.admin.TeamClient;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.client.ClusterOptions;
import io.dure.cli.client.Consequences;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code dure user delete}: deletes users with everything that a later user would inherit. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = "Delete users with their ACLs, roles and quotas.")
final class UserDeleteCommand implements Callable<Integer> {
  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Parameters(paramLabel = "NAME", arity = "1..*", description = "Users to delete.")
  List<String> names = List.of();

  @Mixin Consequences consequences = new Consequences();

  /** What the cluster stores under a user's name. */
  private record User(
      String name, List<String> mechanisms, List<Acl> acls, List<ClientQuotaAlteration> quotas) {
    boolean exists() {
      return !mechanisms.isEmpty() || !acls.isEmpty() || !quotas.isEmpty();
    }
  }

  private final List<String> warnings = new ArrayList<>();

  /** The team of a user that runs the command as an owner. */
  private Optional<OwnedTeam> owned = Optional.empty();

  @Override
  public Integer call() throws Exception {
    if (cluster.settings().loginName().filter(names::contains).isPresent()) {
      throw new CommandException(
          ("cannot delete %s, because you are authenticated as that user%nNo users were"
                  + " deleted. Run the command as a different user, so that you are not locked out.")
              .formatted(cluster.settings().loginName().get()));
    }
    try (Admin admin = cluster.connection().majorityAdmin()) {
      var access = new AccessWarnings(cluster, admin);
      owned = TeamCommand.client(cluster).owned(List.of());
      AclView rules = AclView.find(owned, admin).orElse(AclView.EMPTY);
      var users = new ArrayList<User>();
      var unknown = new ArrayList<String>();
      for (String name : new LinkedHashSet<>(names)) {
        var user =
            new User(
                name,
                new ScramUsers(admin).find(name).orElse(List.of()),
                rules.forPrincipal(AclSyntax.USER_TYPE + name).rules(),
                removableQuotas(admin, name));
        if (user.exists()) {
          users.add(user);
        } else {
          unknown.add(name);
        }
      }
      warnings.addAll(
          access.ofAcls(rules, List.of(), users.stream().flatMap(it -> it.acls.stream()).toList()));
      users.stream()
          .filter(it -> !it.mechanisms.isEmpty())
          .forEach(it -> warnings.addAll(AccessWarnings.ofPassword(cluster, it.name)));
      if (!users.isEmpty() && consequences.confirm(cluster, warnings)) {
        delete(admin, users);
      }
      if (!unknown.isEmpty()) {
        throw new CommandException(UserCommand.noSuchUser(String.join(", ", unknown)));
      }
      return 0;
    }
  }

  /**
   * Returns the requests that remove a user's quotas, also those for single client IDs. Quotas need
   * other permissions than users, and their absence must not prevent the deletion.
   */
  private List<ClientQuotaAlteration> removableQuotas(Admin admin, String name)
      throws ExecutionException, InterruptedException {
    if (owned.isPresent()) {
      if (owned.get().quotas().stream()
          .anyMatch(it -> Optional.of(name).equals(it.entity().get(ClientQuotaEntity.USER)))) {
        warnings.add(
            "the quotas of %s stay for the next user of that name; an administrator can remove them"
                .formatted(name));
      }
      return List.of();
    }
    var filter =
        ClientQuotaFilter.contains(
            List.of(ClientQuotaFilterComponent.ofEntity(ClientQuotaEntity.USER, name)));
    var found = OptionalDetails.await(admin.describeClientQuotas(filter).entities());
    if (found.isEmpty()) {
      warnings.add(
          "the quotas of %s cannot be read; if it has any, they stay for the next user of that name"
              .formatted(name));
      return List.of();
    }
    var removals = new ArrayList<ClientQuotaAlteration>();
    found
        .get()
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
      if (!(e.getCause() instanceof AuthorizationException)) {
        throw e;
      }
      removals.forEach(it ->
          warnings.add(
              "the quota for %s stays for the next user of that name; removing it requires ALTER_CONFIGS on the cluster"
                  .formatted(QuotaTarget.describe(it.entity()))));
      return List.of();
    }
  }

  private static void requireOnlyShares(Team team, User user, Set<Acl> ofRoles) {
    for (Acl acl : user.acls) {
      if (!ofRoles.contains(acl) && !team.canShareWith(acl)) {
        throw new CommandException(
            "no users were deleted, because only an administrator can remove this ACL: "
                + AclSyntax.describe(acl));
      }
    }
  }

  private void delete(Admin admin, List<User> users) throws Exception {
    TeamClient teams = TeamCommand.client(cluster);
    List<TeamMember> members = teams.list().stream().flatMap(it -> it.members().stream()).toList();
    Set<Acl> ofRoles = new HashSet<>();
    owned.ifPresent(it -> {
      members.stream()
          .filter(member -> member.team().equals(it.team().name()))
          .forEach(member -> ofRoles.addAll(member.role().acls(it.team(), member.principal())));
      users.forEach(user -> requireOnlyShares(it.team(), user, ofRoles));
    });
    List<Object> deleted = new ArrayList<>();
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
      deleted.add(
          object("name", user.name, "rights", user.acls.size(), "quotas", user.quotas.size()));
      lines.add("deleted %s and %s".formatted(user.name, Plural.count(user.acls.size(), "ACL")));
    }
    lines.add("Existing connections remain open until the clients reconnect.");
    cluster
        .format()
        .print(
            object("deleted", deleted, "warnings", warnings),
            String.join(System.lineSeparator(), lines));
  }
}
