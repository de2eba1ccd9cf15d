package io.dure.runtime.host;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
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
 * Limits the rate at which learners copy records from this node, with a token bucket for each
 * limit. Replicas that vote are never limited, because producers may wait for them. Shared by all
 * event loops.
 *
 * <p>The limits are {@code replica.copy.bytes.per.second}, for each pair of nodes, and Kafka's
 * throttles for the replicas that a topic names: that of a leader for everything it sends, and that
 * of a follower for what one node sends to it. A changed limit applies from the next send on.
 *
 * <p>An allowed send may exceed a limit by its own size. The next send waits for that.
 */
public final class ReplicationThrottle {
  /** Capacity of a bucket, in milliseconds of its rate. */
  private static final long BURST_MS = 200;

  /** Key of a bucket: a kind of limit, and the node that it limits. */
  private record Subject(String key, NodeId node) {}

  /** A limit that applies to a send. */
  public record Limit(String key, NodeId node, long bytesPerSecond) {}

  private static final class Bucket {
    private double bytes;
    private long filledMs;

    void fill(long bytesPerSecond, long nowMs) {
      double most = Math.max(1, bytesPerSecond * (BURST_MS / 1000.0));
      double more = bytesPerSecond * ((nowMs - filledMs) / 1000.0);
      bytes = Math.min(most, bytes + more);
      filledMs = nowMs;
    }
  }

  private final Map<Subject, Bucket> buckets = new HashMap<>();

  /** The limits for a learner at {@code to} that copies a partition from {@code self}. */
  public static List<Limit> limits(
      ClusterImage image, NodeId self, PartitionId partition, NodeId to) {
    ConfigsImage configs = image.configs();
    List<Limit> limits = new ArrayList<>(3);
    add(limits, BalanceKeys.COPY_RATE.key(), to, rate(configs, self, BalanceKeys.COPY_RATE));
    image
        .topic(partition.topic())
        .map(topic -> topic.configs())
        .ifPresent(topic -> {
          if (names(TopicKeys.LEADER_THROTTLED.get(topic), partition.index(), self)) {
            add(
                limits,
                BalanceKeys.LEADER_THROTTLE.key(),
                self,
                rate(configs, self, BalanceKeys.LEADER_THROTTLE));
          }
          if (names(TopicKeys.FOLLOWER_THROTTLED.get(topic), partition.index(), to)) {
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
    return configs.inForce(node, setting, setting.parsedDefault());
  }

  /** Whether a list of PARTITION:BROKER has this replica, or is {@code *}. */
  private static boolean names(List<String> items, int index, NodeId node) {
    return items.contains("*") || items.contains(index + ":" + node.value());
  }

  /** About how many bytes may be sent now; 0 if the caller has to ask again later. */
  public synchronized int allowed(List<Limit> limits, int wanted, long nowMs) {
    long allowed = wanted;
    for (Limit limit : limits) {
      Bucket bucket = bucketOf(limit, nowMs);
      bucket.fill(limit.bytesPerSecond(), nowMs);
      allowed = Math.min(allowed, bucket.bytes > 0 ? (long) Math.ceil(bucket.bytes) : 0);
    }
    return (int) allowed;
  }

  public synchronized void sent(List<Limit> limits, int bytes, long nowMs) {
    limits.forEach(limit -> bucketOf(limit, nowMs).bytes -= bytes);
  }

  private Bucket bucketOf(Limit limit, long nowMs) {
    return buckets.computeIfAbsent(
        new Subject(limit.key(), limit.node()),
        _ -> {
          Bucket fresh = new Bucket();
          fresh.filledMs = nowMs - BURST_MS;
          return fresh;
        });
  }
}
