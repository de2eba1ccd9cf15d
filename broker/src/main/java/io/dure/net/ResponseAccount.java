package io.dure.net;

/**
 * Reports the unsent responses of one connection to the {@link ResponseMemory}. Confined to the
 * connection's event loop.
 */
final class ResponseAccount {
  /** Less is not reported, so that the usual response touches no state shared between loops. */
  private static final int LEAST_BYTES = 2 << 10;

  private final ResponseMemory memory;
  private final SendQueue unsent;
  private final ResponseMemory.Holder holder;
  private long reportedBytes;
  private boolean blocked;

  ResponseAccount(ResponseMemory memory, SendQueue unsent, ResponseMemory.Holder holder) {
    this.memory = memory;
    this.unsent = unsent;
    this.holder = holder;
  }

  /** Reports what the queue holds now. */
  void update() {
    long bytes = unsent.retainedBytes() < LEAST_BYTES ? 0 : unsent.retainedBytes();
    if (bytes != reportedBytes) {
      memory.add(bytes - reportedBytes);
      reportedBytes = bytes;
    }
    if (blocked && bytes == 0) {
      blocked = false;
      memory.remove(holder);
    }
  }

  /**
   * Reports what the socket has not taken. May close this connection or others.
   *
   * @param lastReadMs when the socket last took bytes
   */
  void afterWrite(long lastReadMs) {
    update();
    if (reportedBytes > 0) {
      blocked = true;
      memory.onBlocked(holder, reportedBytes, lastReadMs);
    }
  }

  /** True if memory is scarce and this connection holds some of it. */
  boolean isOverdrawn() {
    return reportedBytes > 0 && memory.isScarce();
  }
}
