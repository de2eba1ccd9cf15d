package io.dure.net;

import io.dure.memory.Reservation;

/**
 * Reports the unsent responses of one connection to the {@link ResponseMemory}. Confined to the
 * connection's event loop.
 */
final class ResponseAccount {
  /**
   * Smaller amounts are not reported, so that a typical response touches no state shared between
   * event loops.
   */
  private static final int MIN_BYTES = 2 << 10;

  private final ResponseMemory memory;
  private final SendQueue unsent;
  private final ResponseMemory.Holder holder;
  private final Reservation reserved;
  private boolean blocked;

  ResponseAccount(ResponseMemory memory, SendQueue unsent, ResponseMemory.Holder holder) {
    this.memory = memory;
    this.unsent = unsent;
    this.holder = holder;
    this.reserved = memory.newReservation();
  }

  /** Reports the current size of the queue. */
  void update() {
    long bytes = unsent.retainedBytes() < MIN_BYTES ? 0 : unsent.retainedBytes();
    reserved.resize(bytes);
    if (blocked && bytes == 0) {
      blocked = false;
      memory.remove(holder);
    }
  }

  /**
   * Reports the bytes that remain after a write. May close this connection or others.
   *
   * @param lastReadMs the time of the last successful write to the socket
   */
  void afterWrite(long lastReadMs) {
    update();
    if (reserved.bytes() > 0) {
      blocked = true;
      memory.onBlocked(holder, reserved.bytes(), lastReadMs);
    }
  }

  /** Returns whether memory is scarce and this connection holds some of it. */
  boolean isOverdrawn() {
    return reserved.bytes() > 0 && memory.isScarce();
  }
}
