package io.dure.base;

/**
 * The hash code of a key that consists of a topic and a partition index. A record's own hash codes
 * are consecutive within a topic. {@code Set.copyOf} and {@code Map.copyOf} resolve collisions with
 * the next free slot, so they take quadratic time where two topics overlap.
 */
public final class PartitionHash {
  private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

  private PartitionHash() {}

  /** Returns the hash code for a topic's ID or name and an index. The value is never stored. */
  public static int of(Object topic, int index) {
    long hash = (((long) topic.hashCode() << Integer.SIZE) + index) * GOLDEN_RATIO;
    return Long.hashCode((hash ^ (hash >>> Integer.SIZE)) * GOLDEN_RATIO);
  }
}
