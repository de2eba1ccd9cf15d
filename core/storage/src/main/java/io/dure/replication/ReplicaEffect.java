package io.dure.replication;

import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import java.nio.ByteBuffer;

/**
 * An action for the host of a replica. The host runs all effects, in order, before the next event.
 */
public sealed interface ReplicaEffect {
  /**
   * Truncate the log so that it ends at {@code end} (exclusive). This starts a new generation, so
   * flushes in progress no longer count. The host flushes the new generation without an explicit
   * request, since an epoch is joined only once the truncation is durable.
   */
  record Truncate(long end) implements ReplicaEffect {}

  /**
   * Discard the whole log; the next record has offset {@code start}. This starts a new generation,
   * which the host flushes as after a truncation.
   *
   * @param producers the producer state from the leader's ResetLog
   */
  record Reset(long start, ByteBuffer producers) implements ReplicaEffect {}

  /**
   * Append the batches that a leader sent, unchanged. The host then flushes without an explicit
   * request, and reports {@code Flushed}.
   */
  record Append(BatchSpan records) implements ReplicaEffect {}

  /** Make the state durable, then report {@code Persisted}. */
  record Persist(ReplicaState state) implements ReplicaEffect {}

  record Send(NodeId to, ReplicaMessage message) implements ReplicaEffect {}

  /**
   * Read whole batches starting at {@code from} (inclusive), at least one and otherwise up to the
   * message size limit, send them as {@code Append}, and report {@code Sent} immediately.
   */
  record SendRecords(NodeId to, int epoch, long from, long highWatermark)
      implements ReplicaEffect {}

  /** Respond to the fence of {@code epoch}, which is now durable. */
  record RespondToFence(int epoch, int joinedEpoch, long end) implements ReplicaEffect {}

  /** The high watermark (exclusive) known to this replica has changed. */
  record Committed(long highWatermark) implements ReplicaEffect {}

  /** This replica now leads {@code epoch}, and the host may append. */
  record BecameLeader(int epoch) implements ReplicaEffect {}

  /**
   * The epoch is open: the log that this leader started with is committed. Coordinators may now
   * load it, and ListOffsets may return the latest offset.
   */
  record Opened(int epoch) implements ReplicaEffect {}

  /**
   * This replica no longer leads {@code epoch}; the host must fail the appends that are waiting for
   * a commit.
   */
  record Resigned(int epoch) implements ReplicaEffect {}

  /**
   * The in-sync replicas have changed. They are reported to operators and tools; no safety rule
   * depends on them.
   */
  record InSync(int epoch, java.util.Set<NodeId> replicas) implements ReplicaEffect {
    public InSync {
      replicas = java.util.Set.copyOf(replicas);
    }
  }
}
