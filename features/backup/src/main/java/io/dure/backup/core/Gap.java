package io.dure.backup.core;

import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.ChunkSeries;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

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

  public boolean overlaps(Gap other) {
    return partition.equals(other.partition)
        && series.equals(other.series)
        && overlaps(other.from, other.end);
  }

  /** Returns the smallest gap that has this one and another of the same series. */
  public Gap hull(Gap other) {
    return new Gap(partition, series, Math.min(from, other.from), Math.max(end, other.end));
  }

  /** Returns the part below an offset. */
  public Gap upTo(long limit) {
    return new Gap(partition, series, from, Math.min(end, limit));
  }

  /** Returns the parts that none of the others has. */
  public List<Gap> without(Collection<Gap> others) {
    List<Gap> parts = new ArrayList<>();
    long next = from;
    for (Gap other :
        others.stream()
            .filter(this::overlaps)
            .sorted(Comparator.comparingLong(Gap::from))
            .toList()) {
      if (other.from > next) {
        parts.add(new Gap(partition, series, next, other.from));
      }
      next = Math.max(next, other.end);
    }
    if (next < end) {
      parts.add(new Gap(partition, series, next, end));
    }
    return parts;
  }

  /** Returns whether a span of the same partition has some of these offsets. */
  public boolean isIn(RemoteRange.Span span) {
    return span.last().series().equals(series) && overlaps(span.from(), span.end());
  }

  /**
   * Returns whether a reader of a span may need these offsets. The chunks after its end, up to the
   * named one, can hold the outcomes of its transactions.
   */
  public boolean mayAffect(RemoteRange.Span span) {
    return span.last().series().equals(series) && overlaps(span.from(), span.last().end());
  }
}
