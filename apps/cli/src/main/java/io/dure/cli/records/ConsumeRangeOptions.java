package io.dure.cli.records;

import static io.dure.text.ProgramName.DURE;

import io.dure.cli.terminal.CommandException;
import io.dure.text.SimilarName;
import io.dure.text.TimeExpression;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine.Option;

/** The options of {@code dure consume} that select partitions and offsets. */
final class ConsumeRangeOptions {
  @Option(
      names = {"-p", "--partition"},
      paramLabel = "N",
      split = ",",
      description = "Read only these partitions.")
  List<Integer> partitions = List.of();

  @Option(
      names = "--offset",
      paramLabel = "N",
      description = "Start at this offset of a single partition.")
  Optional<Long> offset = Optional.empty();

  @Option(
      names = "--last",
      paramLabel = "N",
      description = "Print the N most recent records that match, and exit.")
  Optional<Integer> last = Optional.empty();

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Start at this time, such as 1h, yesterday, 2026-01-31 or 2026-01-31T08:00.")
  Optional<String> since = Optional.empty();

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Print only records with an earlier timestamp, and exit at the current end.")
  Optional<String> until = Optional.empty();

  @Option(
      names = "--stop-early",
      description =
          "Stop each partition at its first record at or after --until. This is faster, but misses"
              + " records that arrived late.")
  boolean stopEarly;

  @Option(
      names = {"-e", "--to-end"},
      description = "Exit after reading the records that existed when the command started.")
  boolean toEnd;

  @Option(
      names = "--new",
      description = "Read only records that are written after the command starts.")
  boolean onlyNew;

  @Option(
      names = "--merge",
      description =
          "Print the records of all topics and partitions in the order of their timestamps, and exit"
              + " at the current end.")
  boolean merges;

  private final long nowMs = System.currentTimeMillis();

  void validate() {
    if (Stream.of(offset.isPresent(), since.isPresent(), onlyNew).filter(given -> given).count()
        > 1) {
      throw new CommandException("use only one of --offset, --since and --new");
    }
    if (onlyNew && (last.isPresent() || until.isPresent() || merges)) {
      throw new CommandException("--last, --until and --merge read existing records; remove --new");
    }
    if (stopEarly && until.isEmpty()) {
      throw new CommandException("--stop-early requires --until");
    }
    if (last.isPresent() && last.get() < 1) {
      throw new CommandException("--last must be at least 1");
    }
    if (sinceMs().orElse(-1L) >= untilMs().orElse(Long.MAX_VALUE)) {
      throw new CommandException("--since must be earlier than --until");
    }
  }

  /** Returns whether the options choose partitions or offsets, which a group does otherwise. */
  boolean choosesPosition() {
    return !partitions.isEmpty() || offset.isPresent() || last.isPresent() || since.isPresent();
  }

  boolean hasEnd() {
    return toEnd || merges || last.isPresent() || until.isPresent();
  }

  Optional<Long> sinceMs() {
    return since.map(text -> time("--since", text));
  }

  Optional<Long> untilMs() {
    return until.map(text -> time("--until", text));
  }

  private long time(String option, String text) {
    try {
      return TimeExpression.parse(text, nowMs, ZoneId.systemDefault());
    } catch (IllegalArgumentException e) {
      throw new CommandException(option + ": " + e.getMessage());
    }
  }

  /** Returns the selected partitions of the topics. Fails if one of them does not exist. */
  List<TopicPartition> partitions(Consumer<?, ?> consumer, List<String> topics) {
    var selected = new ArrayList<TopicPartition>();
    for (String topic : topics) {
      int count = consumer.partitionsFor(topic).size();
      if (count == 0) {
        throw new CommandException(
            "no such topic: %s; %s topic list shows all topics%s"
                .formatted(
                    topic,
                    DURE,
                    SimilarName.of(topic, consumer.listTopics().keySet())
                        .map(similar -> ". Did you mean " + similar + "?")
                        .orElse("")));
      }
      partitions.forEach(partition -> ProduceTopic.requirePartition(topic, count, partition));
      IntStream.range(0, count)
          .filter(partition -> partitions.isEmpty() || partitions.contains(partition))
          .forEach(partition -> selected.add(new TopicPartition(topic, partition)));
    }
    return selected;
  }

  /** Moves the consumer to the first record to read. */
  void seek(Consumer<?, ?> consumer, List<TopicPartition> selected) {
    // The first two cases do not wait for partitions that have no leader.
    if (onlyNew) {
      consumer.seekToEnd(selected);
    } else if (offset.isEmpty() && since.isEmpty()) {
      consumer.seekToBeginning(selected);
    } else {
      starts(consumer, selected).forEach(consumer::seek);
    }
  }

  /** Returns the first offset to read in each partition. */
  Map<TopicPartition, Long> starts(Consumer<?, ?> consumer, List<TopicPartition> selected) {
    if (since.isPresent()) {
      return offsetsAt(consumer, consumer.endOffsets(selected), sinceMs());
    }
    if (offset.isEmpty()) {
      return consumer.beginningOffsets(selected);
    }
    if (selected.size() > 1) {
      throw new CommandException(
          "--offset requires a single partition; select it with --partition");
    }
    TopicPartition partition = selected.getFirst();
    long start = consumer.beginningOffsets(selected).getOrDefault(partition, 0L);
    long end = consumer.endOffsets(selected).getOrDefault(partition, 0L);
    if (offset.get() < start || offset.get() > end) {
      throw new CommandException(
          "offset %d is out of range; %s starts at offset %d and ends at offset %d"
              .formatted(offset.get(), partition, start, end));
    }
    return Map.of(partition, offset.get());
  }

  /**
   * Returns the exclusive offset at which each partition stops, at most its readable end. A group
   * always stops early, because it must not commit an offset beyond a record that it has skipped.
   */
  Map<TopicPartition, Long> ends(
      Consumer<?, ?> consumer, Map<TopicPartition, Long> readableEnds, boolean inGroup) {
    return offsetsAt(consumer, readableEnds, untilMs().filter(_ -> stopEarly || inGroup));
  }

  /** Returns the offset of the first record at or after the time, or otherwise the end offset. */
  private static Map<TopicPartition, Long> offsetsAt(
      Consumer<?, ?> consumer, Map<TopicPartition, Long> ends, Optional<Long> timeMs) {
    // The end is requested first, so that a record written in between is not skipped.
    Map<TopicPartition, Long> offsets = new HashMap<>(ends);
    if (timeMs.isPresent()) {
      Map<TopicPartition, Long> times = new HashMap<>();
      ends.keySet().forEach(partition -> times.put(partition, timeMs.get()));
      consumer
          .offsetsForTimes(times)
          .forEach((partition, found) -> {
            if (found != null) {
              offsets.merge(partition, found.offset(), Math::min);
            }
          });
    }
    return offsets;
  }
}
