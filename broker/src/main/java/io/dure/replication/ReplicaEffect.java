package io.dure.replication;

import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import java.nio.ByteBuffer;

/**
 * An action that a replica asks its host to run. The host runs all of them, in order, before the
 * next event.
 */
public sealed interface ReplicaEffect {
  /**
   * Cut the log so that it ends at {@code end} (exclusive). This begins a new generation, so
   * flushes under way no longer count. The host flushes the new generation without being asked,
   * since an epoch is joined only once the cut is durable.
   */
  record Truncate(long end) implements ReplicaEffect {}

  /**
   * Drop the whole log; the next record has offset {@code start}. This begins a new generation,
   * which the host flushes as after a cut.
   *
   * @param producers the table of producers from the leader's ResetLog
   */
  record Reset(long start, ByteBuffer producers) implements ReplicaEffect {
    public Reset(long start) {
      this(start, ReplicaMessage.NO_PRODUCERS);
    }
  }

  /**
   * Append the batches that a leader sent, unchanged. The host then flushes without being asked,
   * and reports {@code Flushed}.
   */
  record Append(BatchSpan records) implements ReplicaEffect {}

  /** Make the state durable, then report {@code Persisted}. */
  record Persist(ReplicaState state) implements ReplicaEffect {}

  record Send(NodeId to, ReplicaMessage message) implements ReplicaEffect {}

  /**
   * Read whole batches from {@code from} (inclusive), at least one and otherwise as many bytes as a
   * message may have, send them as {@code Append}, and report {@code Sent} at once.
   */
  record SendRecords(NodeId to, int epoch, long from, long highWatermark)
      implements ReplicaEffect {}

  /** Answer the fence of {@code epoch}, which is now durable. */
  record AnswerFence(int epoch, int joinedEpoch, long end) implements ReplicaEffect {}

  /** The high watermark (exclusive) as far as this replica knows it has changed. */
  record Committed(long highWatermark) implements ReplicaEffect {}

  /** This replica now leads {@code epoch}, and the host may append. */
  record Leads(int epoch) implements ReplicaEffect {}

  /**
   * The epoch is open: the log that this leader began with is committed. Coordinators may now load
   * it, and ListOffsets may tell the latest offset.
   */
  record Opened(int epoch) implements ReplicaEffect {}

  /**
   * This replica no longer leads {@code epoch}; the host must refuse the appends that wait for a
   * commit.
   */
  record Resigned(int epoch) implements ReplicaEffect {}

  /**
   * The in-sync replicas have changed. They are reported to people and tools; no safety rule
   * depends on them.
   */
  record InSync(int epoch, java.util.Set<NodeId> replicas) implements ReplicaEffect {
    public InSync {
      replicas = java.util.Set.copyOf(replicas);
    }
  }
}
