package io.dure.backup.core;

import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.ChunkSeries;

/**
 * Offsets of a series that cannot be read.
 *
 * @param from the first offset (inclusive)
 * @param end the offset from which reading can continue (exclusive)
 */
public record Gap(PartitionId partition, ChunkSeries series, long from, long end) {
  public boolean overlaps(long otherFrom, long otherEnd) {
    return Math.max(from, otherFrom) < Math.min(end, otherEnd);
  }

  /** Returns whether a span of the same partition has some of these offsets. */
  public boolean isIn(RemoteRange.Span span) {
    return span.last().series().equals(series) && overlaps(span.from(), span.end());
  }
}
