package io.dure.broker.forward;

import io.dure.broker.request.Allowance;
import io.dure.broker.request.RequestContext;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the partitions that a request creates or deletes against the client's quota. Confined to
 * the connection's event loop.
 */
public final class PartitionChanges {
  /** The same error message as in Kafka. */
  public static final String REJECTION = "The throttling quota has been exceeded.";

  private final Allowance allowance;
  private final boolean strict;
  private final Map<Object, Integer> counted = new HashMap<>();
  private boolean rejected;

  /**
   * @param firstStrictVersion the first version in which entries that exceed the quota are
   *     rejected. Older clients would not retry, so their requests are executed in full and they
   *     are throttled afterward
   */
  public PartitionChanges(RequestContext context, int firstStrictVersion) {
    this.allowance = context.allowance();
    this.strict = context.version() >= firstStrictVersion;
  }

  /** Counts an entry of the request. Returns false if the entry must be rejected. */
  public boolean tryRecord(Object entry, int partitions) {
    if (!strict) {
      allowance.countPartitions(partitions);
    } else if (!allowance.tryCountPartitions(partitions)) {
      rejected = true;
      return false;
    }
    counted.put(entry, partitions);
    return true;
  }

  /**
   * Corrects the count of an entry.
   *
   * @param partitions the number of partitions actually created or deleted
   */
  public void adjust(Object entry, int partitions) {
    allowance.countPartitions(partitions - counted.getOrDefault(entry, partitions));
  }

  /** Throttles the client if it exceeded its quota, and returns the throttle time. */
  public int throttle() {
    if (rejected || !strict) {
      allowance.throttlePartitions();
    }
    return allowance.waitMs();
  }
}
