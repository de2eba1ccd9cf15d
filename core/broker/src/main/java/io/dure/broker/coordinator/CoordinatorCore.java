package io.dure.broker.coordinator;

import io.dure.base.Moment;
import io.dure.coordinator.Decision;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import java.nio.ByteBuffer;

/**
 * The state machine of a coordinator. It performs no I/O, and its state is replayed from a single
 * partition. The {@link CoordinatorHost} calls it on the partition's event loop. The core applies
 * each decision to its state immediately. If the append then fails, the host discards the core and
 * replays the log into a new one.
 *
 * <pre>
 *   new ── replay(record) … ──▶ resume ── decide, tick … ──▶ discarded
 * </pre>
 *
 * @param <C> the command type
 * @param <A> the response type
 */
public interface CoordinatorCore<C, A> {
  /** Applies a committed record from the partition. Only called before {@link #resume}. */
  void replay(LogRecord record);

  /** Completes the replay. After this call the core processes commands. */
  Decision<KeyValue, A, Runnable> resume(Moment now, ClusterImage image);

  /**
   * Returns true if the command only reads committed state. Such a command appends nothing, so a
   * leader change would go undetected unless the host verifies its leadership first.
   */
  default boolean requiresLeadershipCheck(C command) {
    return false;
  }

  /**
   * Returns true if the response fences a client or fails its operation permanently. A stale
   * coordinator would reject every client admitted by its successor, so the host verifies its
   * leadership before sending such a response.
   */
  default boolean rejectsClient(A response) {
    return false;
  }

  /**
   * Processes a command. The reply for {@code ticket} is part of the returned decision or of a
   * later one.
   */
  Decision<KeyValue, A, Runnable> decide(long ticket, C command, Moment now);

  /**
   * Called when the marker of a transaction that wrote to this partition is committed. Markers
   * committed before {@link #resume} are delivered by the replay instead.
   */
  default void onTransactionEnded(TxnMarker marker) {}

  /**
   * Called about every 50 ms to process timeouts. {@code image} is the latest image on this node.
   */
  Decision<KeyValue, A, Runnable> tick(Moment now, ClusterImage image);

  static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }
}
