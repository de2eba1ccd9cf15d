package io.dure.runtime.durability;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * Decides how many logs may make small direct writes. No safety rule depends on it. Shared by all
 * event loops, because they share the device. Thread-safe.
 *
 * <p>A direct write costs an operation for each log, and the journal costs each byte twice. A
 * device that is short of bytes lets appends pile up, so that more logs ask for a permit. If their
 * writes then queue, the device may be short of operations. Devices do not reveal their limits, so
 * the policy tries fewer permits, and keeps each step that increases the throughput. A volume with
 * both limits is fastest with a mix.
 */
public final class WritePolicy {
  /** The time in which logs change their modes, before the throughput is measured. */
  private static final long SETTLE_MS = 1_000;

  private static final long MEASURE_MS = 2_000;

  /** The mean duration of direct writes from which fewer permits are tried. */
  static final long QUEUING_MS = 10;

  /** The gain in throughput that justifies writing more bytes twice. */
  private static final double MIN_GAIN = 1.04;

  /** The number of steps between all permits and none. */
  private static final int STEPS = 4;

  /** The pause after a failed trial, which doubles with each further one. */
  private static final long FIRST_PAUSE_MS = 8_000;

  private static final long MAX_PAUSE_MS = 16 * FIRST_PAUSE_MS;

  /** The state before a trial. */
  private record Baseline(int permits, double bytesPerMs) {}

  private final LongAdder appendedBytes = new LongAdder();
  private final AtomicInteger held = new AtomicInteger();
  private final int maxPermits;
  private volatile int permits;

  // Guarded by the monitor.
  private Optional<Baseline> trial = Optional.empty();
  private int step;
  private boolean triesMore;
  private long pauseMs = FIRST_PAUSE_MS;
  private long measureFromMs = Long.MIN_VALUE;
  private boolean isMeasuring;
  private boolean wasQueuing;

  /**
   * @param maxPermits the capacity of the tail caches. More logs would leave the journal in vain
   */
  public WritePolicy(int maxPermits) {
    this.maxPermits = maxPermits;
    this.permits = maxPermits;
  }

  void onAppended(int bytes) {
    appendedBytes.add(bytes);
  }

  /** Acquires, keeps or releases the permit of a log, and returns whether the log now has one. */
  boolean updatePermit(boolean has, boolean wants) {
    if (has && (!wants || held.get() > permits)) {
      held.decrementAndGet();
      return false;
    }
    if (!has && wants && held.get() < permits) {
      held.incrementAndGet();
      return true;
    }
    return has;
  }

  /**
   * @param meanWriteMs the duration of the recent direct writes of the caller's event loop
   */
  synchronized void onTick(long nowMs, double meanWriteMs) {
    boolean isQueuing = meanWriteMs >= QUEUING_MS && held.get() > 0;
    wasQueuing |= isQueuing;
    if (!isMeasuring) {
      if (nowMs >= measureFromMs && (isQueuing || permits != maxPermits)) {
        isMeasuring = true;
        wasQueuing = false;
        measureFromMs = nowMs;
        appendedBytes.reset();
      }
    } else if (nowMs >= measureFromMs + MEASURE_MS) {
      isMeasuring = false;
      measureFromMs = nowMs + onMeasured((double) appendedBytes.sum() / (nowMs - measureFromMs));
    }
  }

  /** Ends a trial, begins the next one, or both. Returns the time until the next measurement. */
  private long onMeasured(double bytesPerMs) {
    Optional<Baseline> before = trial;
    trial = Optional.empty();
    if (before.isPresent() && !isBetter(bytesPerMs, before.get())) {
      permits = before.get().permits();
      return turnAround();
    }
    if (held.get() < permits || permits == maxPermits) {
      permits = maxPermits;
      triesMore = false;
      step = Math.ceilDiv(held.get(), STEPS);
    }
    boolean isPossible = triesMore || (wasQueuing && held.get() > 0 && bytesPerMs > 0);
    if (!isPossible || (before.isPresent() && permits == maxPermits)) {
      return turnAround();
    }
    trial = Optional.of(new Baseline(permits, bytesPerMs));
    permits =
        triesMore
            ? Math.min(maxPermits, permits + step)
            : Math.max(0, Math.min(permits, held.get()) - step);
    return SETTLE_MS;
  }

  private boolean isBetter(double bytesPerMs, Baseline before) {
    return triesMore
        ? bytesPerMs * MIN_GAIN >= before.bytesPerMs()
        : bytesPerMs > MIN_GAIN * before.bytesPerMs();
  }

  private long turnAround() {
    triesMore = !triesMore;
    long currentMs = pauseMs;
    pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
    return currentMs;
  }
}
