package io.dure.sim.sweep;

import io.dure.base.NodeId;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The result of a history, from which all its cases start. It is never changed, so threads share
 * it.
 *
 * @param endMs virtual time at which the history ended
 * @param victimEndMs virtual time at which the victim's last process ended
 * @param processKnownToStale number of the victim's newest process that the stale broker has seen
 * @param lastBatches for each partition, a batch that its producer may send again
 * @param retentionMs the value of {@code retention.ms} that the controller acknowledged last
 * @param objects the store of a tiered topic
 */
record Recording(
    History history,
    long endMs,
    long victimEndMs,
    Map<NodeId, SimDisk> disks,
    DiskVersions versions,
    int processKnownToStale,
    List<Ledger> ledgers,
    List<PartitionWriter.Written> lastBatches,
    String retentionMs,
    Map<String, byte[]> objects) {
  /** Returns an independent copy of a broker's disk. */
  SimDisk forkDisk(NodeId broker, SimRng rng) {
    return Objects.requireNonNull(disks.get(broker)).fork(rng);
  }
}
