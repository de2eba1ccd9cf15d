package io.dure.cli.records;

import static io.dure.base.Json.object;

import io.dure.cli.terminal.CommandException;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A change to a group's offset in one partition. An offset outside the partition's range is
 * rejected.
 *
 * @param start the log start offset
 * @param end the offset after the last record
 * @param previous the committed offset, if any
 * @param offset the new offset
 */
record OffsetReset(
    TopicPartition partition, long start, long end, Optional<Long> previous, long offset) {
  static final List<String> COLUMNS =
      List.of("PARTITION", "OFFSET", "PREVIOUS", "SKIPPED", "REPEATED");

  /**
   * Offsets in this range, which covers the years 2001 to 2286, look like timestamps in
   * milliseconds.
   */
  private static final long MIN_TIME_MS = 1_000_000_000_000L;

  private static final long MAX_TIME_MS = 9_999_999_999_999L;

  OffsetReset {
    if (offset < start || offset > end) {
      String hint =
          offset >= MIN_TIME_MS && offset <= MAX_TIME_MS
              ? "If this is a timestamp in milliseconds, use --to " + Instant.ofEpochMilli(offset)
              : "Use --to %s, or select partitions with --partition."
                  .formatted(offset < start ? "earliest" : "latest");
      throw new CommandException(
          ("offset %d is out of range for %s (start offset %d, end offset %d); no changes were"
                  + " made%n%s")
              .formatted(offset, partition, start, end, hint));
    }
  }

  /**
   * Returns the number of offsets that the group skips, or empty if there is no previous offset.
   */
  Optional<Long> skipped() {
    return distance().map(records -> Math.max(0, records));
  }

  /**
   * Returns the number of offsets that the group reads again, or empty if there is no previous
   * offset.
   */
  Optional<Long> repeated() {
    return distance().map(records -> Math.max(0, -records));
  }

  /**
   * Returns the distance from the previous offset, excluding records that retention has deleted.
   */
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
        new Cell(partition.toString(), Style.NAME),
        Cell.of(offset),
        Cell.of(text(previous)),
        new Cell(text(skipped()), skipped().orElse(0L) > 0 ? Style.WARN : Style.PLAIN),
        Cell.of(text(repeated())));
  }

  private static String text(Optional<Long> number) {
    return number.map(String::valueOf).orElse("-");
  }
}
