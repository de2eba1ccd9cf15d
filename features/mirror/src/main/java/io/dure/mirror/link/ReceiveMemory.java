package io.dure.mirror.link;

import io.dure.memory.MemoryBudget;
import io.dure.memory.MemoryBudget.Growth;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Bounds the responses that all links of a broker receive at once. Thread-safe. */
record ReceiveMemory(MemoryBudget budget, int maxResponseBytes) {
  /** The interval at which a response asks again for memory that another link may release. */
  static final int RETRY_MS = 10;

  /** Responses up to this size never wait for memory, and are not counted. */
  private static final int SMALL_BYTES = 16 << 10;

  private static final int MIN_DECODED_BYTES = 32 << 20;

  /** Returns the limit of the heap that one decoded response may need beside its frame. */
  int maxDecodedBytes() {
    return Math.max(maxResponseBytes, MIN_DECODED_BYTES);
  }

  /** One response that needs most of the budget may exceed it, because it might wait forever. */
  synchronized Optional<ByteBuffer> tryAllocate(int bytes) {
    if (bytes > SMALL_BYTES) {
      boolean mayExceed = bytes > budget.limitBytes() / 2 && !budget.isExceeded();
      if (!mayExceed && !budget.fits(Growth.OPERATION, bytes)) {
        return Optional.empty();
      }
      budget.add(bytes);
    }
    return Optional.of(ByteBuffer.allocate(bytes));
  }

  /** Stops counting a buffer, which has been dropped or passed to its receiver. */
  void release(ByteBuffer buffer) {
    budget.release(buffer.capacity() > SMALL_BYTES ? buffer.capacity() : 0);
  }
}
