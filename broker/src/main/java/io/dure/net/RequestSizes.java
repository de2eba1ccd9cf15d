package io.dure.net;

import io.dure.base.MemoryShare;
import io.dure.runtime.loop.MemoryAccounts;
import java.util.List;

/** The sizes of a single request or response that the heap can hold. Safe for all threads. */
final class RequestSizes {
  /** The shares whose data stays, so that a request cannot wait for it to be released. */
  private static final List<MemoryShare> STATE =
      List.of(
          MemoryShare.PRODUCERS,
          MemoryShare.GROUPS,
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
   * The largest frame now. It may borrow what the other shares do not use, but it is one array and
   * has to fit into the old generation, which is two thirds of the heap.
   */
  long frameBytes() {
    long stateBytes = STATE.stream().mapToLong(accounts::used).sum();
    return Math.clamp(heapBytes / 4 * 3 - stateBytes, heapBytes / 10, heapBytes / 2);
  }

  /** The largest estimate for a decoded request. */
  long decodedBytes() {
    return heapBytes / 4;
  }

  /** The largest encoded response, without the records that are sent from files. */
  long responseBytes() {
    return heapBytes / 8;
  }
}
