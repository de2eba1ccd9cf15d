package io.dure.runtime.partition.api;

import io.dure.base.Latencies;
import io.dure.runtime.Node;
import io.dure.runtime.host.ScrubMetrics;

/**
 * Counters of the partitions of one event loop since the node started. Accessed only from that
 * loop; {@link Node#numbers} returns the sum over all loops.
 */
public final class PartitionMetrics {
  private final Latencies commits = new Latencies();
  private final ScrubMetrics scrub = new ScrubMetrics();
  private int replicas;
  private long records;
  private long bytes;
  private long refused;
  private long readBytes;

  public PartitionMetrics() {}

  /** Counters at zero. */
  public static PartitionMetrics none() {
    return new PartitionMetrics();
  }

  /** Counts a producer's batch that was appended as leader. */
  public void appended(long newRecords, int sizeBytes) {
    records += newRecords;
    bytes += sizeBytes;
  }

  /** Counts a producer's batch that was refused. */
  public void refuse() {
    refused++;
  }

  public void read(int sizeBytes) {
    readBytes += sizeBytes;
  }

  public void holds(int count) {
    replicas = count;
  }

  public void add(PartitionMetrics other) {
    commits.add(other.commits);
    scrub.add(other.scrub);
    replicas += other.replicas;
    records += other.records;
    bytes += other.bytes;
    refused += other.refused;
    readBytes += other.readBytes;
  }

  /** Time from append to commit, of producers' and coordinators' batches. */
  public Latencies commits() {
    return commits;
  }

  /** Counters of the scrubber. */
  public ScrubMetrics scrub() {
    return scrub;
  }

  /** Replicas on this node, led or not. */
  public int replicas() {
    return replicas;
  }

  /** Producers' records, appended as leader. */
  public long records() {
    return records;
  }

  /** Bytes of producers' batches, appended as leader. */
  public long bytes() {
    return bytes;
  }

  /** Producers' batches that were refused. */
  public long refused() {
    return refused;
  }

  /** Bytes of the records that fetches returned. */
  public long readBytes() {
    return readBytes;
  }
}
