package io.dure.runtime.stall;

import java.util.Optional;

/**
 * Samples the progress of the event loops and of the flushes. Accessed only from the watchdog.
 *
 * <p>A stall is a lack of progress. A disk that completes any flush is merely slow, however long
 * the others have waited. A long turn that uses the processor, or waits while the disk completes
 * flushes, is overload. An election would only add to that, so such a turn gets more time.
 */
final class StallDetector {
  static final long BLOCKED_LOOP_MS = 1_500;
  static final long BUSY_LOOP_MS = 8_000;
  static final long FLUSH_MS = 2_000;

  /** A longer gap between two samples means that the whole process was paused. */
  private static final long PAUSE_MS = 500;

  /**
   * An operation that has taken at least half of its limit.
   *
   * @param what describes the operation, as the subject and verb of a sentence
   */
  record Delay(String what, long ms, long limitMs) {
    boolean isStall() {
      return ms >= limitMs;
    }

    @Override
    public String toString() {
      return what + " for " + ms + " ms";
    }
  }

  /**
   * The result of one sample.
   *
   * @param worst the delay that is furthest toward its limit
   * @param lateMs the age of the oldest turn in progress
   * @param firstLoopRuns whether the metadata loop has completed a turn since the last sample
   */
  record Sample(Optional<Delay> worst, long lateMs, boolean firstLoopRuns) {}

  private static final class LoopState {
    private long turns = -1;
    private long turnedMs;
    private long workedMs;

    /** The CPU time at the last sample, or -1. It is read only during a long turn. */
    private long cpuMs = -1;
  }

  private final ThreadActivity activity;
  private final LoopState[] loops;
  private long sampledMs = Long.MIN_VALUE / 2;
  private long resumedMs;
  private long flushes;
  private long flushedMs = Long.MIN_VALUE / 2;

  StallDetector(ThreadActivity activity, int loopCount) {
    this.activity = activity;
    this.loops = new LoopState[loopCount];
    for (int i = 0; i < loopCount; i++) {
      loops[i] = new LoopState();
    }
  }

  Sample sample(long nowMs) {
    if (nowMs - sampledMs > PAUSE_MS) {
      resumedMs = nowMs;
    }
    sampledMs = nowMs;
    long completed = activity.completedFlushes();
    if (completed != flushes) {
      flushes = completed;
      flushedMs = nowMs;
    }
    long idleMs = Math.min(activity.longestFlushMs(), nowMs - flushedMs);
    Optional<Delay> worst = worse(Optional.empty(), "no flush has completed", idleMs, FLUSH_MS);
    long lateMs = 0;
    for (int i = 0; i < loops.length; i++) {
      LoopState loop = update(i, nowMs);
      if (loop.turnedMs < nowMs) {
        String name = "event loop " + i;
        long blockedMs = nowMs - Math.max(loop.workedMs, flushedMs);
        worst = worse(worst, name + " has been blocked", blockedMs, BLOCKED_LOOP_MS);
        worst = worse(worst, name + " has been busy", nowMs - loop.turnedMs, BUSY_LOOP_MS);
        lateMs = Math.max(lateMs, nowMs - loop.turnedMs);
      }
    }
    return new Sample(worst, lateMs, loops[0].turnedMs == nowMs);
  }

  private LoopState update(int index, long nowMs) {
    LoopState loop = loops[index];
    long turns = activity.turns(index);
    if (turns != loop.turns) {
      loop.turns = turns;
      loop.turnedMs = nowMs;
      loop.workedMs = nowMs;
      loop.cpuMs = -1;
      return loop;
    }
    long cpuMs = activity.cpuMs(index);
    if (loop.cpuMs >= 0 && cpuMs > loop.cpuMs) {
      loop.workedMs = nowMs;
    }
    loop.cpuMs = cpuMs;
    return loop;
  }

  private Optional<Delay> worse(Optional<Delay> other, String what, long ageMs, long limitMs) {
    long ms = Math.min(ageMs, sampledMs - resumedMs);
    boolean isWorse =
        other.map(known -> ms * known.limitMs() > known.ms() * limitMs).orElse(2 * ms >= limitMs);
    return isWorse ? Optional.of(new Delay(what, ms, limitMs)) : other;
  }
}
