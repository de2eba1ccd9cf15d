package io.dure.runtime.storage;

import io.dure.base.Disk;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Speeds up the first flushes of many new logs. Each such flush waits for several small writes, one
 * after the other. When many new logs are waiting, one flush thread therefore has the file system
 * write everything in large requests ({@link Disk#writeBack}). Each log still flushes its own files
 * and directories, which then have nothing left to write, so durability and the reporting of errors
 * do not depend on this class. Thread-safe.
 */
public final class NewDirectories {
  /**
   * The number of waiting logs that justifies a write-back, which also writes unrelated data.
   * Flushing this many logs individually takes about 50 ms.
   */
  static final int MIN_BACKLOG = 128;

  private final Disk disk;
  private final AtomicInteger created = new AtomicInteger();
  private final AtomicBoolean writing = new AtomicBoolean();

  /** The number of the last directory that a write-back has included. */
  private volatile int written;

  public NewDirectories(Disk disk) {
    this.disk = disk;
  }

  /** Records a new directory and returns its number. Numbers wrap around. */
  int add() {
    return created.incrementAndGet();
  }

  /** Blocks for a write-back if enough directories were created while this one was waiting. */
  void beforeFirstFlush(int number) {
    int newest = created.get();
    if (number - written > 0
        && newest - number >= MIN_BACKLOG
        && writing.compareAndSet(false, true)) {
      try {
        disk.writeBack();
        written = newest;
      } finally {
        writing.set(false);
      }
    }
  }
}
