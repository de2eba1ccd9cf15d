package io.dure.sim.queue;

import io.dure.sim.SimRng;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings and the workload of one run.
 *
 * @param isLimitFinal whether a record is archived at the delivery limit. If not, the group has
 *     neither a dead-letter topic nor a limit of its own
 * @param breaksDeadLetters whether the dead-letter topic rejects records from time to time
 * @param hasBacklog whether producers write so fast that the pending records fill several pages
 * @param maxSkewMs the maximum difference between a node's wall clock and the true time
 */
public record QueueProfile(
    int partitions,
    int workersPerPartition,
    boolean keyOrder,
    int lockMs,
    int deliveryLimit,
    boolean isLimitFinal,
    int maxLocks,
    long retryDelayMs,
    boolean readCommitted,
    boolean hasDeadLetters,
    boolean copiesRecord,
    boolean breaksDeadLetters,
    boolean deliversLater,
    boolean hasTransactions,
    boolean hasBacklog,
    boolean redrives,
    boolean deletesRecords,
    long maxSkewMs) {
  public static final String GROUP = "workers";
  public static final String TOPIC = "jobs";
  public static final String DEAD_LETTER_TOPIC = "dlq.jobs";
  private static final int DEFAULT_LIMIT = 5;
  private static final long BACKOFF_MS = 1_000;

  static QueueProfile pick(SimRng rng, int minPartitions) {
    boolean hasDeadLetters = rng.below(4) > 0;
    boolean isLimitFinal = hasDeadLetters || rng.below(3) == 0;
    return new QueueProfile(
        minPartitions + rng.below(2),
        2 + rng.below(3),
        rng.below(2) == 0,
        rng.pick(List.of(1_000, 1_000, 3_000)),
        isLimitFinal ? rng.pick(List.of(2, 3, 5)) : DEFAULT_LIMIT,
        isLimitFinal,
        rng.pick(List.of(100, 2_000)),
        rng.pick(List.of(0L, 50L, 700L)),
        rng.below(2) == 0,
        hasDeadLetters,
        hasDeadLetters && rng.below(3) > 0,
        hasDeadLetters && rng.below(2) == 0,
        rng.below(2) == 0,
        rng.below(3) == 0,
        rng.below(3) == 0,
        rng.below(3) == 0,
        rng.below(4) == 0,
        rng.pick(List.of(0L, 0L, 100L)));
  }

  long retryDelayMaxMs() {
    return 3 * (retryDelayMs > 0 ? retryDelayMs : BACKOFF_MS);
  }

  /** Returns the number of deliveries after which a record may be archived. */
  int maxDeliveries() {
    return isLimitFinal ? deliveryLimit : Integer.MAX_VALUE;
  }

  /** Returns the delay that must follow a failed delivery, independently of the broker's code. */
  long delayAfterMs(int deliveryCount) {
    boolean backsOff = retryDelayMs == 0 && !isLimitFinal && deliveryCount >= deliveryLimit;
    int doublings = Math.min(deliveryCount - (backsOff ? deliveryLimit : 1), 2);
    return Math.min((backsOff ? BACKOFF_MS : retryDelayMs) << doublings, retryDelayMaxMs());
  }

  public Map<String, String> groupSettings() {
    var settings = new TreeMap<String, String>();
    settings.put("share.auto.offset.reset", "earliest");
    settings.put("share.ordering", keyOrder ? "key" : "none");
    if (isLimitFinal) {
      settings.put("share.delivery.count.limit", Integer.toString(deliveryLimit));
    }
    settings.put("share.partition.max.record.locks", Integer.toString(maxLocks));
    settings.put("share.isolation.level", readCommitted ? "read_committed" : "read_uncommitted");
    if (retryDelayMs > 0) {
      settings.put("share.retry.delay.ms", Long.toString(retryDelayMs));
    }
    settings.put("share.retry.delay.max.ms", Long.toString(retryDelayMaxMs()));
    if (hasDeadLetters) {
      settings.put("errors.deadletterqueue.topic.name", DEAD_LETTER_TOPIC);
      settings.put("errors.deadletterqueue.copy.record.enable", Boolean.toString(copiesRecord));
    }
    return settings;
  }
}
