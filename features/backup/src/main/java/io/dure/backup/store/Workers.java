package io.dure.backup.store;

/** Runs the tasks that wait for a store, so that no event loop does. Thread-safe. */
public interface Workers {
  /** A kind of task with threads of its own, so that one kind does not delay the others. */
  enum Lane {
    /** Restore points, listings and deletions. */
    CONTROL,
    UPLOAD,
    READ
  }

  /** Runs a task. Returns an action that cancels it, unless it has started. */
  Runnable submit(Lane lane, Runnable task);
}
