package io.dure.runtime.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Runs reads from the device so that they leave room for flushes, which producers wait for. While
 * the broker is flushing, each read is followed by a pause of a multiple of its own duration.
 * Without flushes, reads run at full speed. Thread-safe.
 *
 * <p>The loads for followers come first and do not pause, because a follower must read faster than
 * producers write.
 */
public final class YieldingReads implements FlushQueue {
  /** A longer read indicates a stalled device, for which a longer pause does not help. */
  private static final long MAX_READ_NS = 20_000_000;

  /** Each thread keeps the device busy for at most a quarter of the time. */
  private static final int PAUSE_FACTOR = 3;

  private final FlushQueue threads;
  private final LongSupplier flushes;
  private final LongSupplier nowNs;
  private final LongConsumer pauseNs;

  /**
   * The number of flushes at the end of the previous read. Flushes between two reads count as well,
   * because a flush that waits behind a read completes only after it.
   */
  private final AtomicLong seenFlushes = new AtomicLong();

  /** Creates a queue that runs its reads on {@code threads} and yields to {@code flusher}. */
  public YieldingReads(FlushQueue threads, Flusher flusher) {
    this(threads, flusher::completed, System::nanoTime, LockSupport::parkNanos);
  }

  YieldingReads(
      FlushQueue threads, LongSupplier flushes, LongSupplier nowNs, LongConsumer pauseNs) {
    this.threads = threads;
    this.flushes = flushes;
    this.nowNs = nowNs;
    this.pauseNs = pauseNs;
  }

  @Override
  public void submit(Runnable read, Executor owner, Runnable done) {
    threads.submit(() -> runAndYield(read), owner, done);
  }

  /** Does not yield, because a follower that reads slower than producers write never catches up. */
  @Override
  public void submitFirst(Runnable read, Executor owner, Runnable done) {
    threads.submitFirst(read, owner, done);
  }

  private void runAndYield(Runnable read) {
    long beganNs = nowNs.getAsLong();
    read.run();
    long completed = flushes.getAsLong();
    if (completed > seenFlushes.getAndSet(completed)) {
      pauseNs.accept(PAUSE_FACTOR * Math.min(MAX_READ_NS, nowNs.getAsLong() - beganNs));
    }
  }
}
