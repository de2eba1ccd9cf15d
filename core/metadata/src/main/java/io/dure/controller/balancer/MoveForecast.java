package io.dure.controller.balancer;

import io.dure.model.BalanceOutlook.Remaining;
import java.util.ArrayDeque;
import java.util.Optional;

/**
 * Estimates when the moves end, from how fast the remaining work has shrunk between dry runs. The
 * work is the bytes to copy, and {@link MoveLimits#MIN_COPY_BYTES} for each partition. Records that
 * are produced meanwhile add to it, so there is no estimate for a copy that does not gain on them.
 */
final class MoveForecast {
  /** The rate is that since the last observation that is at least this old, or else the first. */
  private static final long WINDOW_MS = 60_000;

  private static final long SAMPLE_INTERVAL_MS = 1_000;

  private record Sample(long atMs, int partitions, long work) {}

  private final ArrayDeque<Sample> samples = new ArrayDeque<>();

  Remaining observe(RemainingMoves moves, long nowMs) {
    if (moves.partitions() == 0
        || !moves.pausedLeaders().isEmpty()
        || (!samples.isEmpty() && moves.partitions() > samples.getFirst().partitions)) {
      samples.clear(); // the past rate says nothing about the next moves
    }
    Optional<Long> timeMs =
        moves
            .bytes()
            .filter(_ -> moves.partitions() > 0)
            .map(bytes -> bytes + moves.partitions() * MoveLimits.MIN_COPY_BYTES)
            .flatMap(work -> estimateMs(new Sample(nowMs, moves.partitions(), work)));
    return new Remaining(moves.partitions(), moves.bytes(), timeMs);
  }

  /** Rounds up to whole seconds. */
  private Optional<Long> estimateMs(Sample now) {
    if (samples.isEmpty() || now.atMs - samples.getLast().atMs >= SAMPLE_INTERVAL_MS) {
      samples.add(now);
    }
    Sample first = samples.removeFirst();
    while (!samples.isEmpty() && now.atMs - samples.getFirst().atMs >= WINDOW_MS) {
      first = samples.removeFirst();
    }
    samples.addFirst(first);
    long passedMs = now.atMs - first.atMs;
    long done = first.work - now.work;
    return passedMs < SAMPLE_INTERVAL_MS || done <= 0
        ? Optional.empty()
        : Optional.of(1_000 * (long) Math.ceil(passedMs / 1e3 * now.work / done));
  }
}
