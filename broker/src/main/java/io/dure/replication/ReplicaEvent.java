package io.dure.replication;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;

/** An event that the host of a replica passes to it. */
public sealed interface ReplicaEvent {
  /**
   * The controller, or a candidate in the metadata quorum, asks this replica to refuse every epoch
   * below {@code epoch}, and to answer with its joined epoch and the end of its log.
   */
  record Fenced(int epoch) implements ReplicaEvent {}

  /**
   * The controller has registered this process under {@code incarnation}. The process may lead only
   * epochs that are appointed to this incarnation.
   */
  record Registered(Incarnation incarnation) implements ReplicaEvent {}

  /**
   * Epochs up to {@code epoch} may be joined, because the metadata known here name it. For the
   * metadata log: because the promises that its replica had lost are known again. An appointment
   * says the same of its own epoch.
   */
  record Named(int epoch) implements ReplicaEvent {}

  /**
   * The disk has lost promises or records: this replica may have acknowledged records that it does
   * not hold, even in an epoch that it does not know.
   */
  record RecordsLost() implements ReplicaEvent {}

  /**
   * A leader was appointed. The event may be repeated; within an epoch only the learners may
   * differ.
   */
  record Appointed(Appointment appointment) implements ReplicaEvent {}

  /**
   * The voters of the epoch that this replica leads have changed. For the metadata log only: the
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
   * Everything below {@code end} is durable in the log of this {@code generation}, the cut or the
   * reset that began the generation included. The host flushes without being asked: after opening
   * the log, after appends, after a cut (even if nothing is appended) and after a reset.
   *
   * @param generation how often this log was cut or reset since it was opened
   */
  record Flushed(long generation, long end) implements ReplicaEvent {}

  /** A {@link ReplicaEffect.Persist} is durable. */
  record Persisted(ReplicaState state) implements ReplicaEvent {}

  /**
   * The host has sent the records of a {@link ReplicaEffect.SendRecords} up to {@code end}
   * (exclusive). If it could send none, {@code end} is the offset asked for, and the replica asks
   * again later. This is the next event after the effects.
   */
  record Sent(NodeId to, int epoch, long end) implements ReplicaEvent {}

  /**
   * The log no longer holds the records before {@code start}: retention, DeleteRecords or a
   * snapshot removed them.
   */
  record StartMoved(long start) implements ReplicaEvent {}

  /**
   * A new connection to {@code peer} is established; messages sent on the old one may be lost. A
   * host that drops messages for {@code peer} while a connection stands must report this event,
   * too, once it takes messages again.
   */
  record PeerConnected(NodeId peer) implements ReplicaEvent {}

  /** The current time, in milliseconds; it never falls. Sent every 20 to 100 ms. */
  record Tick(long nowMs) implements ReplicaEvent {}
}
