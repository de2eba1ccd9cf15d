package io.dure.net;

import io.dure.net.RequestMemory.Kind;
import io.dure.net.RequestMemory.Waiter;

/**
 * Acquires request memory for a connection, waiting if none is available. Confined to the
 * connection's event loop.
 */
final class MemoryClaim {
  private sealed interface State {}

  private enum Plain implements State {
    IDLE,
    CLOSED
  }

  private record Waiting(RequestMemory memory, Waiter waiter) implements State {}

  private record Granted(RequestMemory memory, Kind kind, long bytes) implements State {}

  private final SocketLoop sockets;
  private final Runnable retry;
  private State state = Plain.IDLE;
  private long grantsSeen;
  private int checksWithoutGrant;

  /**
   * @param retry runs on the event loop when a failed {@link #tryAcquire} can be retried
   */
  MemoryClaim(SocketLoop sockets, Runnable retry) {
    this.sockets = sockets;
    this.retry = retry;
  }

  /** Tries to acquire the bytes. After a failure, the next call must use the same arguments. */
  boolean tryAcquire(RequestMemory memory, Kind kind, long bytes) {
    if (state instanceof Granted) {
      state = Plain.IDLE;
      return true;
    }
    if (state != Plain.IDLE) {
      return false;
    }
    if (memory.tryAcquire(kind, bytes)) {
      return true;
    }
    var granted = new Granted(memory, kind, bytes);
    var waiter = new Waiter(kind, bytes, () -> sockets.loop().execute(() -> onGranted(granted)));
    state = new Waiting(memory, waiter);
    checksWithoutGrant = 0;
    memory.await(waiter);
    return false;
  }

  private void onGranted(Granted granted) {
    if (state == Plain.CLOSED) {
      granted.memory().release(granted.kind(), granted.bytes());
    } else {
      state = granted;
      retry.run();
    }
  }

  /** Returns whether memory has been granted but {@link #tryAcquire} has not been retried yet. */
  boolean isGranted() {
    return state instanceof Granted;
  }

  boolean isWaiting() {
    return state instanceof Waiting;
  }

  /**
   * Called once per second. Returns false if the claim is waiting in a queue that has not advanced
   * for {@link NetSettings#MEMORY_WAIT_SECONDS}.
   */
  boolean checkProgress() {
    if (!(state instanceof Waiting(RequestMemory memory, Waiter waiter))) {
      return true;
    }
    long grants = memory.grantsInQueueOf(waiter);
    checksWithoutGrant = grants == grantsSeen ? checksWithoutGrant + 1 : 0;
    grantsSeen = grants;
    return checksWithoutGrant < NetSettings.MEMORY_WAIT_SECONDS;
  }

  /** Leaves the queue and releases memory that was granted but not used. */
  void close() {
    State last = state;
    state = Plain.CLOSED;
    switch (last) {
      case Waiting(RequestMemory memory, Waiter waiter) -> memory.cancel(waiter);
      case Granted(RequestMemory memory, Kind kind, long bytes) -> memory.release(kind, bytes);
      case Plain _ -> {}
    }
  }
}
