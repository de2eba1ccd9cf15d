package io.dure.cli.group;

import static io.dure.base.Json.object;

import io.dure.cli.client.Position;
import io.dure.cli.terminal.TerminalOutput.Cell;
import io.dure.cli.terminal.TerminalOutput.Style;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/**
 * A change to a group's offset in one partition.
 *
 * @param start the log start offset
 * @param end the offset after the last record
 * @param previous the committed offset, if any
 * @param offset the new offset; empty if the committed offset is removed
 */
record OffsetReset(
    TopicPartition partition,
    long start,
    long end,
    Optional<Long> previous,
    Optional<Long> offset) {
  static final List<String> COLUMNS =
      List.of("PARTITION", "OFFSET", "PREVIOUS", "SKIPPED", "REPEATED");

  /** Returns the change to a position, which must be within the partition's range. */
  static OffsetReset to(Position.Resolved to, Optional<Long> previous) {
    if (to.offset() < to.start() || to.offset() > to.end()) {
      throw to.outOfRange();
    }
    return new OffsetReset(
        to.partition(), to.start(), to.end(), previous, Optional.of(to.offset()));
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
    return previous.flatMap(
        from -> offset.map(to -> Math.clamp(to, start, end) - Math.clamp(from, start, end)));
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
        Cell.of(text(offset)),
        Cell.of(text(previous)),
        new Cell(text(skipped()), skipped().orElse(0L) > 0 ? Style.WARN : Style.PLAIN),
        Cell.of(text(repeated())));
  }

  private static String text(Optional<Long> number) {
    return number.map(String::valueOf).orElse("-");
  }
}
