package io.dure.runtime.partition;

import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.partition.read.PartitionReads;
import io.dure.runtime.partition.replica.ReplicaHost;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The reads with which the coordinators of one event loop load their state. They share a limit per
 * turn, because a failover starts many replays at once. Accessed only from that loop.
 */
final class ReplayReads {
  /** No read begins once a turn has replayed this much. */
  private static final int TURN_BYTES = 128 << 10;

  /** Not 0, because the loop must serve its connections in between. */
  private static final long RESUME_DELAY_MS = 1;

  private long turnBytes;

  /** See {@link io.dure.runtime.partition.api.Partitions.LedPartition#prepareRead}. */
  boolean prepare(ReplicaHost host, long offset, int maxBytes, Runnable retry) {
    if (turnBytes >= TURN_BYTES) {
      host.services().loop().schedule(RESUME_DELAY_MS, retry);
      return false;
    }
    DeviceLoads loads = host.groupCommitLog().loads();
    boolean isInMemory = loads.isInMemory(offset, maxBytes, true);
    if (!isInMemory) {
      loads.afterLoad(retry);
    }
    return isInMemory;
  }

  Optional<ByteBuffer> read(ReplicaHost host, long offset, int maxBytes) {
    Optional<ByteBuffer> batches = PartitionReads.committedBytes(host, offset, maxBytes);
    if (turnBytes == 0) {
      host.services().loop().atTurnEnd(() -> turnBytes = 0);
    }
    turnBytes += batches.map(ByteBuffer::remaining).orElse(0);
    return batches;
  }
}
