package io.dure.cli.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures how much other processes slow down this machine during the demo. A thread repeats a
 * fixed computation; any time beyond its fastest run is attributed to CPU contention. Thread-safe.
 */
final class MachineSpeed implements AutoCloseable {
  private static final long PAUSE_MS = 120;

  /**
   * The duration of one computation. It exceeds a scheduler time slice, so that CPU contention is
   * measurable.
   */
  private static final long WORK_NS = 8_000_000;

  /** The minimum window, so that even short operations are evaluated against several samples. */
  private static final long MIN_WINDOW_NS = 1_000_000_000;

  /** The minimum slowdown factor. Smaller slowdowns are ignored because CPU frequency varies. */
  private static final double MIN_SLOWDOWN = 1.5;

  /** The maximum slowdown factor. On a slower machine, timing results are meaningless. */
  private static final double MAX_SLOWDOWN = 20;

  /**
   * One run of the computation.
   *
   * @param lateNs the delay between the scheduled and the actual start
   */
  record Sample(long atNs, long tookNs, long lateNs) {}

  /** A time limit for this machine, and the corresponding limit for an idle machine. */
  record Limit(long ms, long idleMs) {
    boolean isMetBy(double tookMs) {
      return tookMs <= ms;
    }

    /** Formats the limit for display after a measured time, as in "785 ms, at most 2,000". */
    @Override
    public String toString() {
      return ms == idleMs
          ? String.format(Locale.ROOT, "at most %,d", ms)
          : String.format(Locale.ROOT, "at most %,d (%,d on an idle machine)", ms, idleMs);
    }
  }

  private final List<Sample> samples = new ArrayList<>();
  private final Thread thread;
  private final long rounds;
  private volatile boolean over;
  private long sink;

  MachineSpeed() {
    rounds = calibrate();
    thread = Thread.ofPlatform().name("pace").daemon().start(this::measure);
  }

  /**
   * Returns the number of rounds that take {@link #WORK_NS} once the computation has been compiled.
   */
  private long calibrate() {
    long count = 100_000;
    for (int i = 0; i < 20; i++) {
      long tookNs = Math.max(1, work(count));
      count = Math.clamp(count * WORK_NS / tookNs, 10_000L, 100_000_000L);
    }
    return count;
  }

  private long work(long count) {
    long startedNs = System.nanoTime();
    long value = sink + 1;
    for (long i = 0; i < count; i++) {
      value ^= value << 13;
      value ^= value >>> 7;
      value ^= value << 17;
    }
    sink = value; // prevents the compiler from eliminating the computation
    return System.nanoTime() - startedNs;
  }

  private void measure() {
    while (!over) {
      long wantedNs = System.nanoTime() + PAUSE_MS * 1_000_000;
      try {
        Thread.sleep(PAUSE_MS);
      } catch (InterruptedException closed) {
        return;
      }
      long atNs = System.nanoTime();
      var sample = new Sample(atNs, work(rounds), Math.max(0, atNs - wantedNs));
      synchronized (samples) {
        samples.add(sample);
      }
    }
  }

  /** Scales a time limit for an idle machine by this machine's slowdown since {@code sinceNs}. */
  Limit limit(long idleMs, long sinceNs) {
    long fromNs = Math.min(sinceNs, System.nanoTime() - MIN_WINDOW_NS);
    synchronized (samples) {
      return limit(idleMs, fromNs, samples);
    }
  }

  /** Like {@link #limit(long, long)}, but uses the given samples, which cover the whole demo. */
  static Limit limit(long idleMs, long sinceNs, List<Sample> samples) {
    long fastestNs = samples.stream().mapToLong(Sample::tookNs).min().orElse(1);
    List<Sample> window = samples.stream().filter(each -> each.atNs() >= sinceNs).toList();
    double slower =
        window.stream().mapToDouble(each -> (double) each.tookNs() / fastestNs).average().orElse(1);
    if (slower < MIN_SLOWDOWN) {
      return new Limit(idleMs, idleMs);
    }
    double counted = Math.min(slower, MAX_SLOWDOWN);
    long lateMs = window.stream().mapToLong(Sample::lateNs).max().orElse(0) / 1_000_000;
    return new Limit(Math.round(idleMs * counted) + lateMs, idleMs);
  }

  @Override
  public void close() {
    over = true;
    thread.interrupt();
  }
}
