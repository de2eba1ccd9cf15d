package io.dure.cli.mirror;

import io.dure.cli.terminal.CommandException;
import io.dure.model.MirrorPhase;
import io.dure.rpc.MirrorReport;
import io.dure.rpc.TopicSelection;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Option;

/** The option that limits a command to some topics of a mirror. */
final class TopicPatterns {
  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description =
          "Name of a topic, or a regular expression for whole names; may be repeated (default: all"
              + " topics of the mirror).")
  List<String> patterns = List.of();

  boolean isAll() {
    return patterns.isEmpty();
  }

  /** Returns the selected topics. Fails if a pattern matches none, which suggests a typo. */
  List<MirrorReport.Topic> select(MirrorReport mirror) {
    return switch (TopicSelection.of(mirror.name(), names(mirror.topics()), patterns)) {
      case TopicSelection.Rejected(String message) -> throw new CommandException(message);
      case TopicSelection.Selected(List<String> names) -> {
        Set<String> selected = Set.copyOf(names);
        yield mirror.topics().stream().filter(topic -> selected.contains(topic.name())).toList();
      }
    };
  }

  static List<MirrorReport.Topic> readOnly(List<MirrorReport.Topic> topics) {
    return topics.stream().filter(topic -> !topic.phase().isWritable()).toList();
  }

  static List<MirrorReport.Topic> inPhase(MirrorPhase phase, List<MirrorReport.Topic> topics) {
    return topics.stream().filter(topic -> topic.phase() == phase).toList();
  }

  static List<String> names(List<MirrorReport.Topic> topics) {
    return topics.stream().map(MirrorReport.Topic::name).toList();
  }
}
