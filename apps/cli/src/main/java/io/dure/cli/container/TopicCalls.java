package io.dure.cli.container;

import io.dure.cli.container.Translation.Cluster;
import io.dure.cli.container.Translation.Print;
import io.dure.cli.container.Translation.Run;
import io.dure.cli.container.Translation.Step;
import io.dure.cli.terminal.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;

/** Translates the calls of {@code kafka-topics} and {@code kafka-configs}. */
final class TopicCalls {
  private static final String TOPIC = "--topic";

  /** The value with which Kafka selects the cluster's default. */
  private static final String DEFAULT = "-1";

  /** A comma that is outside the brackets of a list value, as in {@code a=[x,y],b=z}. */
  private static final Pattern SETTING_SEPARATOR = Pattern.compile(",(?![^\\[]*])");

  private TopicCalls() {}

  static Function<Cluster, List<Step>> create(ToolArguments arguments) throws UnsupportedCall {
    List<String> command = new ArrayList<>(List.of("topic", "create"));
    arguments
        .optional("--partitions")
        .filter(count -> !count.equals(DEFAULT))
        .ifPresent(count -> command.add("--partitions=" + count));
    arguments
        .optional("--replication-factor")
        .filter(count -> !count.equals(DEFAULT))
        .ifPresent(count -> command.add("--replicas=" + count));
    arguments.all("--config").forEach(setting -> command.addAll(List.of("-c", setting)));
    if (arguments.has("--if-not-exists")) {
      command.add("--if-absent");
    }
    Step step = run(command, List.of(arguments.required(TOPIC)));
    return _ -> List.of(step);
  }

  static Function<Cluster, List<Step>> list(ToolArguments arguments) throws UnsupportedCall {
    Function<Cluster, List<String>> topics = matching(arguments.optional(TOPIC), false);
    return topics.andThen(names -> names.stream().<Step>map(Print::new).toList());
  }

  static Function<Cluster, List<Step>> describe(ToolArguments arguments) throws UnsupportedCall {
    boolean isRequired = arguments.has(TOPIC) && !arguments.has("--if-exists");
    return matching(arguments.optional(TOPIC), isRequired)
        .andThen(names -> runUnlessEmpty(List.of("topic", "describe"), names));
  }

  static Function<Cluster, List<Step>> delete(ToolArguments arguments) throws UnsupportedCall {
    return changed(arguments)
        .andThen(names -> runUnlessEmpty(List.of("topic", "delete", "--yes"), names));
  }

  static Function<Cluster, List<Step>> grow(ToolArguments arguments) throws UnsupportedCall {
    List<String> command =
        List.of("topic", "add-partitions", "--yes", "--to=" + arguments.required("--partitions"));
    return changed(arguments)
        .andThen(names -> names.stream().map(name -> run(command, List.of(name))).toList());
  }

  static Function<Cluster, List<Step>> describeSettings(ToolArguments arguments)
      throws UnsupportedCall {
    Step step =
        run(
            arguments.has("--all")
                ? List.of("config", "describe")
                : List.of("config", "describe", "--set-only"),
            List.of("topic", entity(arguments)));
    return _ -> List.of(step);
  }

  static Function<Cluster, List<Step>> alterSettings(ToolArguments arguments)
      throws UnsupportedCall {
    List<String> target = List.of("topic", entity(arguments));
    boolean adds = arguments.has("--add-config");
    if (adds == arguments.has("--delete-config")) {
      throw new UnsupportedCall("specify either --add-config or --delete-config");
    }
    Stream<String> settings =
        SETTING_SEPARATOR
            .splitAsStream(arguments.required(adds ? "--add-config" : "--delete-config"))
            .map(setting -> setting.strip().replaceFirst("=\\[(.*)]$", "=$1"));
    Step step =
        run(
            List.of("config", adds ? "set" : "unset", "--yes"),
            Stream.concat(target.stream(), settings).toList());
    return _ -> List.of(step);
  }

  private static String entity(ToolArguments arguments) throws UnsupportedCall {
    String type = arguments.has(TOPIC) ? "topics" : arguments.required("--entity-type");
    if (!type.equals("topics")) {
      throw new UnsupportedCall("--entity-type " + type + " is not supported");
    }
    return arguments.required("--entity-name", TOPIC);
  }

  private static Function<Cluster, List<String>> changed(ToolArguments arguments)
      throws UnsupportedCall {
    return matching(Optional.of(arguments.required(TOPIC)), !arguments.has("--if-exists"));
  }

  /**
   * As in Kafka, {@code --topic} is a regular expression in which a comma separates alternatives.
   * The name of an existing topic selects only that topic, even if it contains dots.
   */
  private static Function<Cluster, List<String>> matching(
      Optional<String> topic, boolean isRequired) throws UnsupportedCall {
    String text = topic.orElse(".*");
    Pattern pattern;
    try {
      pattern = Pattern.compile(text.replace(',', '|').replace(" ", ""));
    } catch (PatternSyntaxException e) {
      throw new UnsupportedCall(text + " is not a regular expression: " + e.getDescription());
    }
    return cluster -> {
      List<String> names =
          cluster.topics().contains(text)
              ? List.of(text)
              : cluster.topics().stream().filter(pattern.asMatchPredicate()).toList();
      if (names.isEmpty() && isRequired) {
        throw new CommandException("topic " + text + " does not exist");
      }
      return names;
    };
  }

  private static List<Step> runUnlessEmpty(List<String> command, List<String> names) {
    return names.isEmpty() ? List.of() : List.of(run(command, names));
  }

  /** The operands follow {@code --}, because the name of a topic may begin with a dash. */
  private static Step run(List<String> command, List<String> operands) {
    return new Run(Stream.of(command, List.of("--"), operands).flatMap(List::stream).toList());
  }
}
