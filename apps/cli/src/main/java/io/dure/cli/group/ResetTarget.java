package io.dure.cli.group;

import io.dure.admin.OffsetReset;
import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.Plural;
import io.dure.text.ShellWord;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import picocli.CommandLine.Option;

/** The options of {@code group reset} that specify the new offsets. Exactly one is required. */
final class ResetTarget {
  private static final String NO_OFFSET = "none";

  @Option(names = "--to", paramLabel = "POSITION", description = ResetOptions.POSITION)
  Optional<String> to = Optional.empty();

  @Option(
      names = "--shift-by",
      paramLabel = "N",
      description = "Move each committed offset forward by N, or back if N is negative.")
  Optional<Integer> shift = Optional.empty();

  @Option(
      names = "--from-file",
      paramLabel = "FILE",
      description = "Use the offsets in a CSV file of group export; - is standard input.")
  Optional<String> file = Optional.empty();

  @Option(
      names = "--from-group",
      paramLabel = "GROUP",
      description = "Use the committed offsets of another group.")
  Optional<String> source = Optional.empty();

  @Option(
      names = "--offsets",
      paramLabel = "TOPIC:N=OFFSET,...",
      description = "Use these offsets, such as orders:0=15,1=none. Repeat it for each topic.")
  List<String> listed = List.of();

  @Option(names = "--delete-offsets", description = "Delete the offsets for --topic.")
  boolean delete;

  @Option(
      names = "--undo",
      description = "Return to the offsets before the last reset that you ran on this machine.")
  boolean undo;

  long given() {
    return Stream.of(to, shift, file, source).filter(Optional::isPresent).count()
        + Stream.of(!listed.isEmpty(), delete, undo).filter(it -> it).count();
  }

  /** Returns the new offsets, except for {@code --to} and {@code --undo}. Empty deletes one. */
  Map<TopicPartition, Optional<Long>> offsets(Admin admin, String group, Consumer<String> warnings)
      throws ExecutionException, InterruptedException, IOException {
    var offsets = new HashMap<TopicPartition, Optional<Long>>();
    if (file.isPresent()) {
      var others = new TreeSet<String>();
      for (OffsetsFile.Row row : read(file.get())) {
        if (row.group().orElse(group).equals(group)) {
          offsets.put(row.partition(), Optional.of(row.offset()));
        } else {
          others.add(row.group().get());
        }
      }
      if (offsets.isEmpty()) {
        throw new CommandException(
            "the file has no offsets for group %s, only for %s"
                .formatted(group, Plural.list("group", others)));
      } else if (!others.isEmpty()) {
        warnings.accept("the rows of " + Plural.list("group", others) + " are not used");
      }
    } else if (listed.isEmpty()) {
      GroupOffsets.of(admin, source.orElse(group))
          .forEach((at, offset) ->
              offsets.put(at, delete ? Optional.empty() : Optional.of(offset + shift.orElse(0))));
    }
    listed.forEach(it -> parse(it, offsets));
    return offsets;
  }

  private static List<OffsetsFile.Row> read(String file) throws IOException {
    if (file.equals("-")) {
      return OffsetsFile.read("standard input", System.in);
    }
    try (InputStream input = Files.newInputStream(Path.of(file))) {
      return OffsetsFile.read(file, input);
    }
  }

  private static void parse(String text, Map<TopicPartition, Optional<Long>> into) {
    int colon = text.indexOf(':');
    for (String pair : text.substring(colon + 1).split(",", -1)) {
      if (colon < 1 || !pair.matches("\\d{1,9}=(\\d{1,18}|" + NO_OFFSET + ")")) {
        throw new CommandException("--offsets expects a list such as orders:0=15,1=none: " + text);
      }
      String[] parts = pair.split("=", 2);
      String topic = text.substring(0, colon);
      if (!Topic.isValid(topic)) {
        throw new CommandException("--offsets: " + OffsetsFile.notATopic(topic));
      }
      var partition = new TopicPartition(topic, Integer.parseInt(parts[0]));
      var offset = Optional.of(parts[1]).filter(it -> !it.equals(NO_OFFSET)).map(Long::valueOf);
      if (into.put(partition, offset) != null) {
        throw new CommandException("--offsets lists " + partition + " twice");
      }
    }
  }

  /** Returns the {@code --offsets} options that restore the offsets before these changes. */
  static String undoOptions(List<OffsetReset<TopicPartition>> changes) {
    Map<String, String> byTopic = new TreeMap<>();
    for (OffsetReset<TopicPartition> it : changes) {
      String offset = it.previous().map(String::valueOf).orElse(NO_OFFSET);
      byTopic.merge(
          it.partition().topic(), it.partition().partition() + "=" + offset, (a, b) -> a + "," + b);
    }
    return byTopic.entrySet().stream()
        .map(it -> "--offsets=" + ShellWord.quote(it.getKey() + ":" + it.getValue()))
        .collect(Collectors.joining(" "));
  }
}
