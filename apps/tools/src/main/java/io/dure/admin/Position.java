package io.dure.admin;

import java.util.List;
import java.util.Map;
import java.util.Objects;

/** A position in a partition, to which a group is reset or before which records are deleted. */
public sealed interface Position {
  /** The timestamps that select the start offset and the end offset in ListOffsets. */
  long START = -2;

  long END = -1;

  record Earliest() implements Position {}

  record Latest() implements Position {}

  record Exactly(long offset) implements Position {}

  /** The first record at or after the timestamp, or the end offset if there is no such record. */
  record Since(long timestampMs) implements Position {}

  /**
   * The offset of a position in one partition.
   *
   * @param start the log start offset
   * @param end the offset after the last record
   */
  record Resolved<P>(P partition, long start, long end, long offset) {
    public boolean isInRange() {
      return offset >= start && offset <= end;
    }

    /** Returns the number of offsets that a truncation to this offset deletes. */
    public long preceding() {
      return Math.max(0, offset - start);
    }

    /** Describes an offset that is outside the partition, which has this name. */
    public String outOfRange(String name) {
      return "offset %d is out of range for %s (start offset %d, end offset %d)"
          .formatted(offset, name, start, end);
    }
  }

  /**
   * Returns the timestamps to send with ListOffsets, one after the other. The end is read before a
   * time, so that a record that is written in between is not skipped or deleted.
   */
  default List<Long> lookups() {
    return this instanceof Since(long ms) ? List.of(START, END, ms) : List.of(START, END);
  }

  /**
   * Returns the offset of this position in each partition. An explicit one may be out of range.
   *
   * @param found the offsets of all partitions for each of the {@link #lookups}
   */
  default <P> List<Resolved<P>> resolve(List<P> partitions, List<Map<P, Long>> found) {
    return partitions.stream()
        .map(partition -> {
          List<Long> offsets =
              found.stream().map(it -> Objects.requireNonNull(it.get(partition))).toList();
          long start = offsets.getFirst();
          long end = Math.max(offsets.get(1), offsets.getLast());
          long offset =
              switch (this) {
                case Earliest() -> start;
                case Latest() -> end;
                case Exactly(long exact) -> exact;
                case Since _ -> offsets.getLast() < 0 ? end : offsets.getLast();
              };
          return new Resolved<>(partition, start, end, offset);
        })
        .toList();
  }
}
