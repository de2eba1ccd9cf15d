package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.cli.client.AclSyntax;
import io.dure.cli.security.AuthorizerSettings;
import io.dure.metadata.team.Team;
import io.dure.rpc.TeamReport;
import io.dure.security.Acl;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Keeps a document of a team within that team, so that its editors control nothing else, even if an
 * administrator applies it. The name of its file or directory ties it to the team, because its
 * editor could remove the key that names it.
 */
record TeamConfinement(ResourceFiles files, Plan plan, TeamComparison teams) {
  private static final String ADVICE = "only a document without a team can declare it";

  /** Checks what does not depend on the present permissions. */
  void checkNames() {
    for (Yaml document : files.documents()) {
      Optional<String> declared = TeamSection.nameOf(document);
      Optional<String> byPath = teamOfPath(document.at().file());
      if (byPath.isPresent() && !byPath.equals(declared) && !document.entries().isEmpty()) {
        report(
            document.get("team").orElse(document).at(),
            "the path of this file names team %1$s, so each of its documents needs team: %1$s"
                .formatted(byPath.get()));
      } else if (declared.isPresent()) {
        checkNames(document, teamNamed(declared.get()));
      }
    }
  }

  /** The outermost name decides, because a team chooses those within its directory. */
  private Optional<String> teamOfPath(Path file) {
    return files.namesOf(file).stream().filter(teams.after::containsKey).findFirst();
  }

  private Team teamNamed(String name) {
    return Objects.requireNonNull(teams.after.get(name));
  }

  private void checkNames(Yaml document, Team team) {
    for (String section : List.of("topics", "queues")) {
      entries(document, section).forEach((name, it) -> requireOwned(team, name, it.at()));
    }
    // A subject is authorized as the topic that has dots for its slashes.
    entries(document, "schemas")
        .forEach((name, it) -> requireOwned(team, name.replace('/', '.'), it.at()));
    document.items("prefixes").forEach(it -> requireOwned(team, it.text(), it.at()));
    document.items("ignore").stream()
        .filter(it -> !isUserOf(team, document, it.text()))
        .forEach(it -> requireOwned(team, it.text(), it.at()));

    ResourceFiles own = files.only(document);
    var acls = new AclSection(own, plan.problems);
    var quotas = new QuotaSection(own, plan.problems);
    var _ = new UserSection(own, acls, quotas, plan.problems); // adds to both
    new QueueSection(own, plan.problems)
        .forEachDeadLetterTopic((name, at) -> requireOwned(team, name, at));
    acls.forEachDeclared((acl, at) -> {
      if (!team.owns(acl.resource())) {
        report(
            at,
            "this permission of %s is not confined to the prefix %s of team %s; %s"
                .formatted(
                    AclText.user(acl.principal()),
                    team.prefix(),
                    team.name(),
                    adviceFor(acl.resource().name())));
      }
    });
    quotas.forEachDeclared((entity, at) -> {
      if (!isOf(team, document, entity)) {
        report(
            at,
            "this quota is for neither a user of team %s nor a client ID with its prefix; %s"
                .formatted(team.name(), ADVICE));
      }
    });
  }

  private void requireOwned(Team team, String name, Location at) {
    if (!team.ownsTopic(name)) {
      report(
          at,
          "%s does not start with the prefix %s of team %s; %s"
              .formatted(name, team.prefix(), team.name(), adviceFor(name)));
    }
  }

  private String adviceFor(String resource) {
    return teams.after.values().stream()
        .filter(it -> it.ownsTopic(resource))
        .map(it -> "declare it in the file of team " + it.name())
        .findFirst()
        .orElse(ADVICE);
  }

  private boolean isOf(Team team, Yaml document, ClientQuotaEntity entity) {
    Map<String, String> parts = entity.entries();
    return parts.containsKey(ClientQuotaEntity.USER)
        ? isUserOf(
            team, document, Objects.requireNonNullElse(parts.get(ClientQuotaEntity.USER), ""))
        : team.ownsTopic(Objects.requireNonNullElse(parts.get(ClientQuotaEntity.CLIENT_ID), ""));
  }

  private boolean isUserOf(Team team, Yaml document, String name) {
    String principal = AclSyntax.USER_TYPE + name;
    return entries(document, "users").containsKey(name)
        || entries(document, "members").containsKey(name)
        || hasNameOf(team, principal)
        || isMember(team, principal);
  }

  /**
   * Checks that no document takes a user that has permissions elsewhere, whether as a member or by
   * giving it a password. Others grant permissions to a name of the team knowing whose it is.
   */
  void checkUsers(AclComparison acls, UserComparison users)
      throws ExecutionException, InterruptedException {
    List<Yaml> documents =
        files.with("team").stream()
            .filter(it -> !entries(it, "users").isEmpty() || !entries(it, "members").isEmpty())
            .toList();
    if (documents.isEmpty()) {
      return;
    }
    // An owner is not told who the super users are, and the broker checks its changes itself.
    Set<String> superUsers =
        plan.state.owned().isPresent()
            ? Set.of()
            : AuthorizerSettings.read(plan.state.admin).authorizer().superUsers();
    var holders =
        new Holders(
            plan.state.acls().stream()
                .filter(it ->
                    Optional.ofNullable(acls.removed.get(it)).filter(plan::includes).isEmpty())
                .collect(Collectors.groupingBy(Acl::principal)),
            superUsers);
    for (Yaml document : documents) {
      Team team = teamNamed(TeamSection.nameOf(document).orElseThrow());
      entries(document, "users")
          .forEach((name, it) ->
              checkUser(team, AclSyntax.USER_TYPE + name, users.isNew(name), holders, it.at()));
      entries(document, "members")
          .forEach(
              (name, it) -> checkUser(team, AclSyntax.principal(name), false, holders, it.at()));
    }
  }

  /**
   * Checks that no document reads another's secret as the password of a new user, whose client
   * files would reveal it.
   */
  void checkPasswordFiles(UserComparison users) {
    for (Yaml document : files.with("team")) {
      Team team = teamNamed(TeamSection.nameOf(document).orElseThrow());
      entries(document, "users")
          .forEach((name, user) ->
              user.get(UserSection.PASSWORD_FILE)
                  .filter(_ -> users.isNew(name))
                  .filter(it -> !hasNameOf(team, AclSyntax.USER_TYPE + realName(it.path())))
                  .ifPresent(it ->
                      report(
                          it.at(),
                          "with --files, the password files of team %s need names such as %s-NAME, also behind a link"
                              .formatted(team.name(), team.userStem()))));
    }
  }

  private static String realName(Path file) {
    try {
      return String.valueOf(file.toRealPath().getFileName());
    } catch (IOException _) {
      return String.valueOf(file.getFileName()); // reading it reports the cause
    }
  }

  private record Holders(Map<String, List<Acl>> acls, Set<String> superUsers) {
    boolean hasPermissionOutside(Team team, String principal) {
      return superUsers.contains(principal)
          || acls.getOrDefault(principal, List.of()).stream().anyMatch(team::allowsOutside);
    }
  }

  private void checkUser(
      Team team, String principal, boolean getsPassword, Holders holders, Location at) {
    boolean isKnown = hasNameOf(team, principal) || (isMember(team, principal) && !getsPassword);
    if (!isKnown && holders.hasPermissionOutside(team, principal)) {
      report(
          at,
          "%s has a permission outside team %s, so this file cannot take it; an administrator can %s"
              .formatted(
                  AclText.user(principal),
                  team.name(),
                  getsPassword ? "create the user first" : "add it to the team first"));
    }
  }

  private boolean hasNameOf(Team team, String principal) {
    Collection<Team> all = teams.after.values();
    return Team.ofUserName(all, principal).equals(Optional.of(team));
  }

  private boolean isMember(Team team, String principal) {
    TeamReport report = teams.before.get(team.name());
    return report != null
        && report.members().stream().anyMatch(it -> it.principal().equals(principal));
  }

  private static Map<String, Yaml> entries(Yaml document, String section) {
    return document.get(section).map(Yaml::entries).orElse(Map.of());
  }

  private void report(Location at, String problem) {
    plan.problems.add(at.error(problem));
  }
}
