package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;

/**
 * A reserve of file descriptors. When connections and segments have exhausted all other
 * descriptors, one of these is closed so that an urgent file can be opened, such as a directory
 * that must be flushed. Thread-safe.
 */
final class ReservedFileDescriptors implements AutoCloseable {
  /**
   * The size of the reserve, which exceeds the number of threads that may need a descriptor
   * concurrently.
   */
  static final int COUNT = 16;

  private final Path directory;
  private final ArrayDeque<FileChannel> held =
      new ArrayDeque<>(COUNT); // guarded by its own monitor
  private volatile boolean complete;

  /**
   * Creates the reserve.
   *
   * @param directory the directory that is opened for each reserved descriptor
   */
  ReservedFileDescriptors(Path directory) {
    this.directory = directory;
  }

  /**
   * Tries to reopen any missing descriptors and returns true if the reserve is complete. After the
   * reserve was used, an equal number of additional descriptors must be free; otherwise the rest of
   * the process would immediately run out again.
   */
  boolean ensureComplete() {
    return complete || refill();
  }

  private boolean refill() {
    synchronized (held) {
      try {
        while (held.size() < 2 * COUNT) {
          held.add(FileChannel.open(directory, StandardOpenOption.READ));
        }
        complete = true;
      } catch (IOException stillShort) {
        complete = false;
      }
      while (held.size() > COUNT) {
        closeQuietly(held.remove());
      }
      return complete;
    }
  }

  private static void closeQuietly(FileChannel one) {
    try {
      one.close();
    } catch (IOException e) {
      // nothing was written to it
    }
  }

  /**
   * Closes one descriptor so that another file can be opened. Returns false if the reserve is
   * empty.
   */
  boolean releaseOne() {
    synchronized (held) {
      complete = false;
      FileChannel one = held.poll();
      if (one != null) {
        closeQuietly(one);
      }
      return one != null;
    }
  }

  @Override
  public void close() {
    while (releaseOne()) {
      // continue until the reserve is empty
    }
  }
}
