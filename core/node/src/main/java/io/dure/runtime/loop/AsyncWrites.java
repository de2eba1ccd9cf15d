package io.dure.runtime.loop;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * Durable writes that one event loop starts without blocking, and that no thread waits for. They
 * are an optimization: the caller uses a {@link FlushQueue} whenever they are unavailable.
 */
public interface AsyncWrites {
  /** For systems without asynchronous writes. */
  AsyncWrites NONE = _ -> Optional.empty();

  /** Acquires the system's resources. Blocks; called once, before {@link #open}. */
  default void prepare() {}

  /** Opens an existing file of the data directory. Returns empty if that is not possible. */
  Optional<File> open(String name);

  /** A file whose writes bypass the page cache. */
  interface File {
    /**
     * Starts a write that makes its own bytes durable, but no others. Called on the event loop.
     *
     * @param blocks whole, aligned blocks, which must not change until the write has ended
     * @param ended runs later on the event loop, whatever the outcome
     */
    Write write(long position, List<ByteBuffer> blocks, Runnable ended);

    /** Must not be called while a write is in progress. */
    void close();
  }

  /** A write that was started. */
  interface Write {
    /**
     * Blocks until the write has ended. Callable from any thread.
     *
     * @return true if the bytes are durable, false if the system declined to write all of them
     * @throws io.dure.base.DiskException if the device failed, after which nothing may be retried
     */
    boolean await();
  }
}
