package io.dure.net;

import io.dure.base.MemoryShare;
import io.dure.runtime.loop.MemoryAccounts;
import java.util.List;

/** The maximum sizes of a single request or response that the heap can hold. Thread-safe. */
final class RequestSizes {
  /** The shares that hold long-lived state, whose memory a request cannot wait for. */
  private static final List<MemoryShare> STATE =
      List.of(
          MemoryShare.PRODUCERS,
          MemoryShare.GROUPS,
          MemoryShare.QUEUES,
          MemoryShare.TRANSACTIONS,
          MemoryShare.FETCH_SESSIONS,
          MemoryShare.METADATA);

  private final MemoryAccounts accounts;
  private final long heapBytes;

  RequestSizes(MemoryAccounts accounts) {
    this.accounts = accounts;
    this.heapBytes = accounts.budget().heapBytes();
  }

  /**
   * Returns the current maximum frame size. A frame may borrow memory that other shares do not use,
   * but it is a single array and must fit in the old generation, which is two thirds of the heap.
   */
  long frameBytes() {
    long stateBytes = STATE.stream().mapToLong(accounts::used).sum();
    return Math.clamp(heapBytes / 4 * 3 - stateBytes, heapBytes / 10, heapBytes / 2);
  }

  /** Returns the maximum estimated size of a decoded request. */
  long decodedBytes() {
    return heapBytes / 4;
  }

  /**
   * Returns the maximum size of an encoded response, excluding records that are sent from files.
   */
  long responseBytes() {
    return heapBytes / 8;
  }
}
