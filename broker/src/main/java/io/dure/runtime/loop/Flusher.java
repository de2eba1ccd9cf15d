package io.dure.runtime.loop;

import io.dure.base.Check;
import io.dure.base.Latencies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Threads that wait for the disk in place of the event loops. They run all submitted work in order,
 * while the loops collect what becomes the next flush: this is the group commit. Each task gets a
 * thread at once, up to a bound, because flushes of different files overlap well and a request
 * waits for those of all its partitions.
 *
 * <p>Work that throws stops the flusher and the node. A failed flush is never retried, because the
 * page cache may have dropped the data that it could not write.
 */
public final class Flusher implements FlushQueue, AutoCloseable {
  private record Work(Runnable work, Executor owner, Runnable done) {}

  private final String name;
  private final int mostThreads;
  private final FatalHandler fatal;
  private final ReentrantLock lock = new ReentrantLock();
  // Bounded by the callers: each log and each state file has at most one task under way.
  private final ArrayDeque<Work> queue = new ArrayDeque<>();
  private final ArrayDeque<Work> first = new ArrayDeque<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Latencies took = new Latencies();

  /** Threads that wait for work. The last one to begin gets the next: its caches are warm. */
  private final ArrayDeque<Condition> idle = new ArrayDeque<>();

  /**
   * Whether the calling thread is one of these and has just done its work. It takes what it submits
   * itself, which is sooner than waking another thread.
   */
  @SuppressWarnings("ThreadLocalUsage") // a thread takes only work of its own flusher
  private final ThreadLocal<Boolean> finishing = ThreadLocal.withInitial(() -> false);

  private boolean closed;

  public Flusher(String name, int mostThreads, FatalHandler fatal) {
    this.name = name;
    this.mostThreads = mostThreads;
    this.fatal = fatal;
  }

  @Override
  public void submit(Runnable work, Executor owner, Runnable done) {
    add(queue, new Work(work, owner, done));
  }

  @Override
  public void submitFirst(Runnable work, Executor owner, Runnable done) {
    add(first, new Work(work, owner, done));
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
      } else if (threads.size() < mostThreads) {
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
      lock.lock();
      try {
        if (tookNs >= 0) {
          took.record(tookNs);
        }
        while (first.isEmpty() && queue.isEmpty() && !closed) {
          idle.push(workAvailable);
          workAvailable.awaitUninterruptibly();
          idle.remove(workAvailable);
        }
        if (closed) {
          return;
        }
        next = first.isEmpty() ? queue.poll() : first.poll();
      } finally {
        lock.unlock();
      }
      Check.that(next != null, "an empty queue of flushes");
      long beganNs = System.nanoTime();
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

  /** Durations of all flushes so far; a copy. */
  public Latencies took() {
    lock.lock();
    try {
      return took.copy();
    } finally {
      lock.unlock();
    }
  }

  /** Tasks that wait for a thread. */
  public int waiting() {
    lock.lock();
    try {
      return first.size() + queue.size();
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
    fatal.stop("the disk did not do what it must: " + e.getMessage(), e);
  }

  private void end() {
    closed = true;
    first.clear();
    queue.clear();
    idle.forEach(Condition::signal);
  }

  /**
   * Drops the tasks that wait, and waits for those under way. Callers flush what they need before.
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
