package io.dure.runtime.durability;

import io.dure.runtime.loop.Loop;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Sizes the direct writes of one event loop. Accessed only from that loop.
 *
 * <p>A producer has a limited number of requests in flight. If a log writes as soon as it can, each
 * write covers only half of them. On a slow device, a round of writes therefore starts when the
 * previous one has ended and its producers have sent as many bytes again. That is faster only if
 * they respond within the duration of a write. If they do not, as at any load that the device does
 * not limit, writes start at the end of the turn.
 */
public final class DirectRounds {
  /** Writes of this size exhaust a device's bytes before its operations. */
  static final int LARGE_WRITE_BYTES = 128 << 10;

  /** The longest time for which a slow write delays those of other logs. */
  static final long MAX_WAIT_MS = 150;

  /** Covers several periods of a device that grants its quota in bursts. */
  private static final int AVERAGED_WRITES = 512;

  /** A futile wait outweighs this many successful ones, which can also occur by chance. */
  private static final int MISS_WEIGHT = 3;

  /** The weight of futile waits at which rounds stop waiting. */
  private static final int MAX_MISSES = 8 * MISS_WEIGHT;

  /** The time until they try again, which doubles while the attempts fail. */
  private static final long FIRST_PAUSE_MS = 100;

  private static final long MAX_PAUSE_MS = 32 * FIRST_PAUSE_MS;

  private final Loop loop;
  private final LongSupplier nowNs;

  /** Has at most one task for each log. */
  private List<Runnable> waiting = new ArrayList<>();

  private long waitingSinceMs;
  private long waitingBytes;

  /** The bytes that were written since the last round began. */
  private long writtenBytes;

  /** The part of them that no append has replaced yet. */
  private long expectedBytes;

  private int writing;
  private long writtenMs;
  private double meanWriteMs;
  private int misses;
  private long pauseMs = FIRST_PAUSE_MS;
  private long pausedUntilMs = Long.MIN_VALUE;
  private boolean isCheckDue;
  private Optional<Runnable> cancelTimer = Optional.empty();

  public DirectRounds(Loop loop, LongSupplier nowNs) {
    this.loop = loop;
    this.nowNs = nowNs;
  }

  private long nowMs() {
    return Math.floorDiv(nowNs.getAsLong(), 1_000_000);
  }

  double meanWriteMs() {
    return meanWriteMs;
  }

  /** Runs {@code task}, which starts a log's write, in the next round. */
  void add(Runnable task) {
    if (waiting.isEmpty()) {
      waitingSinceMs = nowMs();
    }
    waiting.add(task);
    checkAtTurnEnd();
  }

  void onAppended(int bytes) {
    waitingBytes += bytes;
    expectedBytes = Math.max(0, expectedBytes - bytes);
    checkAtTurnEnd();
  }

  /** Counts a write, and returns the action that reports its end and then runs {@code done}. */
  Runnable onWriteStarted(long bytes, Runnable done) {
    writing++;
    long startedNs = nowNs.getAsLong();
    return () -> {
      onWritten(bytes, Math.min(MAX_WAIT_MS, (nowNs.getAsLong() - startedNs) / 1e6));
      done.run();
    };
  }

  private void onWritten(long bytes, double tookMs) {
    writing--;
    writtenMs = nowMs();
    writtenBytes += bytes;
    expectedBytes += bytes;
    meanWriteMs += (tookMs - meanWriteMs) / AVERAGED_WRITES;
    checkAtTurnEnd();
  }

  private void checkAtTurnEnd() {
    if (!isCheckDue && !waiting.isEmpty()) {
      isCheckDue = true;
      loop.atTurnEnd(this::check);
    }
  }

  private void check() {
    isCheckDue = false;
    long nowMs = nowMs();
    boolean hasWaited = cancelTimer.isPresent();
    cancelTimer.ifPresent(Runnable::run);
    cancelTimer = Optional.empty();
    if (mayWait(nowMs) && nowMs < deadlineMs()) {
      cancelTimer = Optional.of(loop.scheduleTimeout(deadlineMs() - nowMs, this::checkAtTurnEnd));
      return;
    }
    if (hasWaited) {
      rateWait(nowMs);
    }
    waitingBytes = 0;
    writtenBytes = 0;
    expectedBytes = 0;
    List<Runnable> round = waiting;
    waiting = new ArrayList<>();
    round.forEach(Runnable::run);
  }

  /** The loop's timers cannot wait for less than a millisecond. */
  private boolean mayWait(long nowMs) {
    return meanWriteMs >= 1
        && nowMs >= pausedUntilMs
        && waitingBytes < (long) waiting.size() * LARGE_WRITE_BYTES
        && (writing > 0 || expectedBytes > writtenBytes / 16);
  }

  private long deadlineMs() {
    long latestMs = waitingSinceMs + MAX_WAIT_MS;
    return writing > 0 ? latestMs : Math.min(latestMs, writtenMs + (long) Math.ceil(meanWriteMs));
  }

  /** A steady load replaces only about half of the bytes of a round while the next one waits. */
  private void rateWait(long nowMs) {
    boolean succeeded = writing == 0 && expectedBytes <= writtenBytes / 4;
    misses = Math.clamp(misses + (succeeded ? -1 : MISS_WEIGHT), 0, MAX_MISSES);
    if (misses == 0) {
      pauseMs = FIRST_PAUSE_MS;
    } else if (misses == MAX_MISSES) {
      misses -= 2 * MISS_WEIGHT;
      pausedUntilMs = nowMs + pauseMs;
      pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
    }
  }
}
