package io.dure.runtime.loop;

import java.util.concurrent.Executor;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * Runs reads from the device so that they leave room for flushes, which producers wait for. A read
 * that overlapped with a flush is followed by a pause of its own duration, so each thread keeps the
 * device busy at most half of the time. Without flushes, reads run at full speed. Thread-safe.
 */
public final class YieldingReads implements FlushQueue {
  /** A longer read indicates a stalled device, for which a pause does not help. */
  private static final long MAX_PAUSE_NS = 20_000_000;

  private final FlushQueue threads;
  private final LongSupplier flushes;
  private final LongSupplier nowNs;
  private final LongConsumer pauseNs;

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

  private void runAndYield(Runnable read) {
    long flushesBefore = flushes.getAsLong();
    long beganNs = nowNs.getAsLong();
    read.run();
    if (flushes.getAsLong() > flushesBefore) {
      pauseNs.accept(Math.min(MAX_PAUSE_NS, nowNs.getAsLong() - beganNs));
    }
  }
}
