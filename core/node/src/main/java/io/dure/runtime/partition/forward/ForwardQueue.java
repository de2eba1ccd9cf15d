package io.dure.runtime.partition.forward;

import io.dure.base.PartitionId;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The batches of one partition that its former leader has yet to pass on, in arrival order. The
 * first ones may be in a request. Accessed only from the partition's event loop.
 */
final class ForwardQueue {
  /** A request ends with the batch that reaches this size. */
  private static final int REQUEST_BYTES = 1 << 20;

  /**
   * @param followers the tasks that wait for this write and all earlier ones
   */
  private record Entry(UnsequencedWrite write, List<Runnable> followers) {}

  private final PartitionId partition;
  private final ArrayDeque<Entry> entries = new ArrayDeque<>(0);

  /** Whether the first entries are in a request, or are being passed to their receivers. */
  private boolean isInUse;

  private int ledEpoch;

  // Monotonic times.
  private long untilMs;
  private long progressMs;
  private long retryAtMs = Long.MIN_VALUE;

  ForwardQueue(PartitionId partition) {
    this.partition = partition;
  }

  PartitionId partition() {
    return partition;
  }

  boolean isEmpty() {
    return entries.isEmpty();
  }

  /** Returns the last epoch in which this node led the partition. */
  int ledEpoch() {
    return ledEpoch;
  }

  void onHandover(int epoch) {
    ledEpoch = epoch;
  }

  void extendTo(long endMs) {
    untilMs = endMs;
  }

  boolean isExpired(long nowMs) {
    return nowMs >= untilMs && entries.isEmpty() && !isInUse;
  }

  /** Returns whether there are batches, and the next step for them is due. */
  boolean isReady(long nowMs) {
    return !entries.isEmpty() && !isInUse && nowMs >= retryAtMs;
  }

  /** Returns the time since which the first batch has waited for a leader to accept it. */
  long progressMs() {
    return progressMs;
  }

  void onProgress(long nowMs) {
    progressMs = nowMs;
  }

  void add(UnsequencedWrite write, long nowMs) {
    if (entries.isEmpty()) {
      onProgress(nowMs);
    }
    entries.add(new Entry(write, new ArrayList<>(0)));
  }

  /** Runs {@code then} when the writes that are now in the queue have left it. */
  void afterCurrentWrites(Runnable then) {
    if (entries.isEmpty()) {
      then.run();
    } else {
      entries.getLast().followers().add(then);
    }
  }

  /** Returns the writes for the next request. They stay in the queue until it completes. */
  List<UnsequencedWrite> beginRequest() {
    isInUse = true;
    List<UnsequencedWrite> writes = new ArrayList<>();
    long bytes = 0;
    for (var next = entries.iterator(); next.hasNext() && bytes < REQUEST_BYTES; ) {
      writes.add(next.next().write());
      bytes += writes.getLast().sizeBytes();
    }
    return writes;
  }

  /** Ends a request of which nothing was appended. */
  void retryAt(long atMs) {
    isInUse = false;
    retryAtMs = atMs;
  }

  /** Ends a request with the outcome of each of its writes. */
  void completeRequest(List<AppendOutcome> outcomes, long nowMs) {
    outcomes.forEach(outcome -> removeFirst(write -> write.complete(outcome)));
    isInUse = false;
    onProgress(nowMs);
  }

  /** Passes all writes to {@code receiver}, including those that are added meanwhile. */
  void releaseAll(Consumer<UnsequencedWrite> receiver) {
    isInUse = true;
    while (!entries.isEmpty()) {
      removeFirst(receiver);
    }
    isInUse = false;
  }

  private void removeFirst(Consumer<UnsequencedWrite> receiver) {
    Entry first = entries.remove();
    receiver.accept(first.write());
    first.followers().forEach(Runnable::run);
  }
}
