package io.dure.admin;

import java.util.Optional;

/**
 * A change to a group's offset in one partition. The counts are empty unless both offsets exist.
 *
 * @param start the log start offset
 * @param end the offset after the last record
 * @param previous the committed offset, if any
 * @param offset the new offset; empty if the committed offset is removed
 */
public record OffsetReset<P>(
    P partition, long start, long end, Optional<Long> previous, Optional<Long> offset) {

  public static <P> OffsetReset<P> to(Position.Resolved<P> to, Optional<Long> previous) {
    return new OffsetReset<>(
        to.partition(), to.start(), to.end(), previous, Optional.of(to.offset()));
  }

  /** Returns the number of offsets that the group skips. */
  public Optional<Long> skipped() {
    return distance().map(records -> Math.max(0, records));
  }

  /**
   * Returns the number of offsets before the new one if there is no committed offset, and otherwise
   * 0. It is unknown whether the group would have read them, so {@link #skipped} omits them.
   */
  public long uncounted() {
    return previous.isPresent() ? 0 : Math.clamp(offset.orElse(start), start, end) - start;
  }

  /** Returns the number of offsets that the group reads again. */
  public Optional<Long> repeated() {
    return distance().map(records -> Math.max(0, -records));
  }

  /** Returns how far the group moves forward, excluding records that have been deleted. */
  public Optional<Long> distance() {
    return previous.flatMap(
        from -> offset.map(to -> Math.clamp(to, start, end) - Math.clamp(from, start, end)));
  }
}
