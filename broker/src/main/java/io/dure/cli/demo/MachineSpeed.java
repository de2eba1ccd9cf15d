package io.dure.cli.demo;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Measures how much other processes slow this machine down during the demonstration. A thread
 * repeats the same computation; if it takes longer than at its fastest, others have used the
 * processors. Thread-safe.
 */
final class MachineSpeed implements AutoCloseable {
  private static final long PAUSE_MS = 120;

  /** Longer than a time slice of the scheduler, so that waiting for a processor shows. */
  private static final long WORK_NS = 8_000_000;

  /** The shortest window, so that short operations are judged by several samples, too. */
  private static final long LEAST_WINDOW_NS = 1_000_000_000;

  /** A smaller slowdown is ignored, as processors change their speed by themselves. */
  private static final double NOTABLE = 1.5;

  /** Largest slowdown taken into account: on a slower machine, times prove nothing. */
  private static final double MOST = 20;

  /**
   * One run of the computation.
   *
   * @param lateNs how much later than planned it started
   */
  record Sample(long atNs, long tookNs, long lateNs) {}

  /** A time limit for this machine, and for an idle one. */
  record Limit(long ms, long idleMs) {
    boolean holds(double tookMs) {
      return tookMs <= ms;
    }

    /** Formats the limit to follow a time, as in "785 ms, at most 2,000". */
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

  /** Returns how many rounds of the computation take {@link #WORK_NS}, once it is compiled. */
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
    sink = value; // so that the compiler does not remove the computation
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

  /** Converts a time limit for an idle machine to this one, by its speed since {@code sinceNs}. */
  Limit limit(long idleMs, long sinceNs) {
    long fromNs = Math.min(sinceNs, System.nanoTime() - LEAST_WINDOW_NS);
    synchronized (samples) {
      return limit(idleMs, fromNs, samples);
    }
  }

  /** As {@link #limit(long, long)}, with these samples of the whole demonstration. */
  static Limit limit(long idleMs, long sinceNs, List<Sample> samples) {
    long fastestNs = samples.stream().mapToLong(Sample::tookNs).min().orElse(1);
    List<Sample> meanwhile = samples.stream().filter(each -> each.atNs() >= sinceNs).toList();
    double slower =
        meanwhile.stream()
            .mapToDouble(each -> (double) each.tookNs() / fastestNs)
            .average()
            .orElse(1);
    if (slower < NOTABLE) {
      return new Limit(idleMs, idleMs);
    }
    double counted = Math.min(slower, MOST);
    long lateMs = meanwhile.stream().mapToLong(Sample::lateNs).max().orElse(0) / 1_000_000;
    return new Limit(Math.round(idleMs * counted) + lateMs, idleMs);
  }

  @Override
  public void close() {
    over = true;
    thread.interrupt();
  }
}
