package io.dure.log.files;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The memory into which the logs of a broker load records. A buffer is reused after about {@link
 * #capacity} bytes of later loads, whether or not a reader still wants it. Thread-safe.
 */
public interface ReadMemory {
  /** The memory of one load. */
  interface Buffer {
    /** Prevents the reuse until {@link #unpin}. Returns empty if it is too late for that. */
    Optional<ByteBuffer> pin();

    void unpin();

    /** Returns how much memory later loads have taken; at least the capacity after the reuse. */
    long ageBytes();

    /** Sets a short task for the thread that reuses the buffer, which must be pinned now. */
    void whenReused(Runnable task);
  }

  int capacity();

  /** Returns the alignment of the buffers. */
  int blockBytes();

  /** Returns the size that a load exceeds only for a single batch. */
  default int maxLoadBytes() {
    return Math.min(4 << 20, capacity() / 8);
  }

  /** Returns a pinned buffer, or empty while too many are pinned. May block. */
  Optional<Buffer> take(int bytes);

  /** Runs {@code load} on a thread for reads, and then {@code done} on {@code owner}. */
  void submit(Runnable load, Executor owner, Runnable done);
}
