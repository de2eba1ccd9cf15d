package io.dure.runtime.partition.replica;

import io.dure.log.format.TxnMarker;
import java.util.ArrayDeque;

/**
 * The transaction markers that this leader has appended but not yet committed, in log order. Their
 * number is bounded by the number of pending appends. Accessed only from the partition's event
 * loop.
 */
public final class PendingMarkers {
  private record Pending(long offset, TxnMarker marker) {}

  private final ArrayDeque<Pending> pending = new ArrayDeque<>(0);

  /** Receives each marker when it is committed. */
  public interface Listener {
    void committed(TxnMarker marker, long offset);
  }

  public void appended(long offset, TxnMarker marker) {
    pending.addLast(new Pending(offset, marker));
  }

  public void committed(long highWatermark, Listener listener) {
    while (!pending.isEmpty() && pending.getFirst().offset() < highWatermark) {
      Pending next = pending.removeFirst();
      listener.committed(next.marker(), next.offset());
    }
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  void clear() {
    pending.clear();
  }
}
