package io.dure.runtime.partition.api;

import io.dure.base.Latencies;
import io.dure.model.Traffic;
import io.dure.rpc.CompactionBacklog;
import io.dure.runtime.host.ScrubMetrics;

/**
 * The partition counters of one event loop since startup. Accessed only from that loop; {@code
 * Node.collectMetrics} returns the sum over all loops.
 */
public final class PartitionMetrics {
  private final Latencies commits = new Latencies();
  private final ScrubMetrics scrub = new ScrubMetrics();
  private int replicas;
  private Traffic traffic = Traffic.NONE;
  private CompactionBacklog compaction = CompactionBacklog.NONE;

  public PartitionMetrics() {}

  /** Returns metrics with all counters at zero. */
  public static PartitionMetrics none() {
    return new PartitionMetrics();
  }

  public void setTraffic(Traffic total) {
    traffic = total;
  }

  public void setCompaction(CompactionBacklog backlog) {
    compaction = backlog;
  }

  public void setReplicaCount(int count) {
    replicas = count;
  }

  public void add(PartitionMetrics other) {
    commits.add(other.commits);
    scrub.add(other.scrub);
    replicas += other.replicas;
    traffic = traffic.plus(other.traffic);
    compaction = compaction.plus(other.compaction);
  }

  /** Returns the append-to-commit latencies of producer and coordinator batches. */
  public Latencies commits() {
    return commits;
  }

  /** Returns the scrubber counters. */
  public ScrubMetrics scrub() {
    return scrub;
  }

  /** Returns the number of leader and follower replicas on this node. */
  public int replicas() {
    return replicas;
  }

  public CompactionBacklog compaction() {
    return compaction;
  }

  public Traffic traffic() {
    return traffic;
  }
}
