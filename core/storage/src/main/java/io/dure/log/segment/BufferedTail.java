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
  /** Buffers the appends to the files of one event loop. */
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

  /** Blocks until the earlier appends are in the file, where they need not be durable. */
  void writeAppends();

  /** Blocks until the appends that are in the file are durable. */
  void flushWritten();

  @Override
  default void flush() {
    writeAppends();
    flushWritten();
  }

  /**
   * Moves the unwritten appends to the page cache, unless the view is already stopped. Afterward it
   * behaves like the result.
   *
   * @return the view that replaces the file, which can still read the appends from memory
   */
  TailCachedFile stop();
}
