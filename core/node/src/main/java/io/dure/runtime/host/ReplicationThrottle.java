package io.dure.runtime.host;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.config.BalanceKeys;
import io.dure.config.Setting;
import io.dure.config.TopicKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigsImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits the rate at which learners replicate from this node, using one token bucket per limit.
 * Voting replicas are never throttled, because producers may be waiting for them. Shared by all
 * event loops.
 *
 * <p>The limits are {@code replica.copy.bytes.per.second} for each pair of nodes, and Kafka's
 * throttles for the replicas listed in a topic's configuration: the leader throttle covers
 * everything a leader sends, and the follower throttle covers what one node sends to that follower.
 * A changed limit applies from the next send.
 *
 * <p>A permitted send may exceed a limit by its own size, which delays the next send accordingly.
 *
 * <p>A learner receives old records 1 MiB at a time, so that new ones are not queued behind them.
 *
 * <p>Several leaders can each use a follower's full rate.
 */
public final class ReplicationThrottle {
  /** Capacity of a bucket, in milliseconds of its rate. */
  private static final long BURST_MS = 200;

  /** Key of a bucket: a kind of limit, and the node that it limits. */
  private record BucketKey(String key, NodeId node) {}

  /** A limit that applies to a send. */
  public record Limit(String key, NodeId node, long bytesPerSecond) {}

  private final Map<BucketKey, RateLimit> buckets = new HashMap<>();

  /**
   * Returns the limits for a learner on {@code to} that replicates a partition from {@code self}.
   */
  public static List<Limit> limits(
      ClusterImage image, NodeId self, PartitionId partition, NodeId to) {
    ConfigsImage configs = image.configs();
    List<Limit> limits = new ArrayList<>(3);
    add(limits, BalanceKeys.COPY_RATE.key(), to, rate(configs, self, BalanceKeys.COPY_RATE));
    image
        .topic(partition.topic())
        .map(topic -> topic.configs())
        .ifPresent(topic -> {
          if (containsReplica(TopicKeys.LEADER_THROTTLED.get(topic), partition.index(), self)) {
            add(
                limits,
                BalanceKeys.LEADER_THROTTLE.key(),
                self,
                rate(configs, self, BalanceKeys.LEADER_THROTTLE));
          }
          if (containsReplica(TopicKeys.FOLLOWER_THROTTLED.get(topic), partition.index(), to)) {
            add(
                limits,
                BalanceKeys.FOLLOWER_THROTTLE.key(),
                to,
                rate(configs, to, BalanceKeys.FOLLOWER_THROTTLE));
          }
        });
    return limits;
  }

  private static void add(List<Limit> limits, String key, NodeId node, long bytesPerSecond) {
    if (bytesPerSecond < Long.MAX_VALUE) {
      limits.add(new Limit(key, node, bytesPerSecond));
    }
  }

  private static long rate(ConfigsImage configs, NodeId node, Setting<Long> setting) {
    return configs.effective(node, setting, setting.parsedDefault());
  }

  /** Returns true if a list of PARTITION:BROKER entries contains this replica or is {@code *}. */
  private static boolean containsReplica(List<String> items, int index, NodeId node) {
    return items.contains("*") || items.contains(index + ":" + node.value());
  }

  /**
   * Returns the approximate number of bytes that may be sent now, or 0 if the caller must retry
   * later.
   */
  public synchronized int allowed(List<Limit> limits, int wanted, long nowMs) {
    long allowed = wanted;
    for (Limit limit : limits) {
      allowed = Math.min(allowed, bucketOf(limit).availableBytes(nowMs));
    }
    return (int) allowed;
  }

  public synchronized void sent(List<Limit> limits, int bytes, long nowMs) {
    limits.forEach(limit -> bucketOf(limit).take(bytes, nowMs));
  }

  /** Returns the bucket of a limit, at the limit's current rate. */
  private RateLimit bucketOf(Limit limit) {
    RateLimit bucket =
        buckets.computeIfAbsent(
            new BucketKey(limit.key(), limit.node()),
            _ -> new RateLimit(limit.bytesPerSecond(), BURST_MS));
    bucket.setRate(limit.bytesPerSecond());
    return bucket;
  }
}
