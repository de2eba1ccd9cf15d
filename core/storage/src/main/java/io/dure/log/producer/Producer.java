package io.dure.log.producer;

import java.util.List;
import java.util.OptionalLong;

/**
 * The state of a producer in a log. Its batches are ordered oldest first and all belong to {@code
 * epoch}.
 */
final class Producer {
  static final int KEPT_BATCHES = 5;
  static final long NO_OFFSET = -1;
  static final int NO_COORDINATOR = -1;

  /**
   * The upper bound of {@link #contiguousSequences}: half of the sequence number space. Sequence
   * numbers wrap around, so a batch in the other half is considered to be ahead of the last batch.
   */
  static final int MAX_CONTIGUOUS_SEQUENCES = 1 << 30;

  short epoch;
  int coordinatorEpoch = NO_COORDINATOR;
  long txnFirstOffset = NO_OFFSET;

  /** The timestamp of the last batch or marker. It is reported, but decides nothing. */
  long lastTimestampMs;

  /** The {@link ProducerTracker} time at which the last batch or marker was applied. */
  long usedMs;

  /** The wall clock time of that write according to a snapshot, until {@link #usedMs} is set. */
  OptionalLong loadedWallMs = OptionalLong.empty();

  /** The offset of the last marker since the log was opened; not part of snapshots. */
  long lastMarkerOffset = NO_OFFSET;

  /**
   * The number of consecutive sequence numbers in this epoch, ending with the latest, whose batches
   * were applied to this table. Earlier sequence numbers are unknown, because a new producer may
   * start with any sequence number.
   */
  int contiguousSequences;

  final List<Batch> batches = new KeptBatches();

  Producer(short epoch) {
    this.epoch = epoch;
  }

  void useAt(long trackerMs) {
    usedMs = trackerMs;
    loadedWallMs = OptionalLong.empty();
  }

  ProducerState state(long id) {
    int sequence = batches.isEmpty() ? -1 : batches.getLast().lastSequence();
    return new ProducerState(
        id, epoch, sequence, lastTimestampMs, coordinatorEpoch, txnFirstOffset);
  }

  /** Switches to the given epoch. Sequence numbers restart in each epoch. */
  void updateEpoch(short newer) {
    if (epoch != newer) {
      epoch = newer;
      batches.clear();
      contiguousSequences = 0;
    }
  }

  void add(Batch batch) {
    boolean follows =
        !batches.isEmpty()
            && distance(batches.getLast().lastSequence(), batch.firstSequence()) == 1;
    long before = follows ? contiguousSequences : 0;
    contiguousSequences = (int) Math.min(before + batch.records(), MAX_CONTIGUOUS_SEQUENCES);
    if (batches.size() == KEPT_BATCHES) {
      batches.removeFirst();
    }
    batches.addLast(batch);
  }

  /**
   * Returns whether the log has received all sequence numbers from {@code first} to {@code last}
   * (inclusive) in this epoch, before the retained batches.
   */
  boolean hasOlderBatch(int first, int last) {
    if (batches.isEmpty()) {
      return false;
    }
    long kept = batches.stream().mapToLong(Batch::records).sum();
    long behind = distance(last, batches.getLast().lastSequence());
    return behind >= kept && behind + distance(first, last) < contiguousSequences;
  }

  /** Returns the distance from one sequence number to another, accounting for wraparound. */
  private static int distance(int from, int to) {
    return (to - from) & Integer.MAX_VALUE;
  }

  void setLastBatchTimestamp(long timestampMs) {
    if (!batches.isEmpty()) {
      Batch last = batches.removeLast();
      batches.addLast(
          new Batch(last.lastSequence(), last.lastOffset(), last.offsetDelta(), timestampMs));
    }
  }

  boolean remembersBefore(long offset) {
    return batches.isEmpty()
        ? lastMarkerOffset != NO_OFFSET && lastMarkerOffset < offset
        : batches.getFirst().baseOffset() < offset;
  }

  boolean inTransaction() {
    return txnFirstOffset != NO_OFFSET;
  }

  /** The metadata of a batch. Sequence numbers wrap around from 2^31-1 to 0. */
  record Batch(int lastSequence, long lastOffset, int offsetDelta, long timestampMs) {
    long records() {
      return offsetDelta + 1L;
    }

    long baseOffset() {
      return lastOffset - offsetDelta;
    }

    int firstSequence() {
      return lastSequence >= offsetDelta
          ? lastSequence - offsetDelta
          : Integer.MAX_VALUE - (offsetDelta - lastSequence) + 1;
    }
  }

  static int nextSequence(int sequence) {
    return sequence == Integer.MAX_VALUE ? 0 : sequence + 1;
  }

  static int lastSequence(int first, int delta) {
    return first > Integer.MAX_VALUE - delta
        ? delta - (Integer.MAX_VALUE - first) - 1
        : first + delta;
  }
}
