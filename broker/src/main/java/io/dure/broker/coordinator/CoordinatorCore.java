package io.dure.broker.coordinator;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;

/**
 * State machine of one coordinator, without I/O; its state is replayed from one partition. Its
 * {@link CoordinatorHost} calls it on the partition's event loop. The core applies each decision to
 * its own state at once; if the append then fails, the host drops this core and replays the log
 * into a new one.
 *
 * <pre>
 *   new ── replay(record) … ──▶ resume ── decide, tick … ──▶ dropped
 * </pre>
 *
 * @param <C> type of its commands
 * @param <A> type of its answers
 */
public interface CoordinatorCore<C, A> {
  /** Applies a committed record of the partition; called only before {@link #resume}. */
  void replay(LogRecord record);

  /** Ends the replay; from now on the core decides commands. */
  Decision<KeyValue, A, Runnable> resume(Moment now, ClusterImage image);

  /**
   * True for a command that only reads committed state. No append is refused for it if another node
   * leads the partition by now, so the host has to check the leadership first.
   */
  default boolean asksForNewest(C command) {
    return false;
  }

  /**
   * True for a response that fences a client or fails its operation permanently. A replaced
   * coordinator would reject every client that its successor has admitted, so the host confirms the
   * leadership before it sends such an answer.
   */
  default boolean rejectsClient(A answer) {
    return false;
  }

  /**
   * Decides a command. The reply to {@code ticket} is in the returned decision or in a later one.
   */
  Decision<KeyValue, A, Runnable> decide(long ticket, C command, Moment now);

  /**
   * Called when the marker of a transaction that wrote into this partition is committed. Markers
   * that were committed before {@link #resume} are part of the replay instead.
   */
  default void ended(TxnMarker marker) {}

  /** Called about every 50 ms for timeouts; {@code image} is the newest that this node knows. */
  Decision<KeyValue, A, Runnable> tick(Moment now, ClusterImage image);
}
