package io.dure.cli.security;

import io.dure.metadata.team.Team;
import io.dure.metadata.team.TopicRule;
import io.dure.text.Units;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The options for the limits and rules of a team. */
final class TeamOptions {
  private static final String NONE = "none";

  @Option(
      names = "--storage",
      paramLabel = "SIZE",
      description = "Limit for all replicas of the team's topics, such as 500GiB, or none.")
  Optional<String> storage = Optional.empty();

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Limit for the partitions of the team's topics, or none.")
  Optional<String> partitions = Optional.empty();

  @Option(
      names = "--produce",
      paramLabel = "SIZE",
      description = "Bytes per second that all members may produce to each broker, or none.")
  Optional<String> produce = Optional.empty();

  @Option(
      names = "--consume",
      paramLabel = "SIZE",
      description = "Bytes per second that all members may consume from each broker, or none.")
  Optional<String> consume = Optional.empty();

  @Option(
      names = "--require",
      paramLabel = "RULE",
      description =
          "Rule for the team's topics, such as 'replicas>=3' or 'retention.ms<=30d'. Repeatable.")
  List<String> required = List.of();

  /** Returns the team with these options. A rule replaces the earlier ones that it overlaps. */
  Team applyTo(Team team) {
    List<TopicRule> added =
        required.stream().map(it -> TeamCommand.parse(it, TopicRule::parse)).toList();
    List<TopicRule> rules = new ArrayList<>(team.rules());
    rules.removeIf(old -> added.stream().anyMatch(it -> replaces(it, old)));
    rules.addAll(added);
    Team.Limits old = team.limits();
    var limits =
        new Team.Limits(
            limit(storage, old.storageBytes(), Units::parseBytes),
            limit(partitions, old.partitions(), TeamOptions::count),
            limit(produce, old.produceRate(), TeamOptions::rate),
            limit(consume, old.consumeRate(), TeamOptions::rate));
    return new Team(team.name(), team.prefix(), rules, limits);
  }

  private static boolean replaces(TopicRule rule, TopicRule old) {
    return rule.key().equals(old.key())
        && (rule.operator() == old.operator()
            || rule.operator() == TopicRule.Operator.EQUAL
            || old.operator() == TopicRule.Operator.EQUAL);
  }

  private static <T> Optional<T> limit(
      Optional<String> option, Optional<T> old, Function<String, T> parser) {
    return option.isEmpty()
        ? old
        : option.filter(it -> !it.equalsIgnoreCase(NONE)).map(it -> TeamCommand.parse(it, parser));
  }

  private static long rate(String text) {
    return Units.parseBytes(text.replaceFirst("/s$", ""));
  }

  private static int count(String text) {
    if (!text.matches("\\d{1,9}")) {
      throw new IllegalArgumentException("'%s' is not a number of partitions".formatted(text));
    }
    return Integer.parseInt(text);
  }
}
