package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.admin.AclText;
import io.dure.admin.TeamClient;
import io.dure.cli.files.Change.Action;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamChange;
import io.dure.metadata.team.TopicRule;
import io.dure.rpc.ProposedChange;
import io.dure.rpc.TeamReport;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.apache.kafka.common.acl.AclOperation;

/**
 * The key {@code team}. A mapping with more than a name defines the team. A name only says whose
 * resources the document has, and creates the team without limits if no file defines it and it does
 * not exist.
 */
final class TeamSection {
  private static final List<String> KEYS =
      List.of("name", "prefix", "storage", "partitions", "produce", "consume", "require");

  private final Map<String, List<Yaml>> documents = new TreeMap<>();
  private final Map<String, Team> defined = new HashMap<>();
  private final Map<String, Location> locations = new HashMap<>();

  /** The teams in the cluster, as far as the user may see them. */
  final Map<String, TeamReport> before = new TreeMap<>();

  /** The teams once the plan has been applied. */
  final Map<String, Team> after = new TreeMap<>();

  final Map<String, Change> changes = new HashMap<>();

  TeamSection(ResourceFiles files, Problems problems) {
    for (Yaml document : files.with("team")) {
      problems.attempt(() -> {
        Yaml team = document.required("team");
        String name = nameOf(document).orElseThrow();
        documents.computeIfAbsent(name, _ -> new ArrayList<>()).add(document);
        if (isNameAlone(team)) {
          locations.putIfAbsent(name, team.at());
        } else if (defined.putIfAbsent(name, parse(name, team)) == null) {
          locations.put(name, team.at());
        } else {
          throw team.at()
              .error("team %s is already defined at %s".formatted(name, locations.get(name)));
        }
      });
    }
  }

  static Optional<String> nameOf(Yaml document) {
    return document
        .get("team")
        .filter(it -> !it.isNothing())
        .map(it -> (it.value() instanceof Yaml.Entries ? it.required("name") : it).text());
  }

  static boolean isNameAlone(Yaml team) {
    return team.value() instanceof Yaml.Text || team.entries().size() == 1;
  }

  private static Team parse(String name, Yaml team) {
    team.entries(KEYS);
    Function<String, Optional<Long>> bytes =
        key ->
            team.get(key)
                .map(it -> it.parse(text -> Units.parseBytes(text.replaceFirst("/s$", ""))));
    return new Team(
        name,
        team.get("prefix").map(Yaml::text).orElse(Team.defaultPrefix(name)),
        team.items("require").stream().map(it -> it.parse(TopicRule::parse)).toList(),
        new Team.Limits(
            bytes.apply("storage"),
            team.get("partitions").map(Yaml::count),
            bytes.apply("produce"),
            bytes.apply("consume")));
  }

  /** Also adds the prefixes of the teams to the plan's ownership. */
  void compare(Plan plan) throws ExecutionException, InterruptedException {
    TeamClient client = plan.state.teams();
    for (TeamReport report : client.list()) {
      before.put(report.team().name(), report);
      after.put(report.team().name(), report.team());
    }
    Step<Step.Task> definitions = plan.step(Step.oneByOne());
    for (var each : documents.entrySet()) {
      String name = each.getKey();
      Location at = Objects.requireNonNull(locations.get(name));
      Optional<Team> actual = Optional.ofNullable(after.get(name));
      Team wanted =
          defined.getOrDefault(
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
            Change.differences(actual.map(TeamSection::shown).orElse(Map.of()), shown(wanted)));
        plan.requireOnCluster(change, AclOperation.ALTER);
        var request = new TeamChange.Define(actual, wanted);
        definitions.add(change, () -> client.change(request));
        change.parts.add(new ProposedChange.AlterTeam(request));
        changes.put(name, change);
      }
    }
    removeOthers(plan, client);
  }

  /** Only files that describe the whole cluster cover the teams that they lack. */
  private void removeOthers(Plan plan, TeamClient client)
      throws ExecutionException, InterruptedException {
    Step<Step.Task> removals = plan.removal(Step.oneByOne());
    for (TeamReport report : before.values()) {
      Team team = report.team();
      Optional<Location> at =
          plan.ownership
              .wholeCluster()
              .filter(_ ->
                  !documents.containsKey(team.name()) && !plan.ownership.isIgnored(team.prefix()));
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
    fields(team).forEach((key, value) -> shown.put(key, value.toString()));
    return shown;
  }

  private static Map<String, Object> fields(Team team) {
    Map<String, Object> fields = object();
    if (!team.prefix().equals(Team.defaultPrefix(team.name()))) {
      fields.put("prefix", team.prefix());
    }
    Function<Long, String> size = it -> Units.format("retention.bytes", it.toString());
    team.limits().storageBytes().map(size).ifPresent(it -> fields.put("storage", it));
    team.limits().partitions().ifPresent(it -> fields.put("partitions", it.toString()));
    team.limits().produceRate().map(size).ifPresent(it -> fields.put("produce", it));
    team.limits().consumeRate().map(size).ifPresent(it -> fields.put("consume", it));
    if (!team.rules().isEmpty()) {
      fields.put("require", team.rules().stream().map(TopicRule::text).toList());
    }
    return fields;
  }

  static void export(TeamReport report, Export export) {
    Map<String, Object> team = object("name", report.team().name());
    team.putAll(fields(report.team()));
    if (team.size() == 1) {
      team.put("require", List.of()); // a name alone would not define the team
    }
    export.addDocument(report.team().prefix(), object("team", team));
  }
}
