package io.dure.runtime.loop;

import io.dure.base.Check;
import io.dure.base.Latencies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A thread pool that performs blocking disk I/O for the event loops. It runs submitted tasks in
 * order while the loops accumulate the next flush, which implements group commit. Each task gets a
 * thread immediately, up to a limit, because flushes of different files overlap well and a request
 * waits for the flushes of all its partitions.
 *
 * <p>A task that throws stops the flusher and the node. A failed flush is never retried, because
 * the page cache may have dropped the data that it could not write.
 *
 * <p>The journal, the metadata log and {@code replica-states} go first, because all partitions
 * depend on them.
 */
public final class Flusher implements FlushQueue, AutoCloseable {
  private record Work(Runnable work, Executor owner, Runnable done) {}

  private final String name;
  private final int maxThreads;
  private final FatalHandler fatal;
  private final ReentrantLock lock = new ReentrantLock();
  // Bounded by the callers: each log and each state file has at most one task in progress.
  private final ArrayDeque<Work> queue = new ArrayDeque<>();
  private final ArrayDeque<Work> priorityQueue = new ArrayDeque<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Latencies latencies = new Latencies();

  /** The start of the task that each busy thread is running, oldest first. */
  private final SequencedMap<Thread, Long> runningSinceNs = new LinkedHashMap<>();

  /**
   * The idle threads. The most recently idle thread gets the next task, because its caches are
   * warm.
   */
  private final ArrayDeque<Condition> idle = new ArrayDeque<>();

  /**
   * Whether the calling thread belongs to this pool and has just finished a task. It then runs the
   * task it submits itself, which is faster than waking another thread.
   */
  @SuppressWarnings("ThreadLocalUsage") // a thread runs only tasks of its own flusher
  private final ThreadLocal<Boolean> finishing = ThreadLocal.withInitial(() -> false);

  private boolean closed;

  public Flusher(String name, int maxThreads, FatalHandler fatal) {
    this.name = name;
    this.maxThreads = maxThreads;
    this.fatal = fatal;
  }

  @Override
  public void submit(Runnable work, Executor owner, Runnable done) {
    add(queue, new Work(work, owner, done));
  }

  @Override
  public void submitFirst(Runnable work, Executor owner, Runnable done) {
    add(priorityQueue, new Work(work, owner, done));
  }

  private void add(ArrayDeque<Work> to, Work work) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      to.add(work);
      if (finishing.get()) {
        finishing.set(false);
      } else if (!idle.isEmpty()) {
        idle.pop().signal();
      } else if (threads.size() < maxThreads) {
        startThread();
      }
    } finally {
      lock.unlock();
    }
  }

  private void startThread() {
    Thread thread =
        Thread.ofPlatform()
            .name(name + "-" + threads.size())
            .daemon(true)
            .unstarted(this::runQueue);
    threads.add(thread);
    thread.start();
  }

  private void runQueue() {
    Condition workAvailable = lock.newCondition();
    long tookNs = -1;
    while (true) {
      Work next;
      long beganNs;
      lock.lock();
      try {
        if (tookNs >= 0) {
          runningSinceNs.remove(Thread.currentThread());
          latencies.record(tookNs);
        }
        while (priorityQueue.isEmpty() && queue.isEmpty() && !closed) {
          idle.push(workAvailable);
          workAvailable.awaitUninterruptibly();
          idle.remove(workAvailable);
        }
        if (closed) {
          return;
        }
        next = priorityQueue.isEmpty() ? queue.poll() : priorityQueue.poll();
        beganNs = System.nanoTime();
        runningSinceNs.put(Thread.currentThread(), beganNs);
      } finally {
        lock.unlock();
      }
      Check.that(next != null, "the flush queue is empty");
      try {
        next.work().run();
      } catch (Throwable e) {
        stopAfter(e);
        return;
      }
      tookNs = System.nanoTime() - beganNs;
      finishing.set(true);
      next.owner().execute(next.done());
      finishing.set(false);
    }
  }

  /** Returns a snapshot of the flush latencies so far. */
  public Latencies latencies() {
    lock.lock();
    try {
      return latencies.copy();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of tasks that have completed. */
  public long completed() {
    lock.lock();
    try {
      return latencies.count();
    } finally {
      lock.unlock();
    }
  }

  /** Returns how long the oldest task in progress has been running, or 0 if there is none. */
  public long longestRunningMs() {
    lock.lock();
    try {
      return runningSinceNs.isEmpty()
          ? 0
          : (System.nanoTime() - runningSinceNs.firstEntry().getValue()) / 1_000_000;
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of tasks waiting for a thread. */
  public int waiting() {
    lock.lock();
    try {
      return priorityQueue.size() + queue.size();
    } finally {
      lock.unlock();
    }
  }

  private void stopAfter(Throwable e) {
    lock.lock();
    try {
      if (closed) {
        return;
      }
      end();
    } finally {
      lock.unlock();
    }
    fatal.stop("disk I/O failed: " + e.getMessage(), e);
  }

  private void end() {
    closed = true;
    priorityQueue.clear();
    queue.clear();
    idle.forEach(Condition::signal);
  }

  /**
   * Drops the queued tasks and waits for the running ones. Callers must flush what they need
   * beforehand.
   */
  @Override
  public void close() {
    List<Thread> running;
    lock.lock();
    try {
      end();
      running = List.copyOf(threads);
    } finally {
      lock.unlock();
    }
    for (Thread thread : running) {
      try {
        thread.join(5_000);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        return;
      }
    }
  }
}
