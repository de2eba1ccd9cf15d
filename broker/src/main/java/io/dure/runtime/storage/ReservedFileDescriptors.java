package io.dure.runtime.storage;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;

/**
 * File descriptors that are held in reserve. When connections and segments have used up all others,
 * one of these is closed so that an urgent file can be opened, such as a folder for its flush. Safe
 * to use from several threads.
 */
final class ReservedFileDescriptors implements AutoCloseable {
  /** More than the threads that may need one at the same time. */
  static final int COUNT = 16;

  private final Path folder;
  private final ArrayDeque<FileChannel> held =
      new ArrayDeque<>(COUNT); // guarded by its own monitor
  private volatile boolean complete;

  /**
   * @param folder is opened for each reserved descriptor
   */
  ReservedFileDescriptors(Path folder) {
    this.folder = folder;
  }

  /**
   * Whether the reserve is complete, after an attempt to open the missing descriptors. Once one was
   * used, as many again must be free: otherwise the rest of the process would run out of them at
   * once.
   */
  boolean isWhole() {
    return complete || refill();
  }

  private boolean refill() {
    synchronized (held) {
      try {
        while (held.size() < 2 * COUNT) {
          held.add(FileChannel.open(folder, StandardOpenOption.READ));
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

  /** Closes one, so that another file can be opened. Returns false if none is left. */
  boolean giveOne() {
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
    while (giveOne()) {
      // the next one
    }
  }
}
