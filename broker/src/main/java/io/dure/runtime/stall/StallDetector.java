package io.dure.runtime.stall;

import java.util.Optional;

/**
 * Samples the progress of the event loops and of the flushes. Accessed only from the watchdog.
 *
 * <p>A long turn that uses the processor is overload, which an election would only add to, so it
 * gets more time than one that waits.
 */
final class StallDetector {
  static final long BLOCKED_LOOP_MS = 1_500;
  static final long BUSY_LOOP_MS = 8_000;
  static final long FLUSH_MS = 2_000;

  /** A loop is waiting until it has used this much CPU time. */
  private static final long WORKING_CPU_MS = 30;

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

    /** The CPU time at {@link #workedMs}, or -1. It is read only during a long turn. */
    private long cpuMs = -1;
  }

  private final ThreadActivity activity;
  private final LoopState[] loops;
  private long sampledMs = Long.MIN_VALUE / 2;
  private long resumedMs;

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
    Optional<Delay> worst =
        worse(Optional.empty(), "a flush has been waiting", activity.longestFlushMs(), FLUSH_MS);
    long lateMs = 0;
    for (int i = 0; i < loops.length; i++) {
      LoopState loop = update(i, nowMs);
      if (loop.turnedMs < nowMs) {
        String name = "event loop " + i;
        worst = worse(worst, name + " has been blocked", nowMs - loop.workedMs, BLOCKED_LOOP_MS);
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
    if (loop.cpuMs < 0) {
      loop.cpuMs = cpuMs;
    } else if (cpuMs - loop.cpuMs >= WORKING_CPU_MS) {
      loop.cpuMs = cpuMs;
      loop.workedMs = nowMs;
    }
    return loop;
  }

  private Optional<Delay> worse(Optional<Delay> other, String what, long ageMs, long limitMs) {
    long ms = Math.min(ageMs, sampledMs - resumedMs);
    boolean isWorse =
        other.map(known -> ms * known.limitMs() > known.ms() * limitMs).orElse(2 * ms >= limitMs);
    return isWorse ? Optional.of(new Delay(what, ms, limitMs)) : other;
  }
}
