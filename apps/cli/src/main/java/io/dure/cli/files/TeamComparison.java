package io.dure.cli.files;

import io.dure.admin.AclText;
import io.dure.admin.TeamClient;
import io.dure.cli.files.Change.Action;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.acl.AclOperation;

/** Plans the changes that give the cluster the declared teams. */
final class TeamComparison {
  private final Plan plan;
  private final TeamSection section;

  /** The teams in the cluster, as far as the user may see them. */
  final Map<String, TeamReport> before = new TreeMap<>();

  /** The teams once the plan has been applied. */
  final Map<String, Team> after = new TreeMap<>();

  final Map<String, Change> changes = new HashMap<>();

  TeamComparison(Plan plan, TeamSection section) {
    this.plan = plan;
    this.section = section;
  }

  /** Also adds the prefixes of the teams to the plan's ownership. */
  void compare() throws ExecutionException, InterruptedException {
    TeamClient client = plan.state.teams();
    for (TeamReport report : client.list()) {
      before.put(report.team().name(), report);
      after.put(report.team().name(), report.team());
    }
    Step<Step.Task> definitions = plan.step(Step.oneByOne());
    for (var each : section.documents.entrySet()) {
      String name = each.getKey();
      Location at = Objects.requireNonNull(section.locations.get(name));
      Optional<Team> actual = Optional.ofNullable(after.get(name));
      Team wanted =
          section.defined.getOrDefault(
              name,
              actual.orElseGet(
                  () -> new Team(name, Team.defaultPrefix(name), List.of(), Team.Limits.NONE)));
      Optional<String> problem =
          actual.isEmpty() && !plan.state.mayOnCluster(AclOperation.DESCRIBE)
              ? Optional.of(
                  "Only its members and users with DESCRIBE on the cluster can compare it.")
              : wanted.validationError().or(() -> conflict(wanted));
      if (problem.isPresent()) {
        plan.problems.add(at.error("team " + name + ": " + problem.get()));
        continue;
      }
      after.put(name, wanted);
      each.getValue()
          .forEach(it -> plan.ownership.claim(it, wanted.prefix(), it.required("team").at()));
      if (!actual.equals(Optional.of(wanted))) {
        Change change =
            plan.add(actual.isEmpty() ? Action.CREATE : Action.UPDATE, "team", name, at);
        change.fields.addAll(
            Change.differences(actual.map(TeamComparison::shown).orElse(Map.of()), shown(wanted)));
        plan.requireOnCluster(change, AclOperation.ALTER);
        var request = new TeamChange.Define(actual, wanted);
        definitions.add(change, () -> client.change(request));
        change.parts.add(new ProposedChange.AlterTeam(request));
        changes.put(name, change);
      }
    }
    removeOthers(client);
  }

  /** Only files that describe the whole cluster cover the teams that they lack. */
  private void removeOthers(TeamClient client) throws ExecutionException, InterruptedException {
    Step<Step.Task> removals = plan.removal(Step.oneByOne());
    for (TeamReport report : before.values()) {
      Team team = report.team();
      Optional<Location> at =
          plan.ownership
              .wholeCluster()
              .filter(_ ->
                  !section.documents.containsKey(team.name())
                      && !plan.ownership.isIgnored(team.prefix()));
      if (at.isPresent()) {
        Change change = plan.add(Action.REMOVE, "team", team.name(), at.get());
        plan.requireOnCluster(change, AclOperation.ALTER);
        report.members().stream()
            .filter(it -> plan.ownership.isIgnored(AclText.user(it.principal())))
            .forEach(it ->
                change.reject("its member %s is ignored".formatted(AclText.user(it.principal()))));
        var request = new TeamChange.Delete(team.name());
        removals.add(change, () -> client.change(request));
        change.parts.add(new ProposedChange.AlterTeam(request));
      }
    }
  }

  private Optional<String> conflict(Team team) {
    Team actual = after.get(team.name());
    if (actual != null && !actual.prefix().equals(team.prefix())) {
      return Optional.of("Its prefix is %s, and cannot be changed.".formatted(actual.prefix()));
    }
    return after.values().stream()
        .filter(it -> !it.name().equals(team.name()) && it.overlaps(team))
        .map(it -> "Its prefix overlaps %s of team %s.".formatted(it.prefix(), it.name()))
        .findFirst();
  }

  private static Map<String, String> shown(Team team) {
    var shown = new LinkedHashMap<String, String>();
    TeamSection.fields(team).forEach((key, value) -> shown.put(key, value.toString()));
    return shown;
  }
}
