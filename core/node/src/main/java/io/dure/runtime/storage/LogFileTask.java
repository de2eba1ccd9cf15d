package io.dure.runtime.storage;

import io.dure.base.DiskException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A task on the files of one log. A failure affects only that log, not the node. It runs on a
 * thread that may block on disk I/O, and the log's event loop checks for a failure afterwards.
 */
public final class LogFileTask implements Runnable {
  private final Runnable work;
  private final Predicate<DiskException> stopsNode;
  private Optional<DiskException> failure = Optional.empty();

  public LogFileTask(Runnable work) {
    this(work, _ -> false);
  }

  /**
   * Creates the task.
   *
   * @param stopsNode selects the failures that do stop the node
   */
  public LogFileTask(Runnable work, Predicate<DiskException> stopsNode) {
    this.work = work;
    this.stopsNode = stopsNode;
  }

  @Override
  public void run() {
    if (failure.isEmpty()) {
      prepare(work);
    }
  }

  /** Runs a step that precedes the task. If it fails, the task has failed and does not run. */
  public void prepare(Runnable step) {
    try {
      step.run();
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
