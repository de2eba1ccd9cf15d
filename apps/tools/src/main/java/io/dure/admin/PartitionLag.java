package io.dure.admin;

import java.util.Optional;

/**
 * The offsets of a partition that follow a group's committed offset. The counts include transaction
 * markers and compacted records.
 *
 * @param records those that can still be consumed
 * @param deleted those that retention or a truncation has deleted before the group consumed them
 */
public record PartitionLag(long records, long deleted) {
  /**
   * Returns the lag at a committed offset.
   *
   * @param start the log start offset, which may have been read later than the end
   * @param end the offset after the last record
   */
  public static PartitionLag of(long committed, long start, long end) {
    long unread = Math.max(0, end - committed);
    long deleted = Math.clamp(start - committed, 0, unread);
    return new PartitionLag(unread - deleted, deleted);
  }

  /**
   * Returns the lag, or empty if an offset that it depends on is unknown. A partition that has
   * never had a record has no lag, even without a committed offset.
   */
  public static Optional<PartitionLag> of(
      Optional<Long> committed, Optional<Long> start, Optional<Long> end) {
    if (end.filter(it -> it <= committed.orElse(0L)).isPresent()) {
      return Optional.of(new PartitionLag(0, 0));
    }
    return committed.flatMap(at -> start.flatMap(first -> end.map(last -> of(at, first, last))));
  }
}
