package io.dure.runtime.durability;

import io.dure.runtime.loop.Loop;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;

/**
 * The appended bytes that wait for a broker's disk. Their limit is what the disk makes durable in
 * {@link #QUEUE_MS} at its recent rate, so it has work for that long, whatever its speed. Commits
 * do not count, because a partition that lacks followers must not slow down others. Thread-safe.
 *
 * <p>A few small requests start without asking. All requests together get at least half of the
 * disk's rate, because mirrors and restores fill the backlog without waiting. A follower drops
 * appends of 8 KiB or more once its own backlog has been above five times the limit for 250 ms, and
 * then catches up at its disk's pace.
 *
 * <p>The appends of a topic with {@code durability=replicated} count once their flush is due. Until
 * then they give the disk no work, and would make requests wait for an idle disk.
 */
public final class WriteBacklog {
  static final long QUEUE_MS = 250;

  /**
   * The time over which the rate is averaged. Concurrent flushes often end together. Within {@link
   * #QUEUE_MS}, that would look like a disk that is fast enough for the whole backlog, however
   * long.
   */
  private static final long RATE_WINDOW_MS = 1_000;

  /** The limit of a disk that has been idle. */
  static final long MIN_BYTES = 2 << 20;

  /** The time in which an admitted request is posted to the loops of its logs, and counted. */
  static final long TRANSIT_MS = 5;

  /** A burst can exceed any limit for a moment, also on a fast disk. */
  static final long BURST_MS = 250;

  /** A follower that catches up has twice the limit waiting, which is no overload. */
  static final int OVERLOAD_FACTOR = 5;

  private final LongSupplier nowMs;
  private final LongAdder appended = new LongAdder();
  private final LongAdder posted = new LongAdder();
  private final LongAdder durable = new LongAdder();

  private long sampledMs = Long.MIN_VALUE / 2;
  private long sampledDurable;
  private double recentBytes;
  private long roomBytes;
  private long lastNormalMs;

  /** The durable bytes at which the next request starts even without room. */
  private long entitledAt;

  public WriteBacklog(LongSupplier nowMs) {
    this.nowMs = nowMs;
  }

  /**
   * Counts batches from now until their event loop has handled them. While that loop is busy or
   * waits for the disk, the other loops would otherwise admit the same room again and again.
   */
  public void post(Loop loop, int sizeBytes, Runnable append) {
    posted.add(sizeBytes);
    loop.run(() -> {
      append.run();
      posted.add(-sizeBytes);
    });
  }

  void onAppended(long bytes) {
    appended.add(bytes);
  }

  void onDurable(long bytes) {
    durable.add(bytes);
  }

  /**
   * Returns whether a request may start now, and counts it if so. Requests get at least half of the
   * disk's rate, because mirrors and small requests can fill the backlog without asking.
   */
  public synchronized boolean tryAdmit(int sizeBytes) {
    sample();
    if (roomBytes <= 0 && sampledDurable < entitledAt) {
      return false;
    }
    entitledAt = (roomBytes > 0 ? sampledDurable : entitledAt) + 2L * sizeBytes;
    roomBytes -= sizeBytes;
    return true;
  }

  /** Returns whether the backlog has been far above its limit for longer than a burst. */
  public synchronized boolean isOverloaded() {
    sample();
    return sampledMs - lastNormalMs >= BURST_MS;
  }

  private void sample() {
    long now = nowMs.getAsLong();
    long elapsedMs = now - sampledMs;
    if (elapsedMs < TRANSIT_MS) {
      return;
    }
    long done = durable.sum();
    double kept = Math.exp(-(double) elapsedMs / RATE_WINDOW_MS);
    // The bytes are spread over the interval, which is long after a time without requests.
    double weight = (1 - kept) * QUEUE_MS / elapsedMs;
    recentBytes = kept * recentBytes + weight * (done - sampledDurable);
    long limit = Math.max(MIN_BYTES, (long) recentBytes);
    long postedBytes = posted.sum(); // first, so that a batch is never missed
    long waitingBytes = appended.sum() - done;
    roomBytes = limit - waitingBytes - postedBytes;
    entitledAt = Math.max(entitledAt, sampledDurable - limit);
    if (waitingBytes <= OVERLOAD_FACTOR * limit) {
      lastNormalMs = now;
    }
    sampledMs = now;
    sampledDurable = done;
  }
}
