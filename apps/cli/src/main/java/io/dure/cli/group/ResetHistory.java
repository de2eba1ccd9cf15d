package io.dure.cli.group;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dure.cli.client.Profiles;
import io.dure.cli.terminal.CommandException;
import io.dure.config.file.UserFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * The last reset of one group, in a file on this machine. The file is local so that undo also works
 * with brokers that keep no history, such as Apache Kafka's.
 */
final class ResetHistory {
  private static final String NO_OFFSET = "none";

  /** A reset that can be undone. */
  record Reset(Instant time, List<Change> changes) {}

  /**
   * @param topicId distinguishes the topic from a later one with the same name
   * @param previous the committed offset before the reset, if any
   * @param offset the offset that the reset committed; empty if it deleted the offset
   */
  record Change(
      TopicPartition partition,
      String topicId,
      Optional<OffsetAndMetadata> previous,
      Optional<Long> offset) {}

  private final Path file;
  private final String clusterId;
  private final String group;

  ResetHistory(Path stateDirectory, String clusterId, String group) {
    this.clusterId = clusterId;
    this.group = group;
    // Both IDs may be of any length and contain any character.
    file =
        stateDirectory
            .resolve("resets")
            .resolve(hash(clusterId))
            .resolve(hash(group) + ".properties");
  }

  private static String hash(String id) {
    return UUID.nameUUIDFromBytes(id.getBytes(UTF_8)).toString();
  }

  /** Returns the last reset, and fails if the file is unreadable. */
  Optional<Reset> read() {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Map<String, String> values = Profiles.read(file);
    try {
      var changes = new ArrayList<Change>();
      int count = Integer.parseInt(required(values, "partitions"));
      for (int i = 0; i < count; i++) {
        changes.add(change(values, i + "."));
      }
      return Optional.of(new Reset(Instant.parse(required(values, "time")), changes));
    } catch (IllegalArgumentException | DateTimeException e) {
      throw new CommandException(
          "the record of the last reset is corrupt: " + file + "; reset the offsets with --to");
    }
  }

  private static Change change(Map<String, String> values, String prefix) {
    String previous = required(values, prefix + "previous");
    return new Change(
        new TopicPartition(
            required(values, prefix + "topic"),
            Integer.parseInt(required(values, prefix + "partition"))),
        required(values, prefix + "topicId"),
        previous.equals(NO_OFFSET)
            ? Optional.empty()
            : Optional.of(
                new OffsetAndMetadata(
                    Long.parseLong(previous), required(values, prefix + "metadata"))),
        Optional.of(required(values, prefix + "offset"))
            .filter(it -> !it.equals(NO_OFFSET))
            .map(Long::valueOf));
  }

  private static String required(Map<String, String> values, String key) {
    return Optional.ofNullable(values.get(key))
        .orElseThrow(() -> new IllegalArgumentException(key));
  }

  void write(Reset reset) throws IOException {
    var values = new HashMap<String, String>();
    values.put("cluster", clusterId);
    values.put("group", group);
    values.put("time", reset.time().toString());
    values.put("partitions", String.valueOf(reset.changes().size()));
    for (int i = 0; i < reset.changes().size(); i++) {
      Change change = reset.changes().get(i);
      values.put(i + ".topic", change.partition().topic());
      values.put(i + ".partition", String.valueOf(change.partition().partition()));
      values.put(i + ".topicId", change.topicId());
      values.put(i + ".offset", change.offset().map(String::valueOf).orElse(NO_OFFSET));
      values.put(
          i + ".previous",
          change.previous().map(it -> String.valueOf(it.offset())).orElse(NO_OFFSET));
      values.put(i + ".metadata", change.previous().map(OffsetAndMetadata::metadata).orElse(""));
    }
    UserFiles.write(file, values);
  }

  void delete() throws IOException {
    Files.deleteIfExists(file);
  }
}
