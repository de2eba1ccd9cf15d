package io.dure.replication;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;

/** An event that the host passes to a replica. */
public sealed interface ReplicaEvent {
  /**
   * The controller, or a candidate in the metadata quorum, requests that this replica reject every
   * epoch below {@code epoch} and respond with its joined epoch and its log end offset.
   */
  record Fenced(int epoch) implements ReplicaEvent {}

  /**
   * The controller has registered this process under {@code incarnation}. The process may lead only
   * epochs that are appointed to this incarnation.
   */
  record Registered(Incarnation incarnation) implements ReplicaEvent {}

  /**
   * Epochs up to {@code epoch} may be joined, because the local metadata contains that epoch or,
   * for the metadata log, because the promises that its replica had lost were recovered. An
   * appointment implies the same for its own epoch.
   */
  record EpochPublished(int epoch) implements ReplicaEvent {}

  /**
   * The disk has lost promises or records: this replica may have acknowledged records that it no
   * longer has, even in an epoch that it does not know.
   */
  record RecordsLost() implements ReplicaEvent {}

  /**
   * A leader was appointed. The event may be repeated; within an epoch only the learners may
   * differ.
   */
  record Appointed(Appointment appointment) implements ReplicaEvent {}

  /**
   * The voters of the epoch that this replica leads have changed. Only for the metadata log: the
   * voters of a partition never change within an epoch.
   */
  record VotersChanged(Appointment appointment) implements ReplicaEvent {}

  record Received(NodeId from, ReplicaMessage message) implements ReplicaEvent {}

  /**
   * The host of this leader has appended records of the current epoch; the log now ends at {@code
   * end} (exclusive).
   */
  record Appended(long end) implements ReplicaEvent {}

  /**
   * Everything below {@code end} is durable in the log of this {@code generation}, including the
   * truncation or reset that started the generation. The host flushes without an explicit request:
   * after opening the log, after appends, after a truncation (even if nothing is appended) and
   * after a reset.
   *
   * @param generation the number of times that this log was truncated or reset since it was opened
   */
  record Flushed(long generation, long end) implements ReplicaEvent {}

  /**
   * Everything below {@code end} may be acknowledged, although the log itself is not flushed: the
   * records are in the journal, or in the page cache of a topic that accepts that. The host flushes
   * them once the replica adopts another epoch.
   */
  record AcknowledgedEarly(long generation, long end) implements ReplicaEvent {}

  /** A {@link ReplicaEffect.Persist} is durable. */
  record Persisted(ReplicaState state) implements ReplicaEvent {}

  /**
   * The host has sent the records of a {@link ReplicaEffect.SendRecords} up to {@code end}
   * (exclusive). If it could not send any, {@code end} is the requested offset, and the replica
   * retries later. This must be the next event after the effects.
   */
  record Sent(NodeId to, int epoch, long end, int sizeBytes) implements ReplicaEvent {
    public static Sent of(ReplicaEffect.SendRecords wanted, BatchSpan records) {
      return new Sent(wanted.to(), wanted.epoch(), records.end(), records.sizeBytes());
    }

    public static Sent nothing(ReplicaEffect.SendRecords wanted) {
      return new Sent(wanted.to(), wanted.epoch(), wanted.from(), 0);
    }
  }

  /**
   * The log no longer contains the records before {@code start}: retention, DeleteRecords or a
   * snapshot removed them.
   */
  record StartMoved(long start) implements ReplicaEvent {}

  /**
   * A new connection to {@code peer} is established; messages sent on the old connection may be
   * lost. A host that drops messages for {@code peer} while connected must also report this event
   * once it accepts messages again.
   */
  record PeerConnected(NodeId peer) implements ReplicaEvent {}

  /** The current time, in milliseconds; it never decreases. Sent every 20 to 100 ms. */
  record Tick(long nowMs) implements ReplicaEvent {}
}
