package io.dure.runtime.partition.api;

import io.dure.base.Latencies;
import io.dure.runtime.host.ScrubMetrics;

/**
 * The partition counters of one event loop since startup. Accessed only from that loop; {@code
 * Node.collectMetrics} returns the sum over all loops.
 */
public final class PartitionMetrics {
  private final Latencies commits = new Latencies();
  private final ScrubMetrics scrub = new ScrubMetrics();
  private int replicas;
  private long records;
  private long bytes;
  private long rejected;
  private long readBytes;

  public PartitionMetrics() {}

  /** Returns metrics with all counters at zero. */
  public static PartitionMetrics none() {
    return new PartitionMetrics();
  }

  /** Counts a produced batch that was appended as leader. */
  public void appended(long newRecords, int sizeBytes) {
    records += newRecords;
    bytes += sizeBytes;
  }

  /** Counts a produced batch that was rejected. */
  public void countRejection() {
    rejected++;
  }

  public void read(int sizeBytes) {
    readBytes += sizeBytes;
  }

  public void setReplicaCount(int count) {
    replicas = count;
  }

  public void add(PartitionMetrics other) {
    commits.add(other.commits);
    scrub.add(other.scrub);
    replicas += other.replicas;
    records += other.records;
    bytes += other.bytes;
    rejected += other.rejected;
    readBytes += other.readBytes;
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

  /** Returns the number of produced records appended as leader. */
  public long records() {
    return records;
  }

  /** Returns the bytes of produced batches appended as leader. */
  public long bytes() {
    return bytes;
  }

  /** Returns the number of produced batches that were rejected. */
  public long rejected() {
    return rejected;
  }

  /** Returns the bytes of records returned by fetches. */
  public long readBytes() {
    return readBytes;
  }
}
