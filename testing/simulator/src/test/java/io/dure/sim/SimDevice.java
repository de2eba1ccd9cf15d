package io.dure.sim;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The bandwidth of a simulated disk. As many flushes as a small broker has flush threads share it
 * equally, so flushes that begin together also end together. The others wait in order.
 */
final class SimDevice {
  static final long UNLIMITED = Long.MAX_VALUE;

  private static final int THREADS = 8;
  private static final long SLICE_MS = 5;

  private static final class Transfer {
    private final Runnable done;
    private double leftBytes;
    private long beganMs;

    Transfer(long bytes, Runnable done) {
      this.leftBytes = bytes;
      this.done = done;
    }
  }

  private final SimScheduler scheduler;
  private final BooleanSupplier isStalled;
  private final ArrayDeque<Transfer> urgent = new ArrayDeque<>();
  private final ArrayDeque<Transfer> waiting = new ArrayDeque<>();
  private final List<Transfer> running = new ArrayList<>();
  private long bytesPerSecond = UNLIMITED;
  private boolean sliceScheduled;
  private long completed;
  private long progressMs;
  private long longestGapMs;

  SimDevice(SimScheduler scheduler, BooleanSupplier isStalled) {
    this.scheduler = scheduler;
    this.isStalled = isStalled;
  }

  void limit(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
    longestGapMs = 0;
  }

  /** Runs {@code done} when the device has written the bytes of a flush. */
  void transfer(long bytes, boolean isUrgent, Runnable done) {
    if (bytesPerSecond == UNLIMITED) {
      completed++;
      done.run();
      return;
    }
    if (running.isEmpty()) {
      progressMs = scheduler.nowMs();
    }
    (isUrgent ? urgent : waiting).add(new Transfer(bytes, done));
    startWaiting();
  }

  private void startWaiting() {
    while (running.size() < THREADS && !(urgent.isEmpty() && waiting.isEmpty())) {
      Transfer next = urgent.isEmpty() ? waiting.remove() : urgent.remove();
      next.beganMs = scheduler.nowMs();
      running.add(next);
    }
    if (!running.isEmpty() && !sliceScheduled) {
      sliceScheduled = true;
      scheduler.afterMs(SLICE_MS, this::runSlice);
    }
  }

  private void runSlice() {
    sliceScheduled = false;
    longestGapMs = Math.max(longestGapMs, scheduler.nowMs() - progressMs);
    List<Transfer> ended = new ArrayList<>();
    double budget = isStalled.getAsBoolean() ? 0 : bytesPerSecond * (SLICE_MS / 1e3);
    while (budget >= 1 && !running.isEmpty()) {
      double least = running.stream().mapToDouble(each -> each.leftBytes).min().orElseThrow();
      double share = Math.min(least, budget / running.size());
      budget -= share * running.size();
      running.forEach(each -> each.leftBytes -= share);
      running.removeIf(each -> each.leftBytes <= 0 && ended.add(each));
    }
    startWaiting();
    for (Transfer each : ended) {
      completed++;
      progressMs = scheduler.nowMs();
      each.done.run();
    }
  }

  long completed() {
    return completed;
  }

  /** Returns the age of the oldest flush in progress, or 0 if there is none. */
  long longestRunningMs() {
    return running.isEmpty() ? 0 : scheduler.nowMs() - running.getFirst().beganMs;
  }

  /** Returns the longest time since {@link #limit} in which flushes ran and none ended. */
  long longestGapMs() {
    return longestGapMs;
  }
}
