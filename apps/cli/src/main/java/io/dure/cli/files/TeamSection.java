package io.dure.cli.files;

import static io.dure.text.Json.object;

import io.dure.metadata.team.Team;
import io.dure.metadata.team.TopicRule;
import io.dure.rpc.TeamReport;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The key {@code team}. A mapping with more than a name defines the team. A name only says whose
 * resources the document has, and creates the team without limits if no file defines it and it does
 * not exist.
 */
final class TeamSection {
  private static final List<String> KEYS =
      List.of("name", "prefix", "storage", "partitions", "produce", "consume", "require");

  final Map<String, List<Yaml>> documents = new TreeMap<>();
  final Map<String, Team> defined = new HashMap<>();
  final Map<String, Location> locations = new HashMap<>();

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

  static Map<String, Object> fields(Team team) {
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
