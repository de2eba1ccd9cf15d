package io.dure.broker.forward;

import io.dure.broker.request.Allowance;
import io.dure.broker.request.RequestContext;
import java.util.HashMap;
import java.util.Map;

/**
 * The partitions that one request creates or deletes, counted against the quota of its client.
 * Confined to the event loop of the connection.
 */
public final class PartitionChanges {
  /** Kafka's words. */
  public static final String REFUSAL = "The throttling quota has been exceeded.";

  private final Allowance allowance;
  private final boolean refuses;
  private final Map<Object, Integer> counted = new HashMap<>();
  private boolean refused;

  /**
   * @param refusingFrom the first version in which entries beyond the quota are refused. Older
   *     clients would not try again, so for them everything is done, and they have to wait then
   */
  public PartitionChanges(RequestContext context, int refusingFrom) {
    this.allowance = context.allowance();
    this.refuses = context.version() >= refusingFrom;
  }

  /** Counts an entry of the request. Returns false if it has to be refused. */
  public boolean take(Object entry, int partitions) {
    if (!refuses) {
      allowance.countPartitions(partitions);
    } else if (!allowance.takePartitions(partitions)) {
      refused = true;
      return false;
    }
    counted.put(entry, partitions);
    return true;
  }

  /**
   * Corrects the count of an entry.
   *
   * @param partitions how many were created or deleted after all
   */
  public void settle(Object entry, int partitions) {
    allowance.countPartitions(partitions - counted.getOrDefault(entry, partitions));
  }

  /** Has the client wait if it went beyond its quota. Returns how long. */
  public int waitMs() {
    if (refused || !refuses) {
      allowance.awaitPartitions();
    }
    return allowance.waitMs();
  }
}
