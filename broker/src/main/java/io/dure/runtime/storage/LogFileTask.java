package io.dure.runtime.storage;

import io.dure.base.DiskException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Work on the files of one log. If it fails, only that log fails and not the node. It runs where it
 * may wait for the disk, and the log's event loop checks for a failure afterwards.
 */
public final class LogFileTask implements Runnable {
  private final Runnable work;
  private final Predicate<DiskException> stopsNode;
  private Optional<DiskException> failure = Optional.empty();

  public LogFileTask(Runnable work) {
    this(work, _ -> false);
  }

  /**
   * @param stopsNode selects the failures that stop the node nevertheless
   */
  public LogFileTask(Runnable work, Predicate<DiskException> stopsNode) {
    this.work = work;
    this.stopsNode = stopsNode;
  }

  @Override
  public void run() {
    try {
      work.run();
    } catch (DiskException e) {
      if (stopsNode.test(e)) {
        throw e;
      }
      failure = Optional.of(e);
    }
  }

  public Optional<DiskException> failure() {
    return failure;
  }
}
