package io.dure.log.segment;

import io.dure.base.DiskFile;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The file of an active segment whose appends are held in the memory of this process, at most until
 * the next {@link #flush}. Reads include them.
 *
 * <p>Unlike other writes, an append does not survive a process crash until it is flushed. The next
 * process finds the file in a state that a power loss could also have produced. {@link #write},
 * {@link #resize} and {@link #close} call {@link #stop} first.
 */
public interface BufferedTail extends TailCachedFile {
  /** Buffers the appends to the files of one event loop, for direct or for gathered writes. */
  interface Source {
    /**
     * Returns a view of {@code file} that accepts appends from {@code end}, or empty if no memory
     * is available. Until it is stopped, the file must be modified only through this view.
     */
    Optional<BufferedTail> begin(DiskFile file, long end);
  }

  /**
   * Appends a copy of {@code bytes}, which keeps its position. An exception leaves the tail
   * unchanged.
   *
   * @return false if nothing was appended, because no memory is available or the tail is stopped
   */
  boolean append(long position, ByteBuffer bytes);

  /** Returns whether the appends go from this memory straight to the device. */
  boolean bypassesPageCache();

  /**
   * Tries to do the work of {@link #flush} without blocking a thread. Called on the event loop,
   * which then runs exactly one of the callbacks.
   *
   * @param durable runs once all bytes that were appended before this call are durable
   * @param otherwise must call {@link #flush} on a thread that may block, which does the work or
   *     reports the failure. It may run before this method returns
   */
  void flushAsync(Runnable durable, Runnable otherwise);

  /**
   * Moves the unwritten appends to the page cache, unless the view is already stopped. Afterward it
   * behaves like the result.
   *
   * @return the view that replaces the file, which can still read the appends from memory
   */
  TailCachedFile stop();
}
