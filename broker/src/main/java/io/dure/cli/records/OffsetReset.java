package io.dure.cli.records;

import static io.dure.base.Json.object;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Ink;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * The change of a group's offset in one partition. An offset outside the partition is rejected.
 *
 * @param start the partition's first offset
 * @param end the offset after its last record
 * @param previous the committed offset; empty if there is none
 * @param offset the new offset
 */
record OffsetReset(
    TopicPartition partition, long start, long end, Optional<Long> previous, long offset) {
  static final List<String> COLUMNS =
      List.of("PARTITION", "OFFSET", "PREVIOUS", "SKIPPED", "REPEATED");

  /** Numbers in this range, the years 2001 to 2286, look like times in milliseconds. */
  private static final long MIN_TIME_MS = 1_000_000_000_000L;

  private static final long MAX_TIME_MS = 9_999_999_999_999L;

  OffsetReset {
    if (offset < start || offset > end) {
      String hint =
          offset >= MIN_TIME_MS && offset <= MAX_TIME_MS
              ? "If this is a time in milliseconds, use --to " + Instant.ofEpochMilli(offset)
              : "Use --to %s, or select partitions with --partition."
                  .formatted(offset < start ? "earliest" : "latest");
      throw new CommandException(
          "offset %d is outside %s, which starts at %d and ends at %d; nothing was changed%n%s"
              .formatted(offset, partition, start, end, hint));
    }
  }

  /** Returns how many offsets the group no longer reads; empty without a previous offset. */
  Optional<Long> skipped() {
    return distance().map(records -> Math.max(0, records));
  }

  /** Returns how many offsets the group reads again; empty without a previous offset. */
  Optional<Long> repeated() {
    return distance().map(records -> Math.max(0, -records));
  }

  /** Records that retention has deleted are neither skipped nor repeated. */
  private Optional<Long> distance() {
    return previous.map(from -> offset - Math.clamp(from, start, end));
  }

  Map<String, Object> asMap() {
    return object(
        "topic", partition.topic(),
        "partition", partition.partition(),
        "offset", offset,
        "previous", previous,
        "skipped", skipped(),
        "repeated", repeated());
  }

  List<Cell> asRow() {
    return List.of(
        new Cell(partition.toString(), Ink.NAME),
        Cell.of(offset),
        Cell.of(text(previous)),
        new Cell(text(skipped()), skipped().orElse(0L) > 0 ? Ink.WARN : Ink.PLAIN),
        Cell.of(text(repeated())));
  }

  private static String text(Optional<Long> number) {
    return number.map(String::valueOf).orElse("-");
  }
}
