package io.dure.share.api;

import io.dure.base.Identity;
import io.dure.base.PartitionId;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;

/**
 * The partitions of a share session that had no records, and will signal when that may have
 * changed. Further fetches omit them, so an idle worker costs little however many partitions it
 * has. Confined to the event loop of the session's connection.
 *
 * <p>All partitions are visited every 45 s, after a pause between fetches, and by a fetch that
 * waits for less than 200 ms.
 */
final class QuietPartitions {
  /** A leader forgets a member that has not visited a partition for a minute. */
  static final long REVISIT_MS = 45_000;

  /**
   * After a longer pause, the member may have left its group, whose offsets may have been reset.
   */
  static final long MAX_PAUSE_MS = 2_000;

  /** A shorter fetch could end before the signal for a record that is already available. */
  private static final long MIN_WAIT_MS = 200;

  private final BitSet quiet = new BitSet(0);
  private List<PartitionId> partitions = List.of();
  private Optional<IntConsumer> fetch = Optional.empty();
  private long visitedMs;
  private long lastEndMs;

  /**
   * Passes the signals to a new fetch. They have indexes in {@code current}.
   *
   * @param deadlineMs the latest time at which the fetch ends
   */
  void onFetchStarted(List<PartitionId> current, long nowMs, long deadlineMs, IntConsumer signals) {
    if (!Identity.same(current, partitions)
        || deadlineMs - nowMs < MIN_WAIT_MS
        || nowMs - lastEndMs > MAX_PAUSE_MS
        || deadlineMs - visitedMs > REVISIT_MS) {
      quiet.clear();
      partitions = current;
      visitedMs = nowMs;
    }
    fetch = Optional.of(signals);
  }

  void onFetchEnded(IntConsumer signals, long nowMs) {
    fetch = fetch.filter(it -> !Identity.same(it, signals));
    lastEndMs = nowMs;
  }

  boolean contains(int index) {
    return quiet.get(index);
  }

  /**
   * Assumes that a visit will find no records, so that its signal cannot come too early. Returns
   * that signal.
   */
  Runnable add(List<PartitionId> visited, int index) {
    if (Identity.same(visited, partitions)) {
      quiet.set(index);
    }
    return () -> onSignal(visited, index);
  }

  void remove(int index) {
    quiet.clear(index);
  }

  private void onSignal(List<PartitionId> visited, int index) {
    if (Identity.same(visited, partitions)) {
      quiet.clear(index);
      fetch.ifPresent(it -> it.accept(index));
    }
  }
}
