package io.dure.runtime.loop;

import io.dure.base.Check;
import io.dure.base.Clock;
import io.dure.text.ErrorText;
import java.lang.management.ManagementFactory;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A thread that owns connections and partitions. Each turn sends queued data, polls the sockets,
 * and then runs the posted tasks, the due timers and the end-of-turn tasks.
 *
 * <p>A task that throws stops the node ({@link FatalHandler}), because the data it was modifying is
 * in an unknown state.
 */
public final class EventLoop implements Loop, AutoCloseable {
  /**
   * The capacity of the mailbox. When it is full, threads other than event loops block before
   * posting.
   */
  static final int MAILBOX_TASKS = 1 << 16;

  /**
   * The maximum number of self-posted tasks that the loop runs in one turn before it polls the
   * sockets again.
   */
  private static final int TASKS_PER_TURN = 4096;

  /** The time after which a turn starts no more paced tasks, and likewise self-posted ones. */
  static final long SLICE_MS = 5;

  /** Most self-posted tasks are too short to read the clock for each. */
  private static final int TASKS_PER_CLOCK_READ = 32;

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
  private final AtomicLong turns = new AtomicLong();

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

  /** Bounded by the accepted requests, like the tasks that loops post to each other. */
  private final ArrayDeque<Runnable> pacedTasks = new ArrayDeque<>();

  /**
   * The sleeping loops to which this one has posted. They get the batches of a request together.
   */
  private final SequencedSet<EventLoop> toWake = new LinkedHashSet<>();

  private boolean hasPacedSlice;
  private long pacedUntilMs;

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
      super(loop::runLoop, name);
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
      while (mailbox.size() >= MAILBOX_TASKS && !closed && !isLoopThread()) {
        mailboxHasSpace.awaitUninterruptibly();
      }
      if (closed) {
        return;
      }
      mailbox.add(task);
      wake = asleep;
      asleep &= isLoopThread();
    } finally {
      lock.unlock();
    }
    if (wake && Thread.currentThread() instanceof LoopThread caller) {
      caller.loop.toWake.add(this);
    } else if (wake) {
      io.wakeup();
    }
  }

  private void wakeOthers() {
    while (!toWake.isEmpty()) {
      toWake.removeFirst().io.wakeup();
    }
  }

  /**
   * Returns true if the caller is an event loop. Event loops never block on each other; the tasks
   * they post are bounded by the requests they have accepted.
   */
  private static boolean isLoopThread() {
    return Thread.currentThread() instanceof LoopThread;
  }

  @Override
  public void runPaced(Runnable task) {
    if (!isCurrent()) {
      execute(() -> runPaced(task));
    } else if (pacedTasks.isEmpty() && tryUsePacedSlice()) {
      task.run();
    } else {
      pacedTasks.add(task);
    }
  }

  /** Returns whether a paced task may start. The first one of a turn always may. */
  private boolean tryUsePacedSlice() {
    long nowMs = clock.nowMs();
    if (!hasPacedSlice) {
      hasPacedSlice = true;
      pacedUntilMs = nowMs + SLICE_MS;
    }
    return nowMs < pacedUntilMs;
  }

  @Override
  public void atTurnEnd(Runnable task) {
    turnEndTasks.add(task);
  }

  @Override
  public void schedule(long delayMs, Runnable task) {
    long dueMs = Clock.after(clock.nowMs(), delayMs);
    run(() -> timers.add(new Timer(dueMs, timerOrder++, task)));
  }

  @Override
  public Runnable scheduleTimeout(long delayMs, Runnable task) {
    Check.that(isCurrent(), "a timeout must be scheduled on the loop's own thread");
    var timer = new Timer(Clock.after(clock.nowMs(), delayMs), timerOrder++, task);
    timers.add(timer);
    return () -> timers.remove(timer);
  }

  /** Returns the number of tasks in the mailbox. */
  public int posted() {
    lock.lock();
    try {
      return mailbox.size();
    } finally {
      lock.unlock();
    }
  }

  /** Returns the number of completed turns. Callable from any thread. */
  public long turns() {
    return turns.getOpaque();
  }

  /** Returns the CPU time of the loop's thread, or 0 if unknown. Callable from any thread. */
  public long cpuMs() {
    return ManagementFactory.getThreadMXBean().getThreadCpuTime(thread.threadId()) / 1_000_000;
  }

  private void runLoop() {
    try {
      while (turn()) {
        turns.setOpaque(turns.getPlain() + 1);
      }
    } catch (Throwable e) {
      fatal.stop("a task on thread " + thread.getName() + " failed: " + ErrorText.of(e), e);
    } finally {
      io.close();
    }
  }

  private boolean turn() {
    io.flush();
    wakeOthers();
    hasPacedSlice = false;
    boolean isIdle = ownTasks.isEmpty() && turnEndTasks.isEmpty() && pacedTasks.isEmpty();
    io.poll(isIdle ? preparePoll() : 0);
    wakeOthers();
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
    runTurnEndTasks();
    return true;
  }

  /**
   * Returns the poll timeout in milliseconds. If it is positive, the next thread that posts a task
   * wakes the loop.
   */
  private long preparePoll() {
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
    while (!pacedTasks.isEmpty() && tryUsePacedSlice()) {
      pacedTasks.remove().run();
    }
    long untilMs = Long.MAX_VALUE;
    for (int i = 1; i <= TASKS_PER_TURN && !ownTasks.isEmpty(); i++) {
      ownTasks.remove().run();
      if (i % TASKS_PER_CLOCK_READ == 0) {
        long nowMs = clock.nowMs();
        untilMs = Math.min(untilMs, nowMs + SLICE_MS);
        if (nowMs >= untilMs) {
          break;
        }
      }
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

  private void runTurnEndTasks() {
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
   * Stops the loop after its current turn and drops the remaining tasks. Returns once the thread
   * has exited.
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
