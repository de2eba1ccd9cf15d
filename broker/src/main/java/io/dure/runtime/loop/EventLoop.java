package io.dure.runtime.loop;

import io.dure.base.Check;
import io.dure.base.Clock;
import io.dure.base.DiskException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.TreeSet;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A thread that owns connections and partitions. Each turn sends what is queued, polls the sockets,
 * runs the posted tasks, the due timers and then the tasks for the end of the turn.
 *
 * <p>A task that throws stops the node ({@link FatalHandler}), because what the task was changing
 * is in an unknown state.
 */
public final class EventLoop implements Loop, AutoCloseable {
  /**
   * Capacity of the mailbox. When it is full, threads that are no event loops wait before they
   * post.
   */
  static final int MAILBOX_TASKS = 1 << 16;

  /**
   * Bound of the tasks that the loop has posted to itself and runs in one turn, before it polls the
   * sockets again.
   */
  private static final int TASKS_PER_TURN = 4096;

  private static final long MAX_WAIT_MS = 1_000;

  private record Timer(long dueMs, long order, Runnable task) implements Comparable<Timer> {
    @Override
    public int compareTo(Timer other) {
      int byTime = Long.compare(dueMs, other.dueMs);
      return byTime != 0 ? byTime : Long.compare(order, other.order);
    }
  }

  private final IoSource io;
  private final Clock clock;
  private final FatalHandler fatal;
  private final Thread thread;

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition mailboxHasSpace = lock.newCondition();
  // Guarded by the lock.
  private ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
  private boolean asleep;
  private boolean closed;

  // Accessed only from the loop's thread.
  private ArrayDeque<Runnable> taken = new ArrayDeque<>();
  private final ArrayDeque<Runnable> ownTasks = new ArrayDeque<>();
  private ArrayList<Runnable> turnEndTasks = new ArrayList<>();
  private ArrayList<Runnable> runningEndTasks = new ArrayList<>();
  private final TreeSet<Timer> timers = new TreeSet<>();
  private long timerOrder;

  public EventLoop(String name, IoSource io, Clock clock, FatalHandler fatal) {
    this.io = io;
    this.clock = clock;
    this.fatal = fatal;
    this.thread = new LoopThread(name, this);
  }

  /** Holds its loop, so that {@link #isCurrent} and back-pressure need no lookup. */
  private static final class LoopThread extends Thread {
    private final EventLoop loop;

    LoopThread(String name, EventLoop loop) {
      super(loop::turns, name);
      this.loop = loop;
      setDaemon(true);
    }
  }

  public void start() {
    thread.start();
  }

  @Override
  public boolean isCurrent() {
    return Thread.currentThread() instanceof LoopThread t && t.loop == this;
  }

  @Override
  public void execute(Runnable task) {
    if (isCurrent()) {
      ownTasks.add(task);
      return;
    }
    boolean wake;
    lock.lock();
    try {
      while (mailbox.size() >= MAILBOX_TASKS && !closed && !onSomeLoop()) {
        mailboxHasSpace.awaitUninterruptibly();
      }
      if (closed) {
        return;
      }
      mailbox.add(task);
      wake = asleep;
      asleep = false;
    } finally {
      lock.unlock();
    }
    if (wake) {
      io.wakeup();
    }
  }

  /**
   * Whether the caller is an event loop. Event loops never wait for each other. The requests that
   * they have accepted bound what they post.
   */
  private static boolean onSomeLoop() {
    return Thread.currentThread() instanceof LoopThread;
  }

  @Override
  public void atTurnEnd(Runnable task) {
    turnEndTasks.add(task);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    long dueMs = clock.nowMs() + delayMs;
    run(() -> timers.add(new Timer(dueMs, timerOrder++, task)));
  }

  @Override
  public Runnable scheduleTimeout(long delayMs, Runnable task) {
    Check.that(isCurrent(), "a timeout of another thread");
    var timer = new Timer(clock.nowMs() + delayMs, timerOrder++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  /** Tasks in the mailbox. */
  public int posted() {
    lock.lock();
    try {
      return mailbox.size();
    } finally {
      lock.unlock();
    }
  }

  private void turns() {
    try {
      while (turn()) {}
    } catch (Throwable e) {
      fatal.stop("a task of " + thread.getName() + " failed: " + messageOf(e), e);
    } finally {
      io.close();
    }
  }

  /** The message of a {@link DiskException} is written for people and needs no class name. */
  private static String messageOf(Throwable e) {
    return e instanceof DiskException ? String.valueOf(e.getMessage()) : e.toString();
  }

  private boolean turn() {
    io.flush();
    io.poll(ownTasks.isEmpty() && turnEndTasks.isEmpty() ? mayWaitMs() : 0);
    lock.lock();
    try {
      asleep = false;
      if (closed) {
        return false;
      }
      ArrayDeque<Runnable> filled = mailbox;
      mailbox = taken;
      taken = filled;
      if (filled.size() >= MAILBOX_TASKS) {
        mailboxHasSpace.signalAll();
      }
    } finally {
      lock.unlock();
    }
    runPosted();
    runTimers();
    runEnds();
    return true;
  }

  /**
   * How long the poll may wait, in milliseconds. If the result is positive, the next thread that
   * posts a task wakes the loop.
   */
  private long mayWaitMs() {
    long waitMs =
        timers.isEmpty()
            ? MAX_WAIT_MS
            : Math.min(timers.first().dueMs() - clock.nowMs(), MAX_WAIT_MS);
    if (waitMs <= 0) {
      return 0;
    }
    lock.lock();
    try {
      if (!mailbox.isEmpty() || closed) {
        return 0;
      }
      asleep = true;
      return waitMs;
    } finally {
      lock.unlock();
    }
  }

  private void runPosted() {
    for (Runnable task = taken.poll(); task != null; task = taken.poll()) {
      task.run();
    }
    for (int i = 0; i < TASKS_PER_TURN && !ownTasks.isEmpty(); i++) {
      ownTasks.remove().run();
    }
  }

  private void runTimers() {
    if (timers.isEmpty()) {
      return;
    }
    long nowMs = clock.nowMs();
    while (!timers.isEmpty() && timers.first().dueMs() <= nowMs) {
      timers.removeFirst().task().run();
    }
  }

  private void runEnds() {
    while (!turnEndTasks.isEmpty()) {
      ArrayList<Runnable> running = turnEndTasks;
      turnEndTasks = runningEndTasks;
      runningEndTasks = running;
      for (Runnable end : running) {
        end.run();
      }
      running.clear();
    }
  }

  /**
   * Ends the loop after its current turn, and drops the remaining tasks. Returns when the thread
   * has ended.
   */
  @Override
  public void close() {
    lock.lock();
    try {
      closed = true;
      mailboxHasSpace.signalAll();
    } finally {
      lock.unlock();
    }
    io.wakeup();
    if (!isCurrent()) {
      try {
        thread.join(5_000);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
