package io.dure.group.member;

import org.jspecify.annotations.Nullable;

/** Estimates the heap usage of assignments. */
public final class AssignmentSize {
  /**
   * The size of one key in a member's target assignment, current assignment (with epochs) and
   * reported ownership.
   */
  private static final int KEY_BYTES = 480;

  /** The size of a partition's owner and assignment epoch entries. */
  private static final int PARTITION_BYTES = 96;

  private AssignmentSize() {}

  /** Returns the size of one member's partitions. */
  static long of(@Nullable PartitionSet<?> partitions) {
    return partitions == null
        ? 0
        : of(partitions.keys().size(), partitions.size()) + 3 * partitions.bitmapBytes();
  }

  /** Returns the size of partitions that make up {@code keys} entries in member assignments. */
  public static long of(long keys, long partitions) {
    return keys * KEY_BYTES + partitions * PARTITION_BYTES;
  }
}
