package io.dure.net;

import io.dure.net.RequestMemory.Kind;
import io.dure.net.RequestMemory.Waiter;

/**
 * Takes request memory for one connection, and waits for it if there is none. Confined to the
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
   * @param retry runs on the event loop when a failed {@link #take} can be repeated
   */
  MemoryClaim(SocketLoop sockets, Runnable retry) {
    this.sockets = sockets;
    this.retry = retry;
  }

  /** Takes the bytes. After a failure the next call must have the same arguments. */
  boolean take(RequestMemory memory, Kind kind, long bytes) {
    if (state instanceof Granted) {
      state = Plain.IDLE;
      return true;
    }
    if (state != Plain.IDLE) {
      return false;
    }
    if (memory.take(kind, bytes)) {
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
      granted.memory().give(granted.kind(), granted.bytes());
    } else {
      state = granted;
      retry.run();
    }
  }

  /** True if memory has been taken for the claim, and {@link #take} has not been repeated yet. */
  boolean isGranted() {
    return state instanceof Granted;
  }

  boolean isWaiting() {
    return state instanceof Waiting;
  }

  /**
   * Called once a second. Returns false if the claim waits in a queue that has not moved for {@link
   * NetSettings#NO_ROOM_SECONDS}.
   */
  boolean checkProgress() {
    if (!(state instanceof Waiting(RequestMemory memory, Waiter waiter))) {
      return true;
    }
    long grants = memory.grantsBeside(waiter);
    checksWithoutGrant = grants == grantsSeen ? checksWithoutGrant + 1 : 0;
    grantsSeen = grants;
    return checksWithoutGrant < NetSettings.NO_ROOM_SECONDS;
  }

  /** Leaves the queue, and releases memory that was granted and not used. */
  void close() {
    State last = state;
    state = Plain.CLOSED;
    switch (last) {
      case Waiting(RequestMemory memory, Waiter waiter) -> memory.cancel(waiter);
      case Granted(RequestMemory memory, Kind kind, long bytes) -> memory.give(kind, bytes);
      case Plain _ -> {}
    }
  }
}
