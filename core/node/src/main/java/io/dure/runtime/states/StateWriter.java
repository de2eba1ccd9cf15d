package io.dure.runtime.states;

import io.dure.base.DiskFile;
import io.dure.runtime.loop.FlushQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;

/**
 * Applies changes to the {@link StateTable} immediately and makes them durable by group commit: all
 * changes that arrive during one write form the next write. Thread-safe.
 */
final class StateWriter {
  private record Change(List<StateEntry> entries, Executor owner, Runnable done) {}

  private final FlushQueue flushes;
  private final ReentrantLock lock = new ReentrantLock();

  // Guarded by the lock.
  private final StateTable table;
  private List<Change> waiting = new ArrayList<>(); // a replica persists one state at a time
  private boolean writeInProgress;
  private boolean closed;
  private Runnable afterClose = () -> {};

  // Accessed only by the write in progress.
  private final AtomicInteger unfinishedTasks = new AtomicInteger();
  private final StateFile file;
  private List<Change> writing = List.of();

  /**
   * Creates the writer.
   *
   * @param file a file with the content of {@code table}
   */
  StateWriter(FlushQueue flushes, StateTable table, StateFile file) {
    this.flushes = flushes;
    this.table = table;
    this.file = file;
  }

  /** Queries the table, which includes changes that are not durable yet. */
  <T> T read(Function<StateTable, T> query) {
    lock.lock();
    try {
      return query.apply(table);
    } finally {
      lock.unlock();
    }
  }

  /**
   * Applies the entries that {@code change} derives from the table, and runs {@code done} on {@code
   * owner} when they are durable. Does nothing after {@link #close}.
   */
  void write(Function<StateTable, List<StateEntry>> change, Executor owner, Runnable done) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      List<StateEntry> entries = change.apply(table);
      entries.forEach(table::apply);
      waiting.add(new Change(entries, owner, done));
      if (writeInProgress) {
        return;
      }
      writeInProgress = true;
    } finally {
      lock.unlock();
    }
    submit(this::writeWaiting);
  }

  private void submit(Runnable task) {
    unfinishedTasks.incrementAndGet();
    flushes.submitFirst(
        task,
        Runnable::run,
        () -> {
          if (unfinishedTasks.decrementAndGet() == 0) {
            onDurable();
          }
        });
  }

  private void writeWaiting() {
    boolean rewrite;
    List<StateEntry> snapshot;
    lock.lock();
    try {
      writing = waiting;
      waiting = new ArrayList<>();
      rewrite = file.needsRewrite(table.size());
      snapshot = rewrite ? table.snapshot() : List.of();
    } finally {
      lock.unlock();
    }
    if (rewrite) {
      file.rewrite(snapshot);
    } else {
      append(writing.stream().flatMap(change -> change.entries().stream()).toList());
    }
  }

  /**
   * Appends and flushes entries. The files are flushed concurrently, so that the second file adds
   * little latency.
   */
  private void append(List<StateEntry> entries) {
    if (!entries.isEmpty()) {
      List<DiskFile> files = file.append(entries);
      files.stream().skip(1).forEach(other -> submit(other::flush));
      files.getFirst().flush();
    }
  }

  private void onDurable() {
    List<Change> durable = writing;
    writing = List.of();
    boolean more;
    boolean last;
    lock.lock();
    try {
      more = !waiting.isEmpty();
      writeInProgress = more;
      last = closed && !more;
    } finally {
      lock.unlock();
    }
    if (more) {
      submit(this::writeWaiting);
    }
    for (Change change : durable) {
      change.owner().execute(change.done());
    }
    if (last) {
      finishClose();
    }
  }

  /** Stops accepting changes. Runs {@code then}, on any thread, once all changes are durable. */
  void close(Runnable then) {
    boolean idle;
    lock.lock();
    try {
      closed = true;
      afterClose = then;
      idle = !writeInProgress;
    } finally {
      lock.unlock();
    }
    if (idle) {
      finishClose();
    }
  }

  private void finishClose() {
    file.close();
    afterClose.run();
  }
}
