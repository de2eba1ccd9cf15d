package io.dure.admin;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The result of searching a topic for a key.
 *
 * @param newest the key's last record in each partition in which it was found
 */
public record KeyLocation(List<Newest> newest, Extent extent) {
  public record Newest(int partition, long timestampMs, boolean isTombstone) {}

  /** How much of the topic was searched. */
  public enum Extent {
    COMPLETE,
    /** The search failed or reached a limit. */
    INCOMPLETE,
    /** The user may not read the topic. */
    DENIED,
    /** No search was started. */
    SKIPPED
  }

  public static final KeyLocation SKIPPED = new KeyLocation(List.of(), Extent.SKIPPED);

  public KeyLocation {
    newest = List.copyOf(newest);
  }

  /** Returns the partitions in which the key is not deleted, in ascending order. */
  List<Integer> partitionsWithValue() {
    return newest.stream().filter(it -> !it.isTombstone()).map(Newest::partition).sorted().toList();
  }

  /** Returns the partition of the most recent value, or otherwise of the most recent tombstone. */
  Optional<Integer> currentPartition() {
    return newest.stream()
        .max(
            Comparator.comparing((Newest it) -> !it.isTombstone())
                .thenComparingLong(Newest::timestampMs))
        .map(Newest::partition);
  }
}
