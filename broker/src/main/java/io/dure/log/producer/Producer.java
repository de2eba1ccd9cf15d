package io.dure.log.producer;

import java.util.ArrayDeque;

/**
 * The state of one producer in one log. Its batches are ordered by age, oldest first, and all of
 * {@code epoch}.
 */
final class Producer {
  static final int KEPT_BATCHES = 5;
  static final long NO_OFFSET = -1;
  static final int NO_COORDINATOR = -1;

  /**
   * The limit of {@link #contiguousSequences}: half of all sequence numbers. Sequence numbers wrap
   * around, so a batch in the other half counts as ahead of the last one.
   */
  static final int MAX_CONTIGUOUS_SEQUENCES = 1 << 30;

  short epoch;
  int coordinatorEpoch = NO_COORDINATOR;
  long txnFirstOffset = NO_OFFSET;
  long lastTimestampMs;

  /** When the last batch or marker was applied, by {@link ProducerTracker}; not in snapshots. */
  long usedMs;

  /** The offset of the last marker since the log was opened; not part of snapshots. */
  long lastMarkerOffset = NO_OFFSET;

  /**
   * The number of consecutive sequence numbers of this epoch, ending with the last one, whose
   * batches were applied to this table. It says nothing about earlier ones: an unknown producer may
   * begin with any sequence number.
   */
  int contiguousSequences;

  final ArrayDeque<Batch> batches = new ArrayDeque<>(KEPT_BATCHES);

  Producer(short epoch) {
    this.epoch = epoch;
  }

  /** Sequence numbers start anew with an epoch. */
  void enter(short newer) {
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
   * Whether the log has received all sequence numbers from {@code first} to {@code last}
   * (inclusive) of this epoch, before the batches that are kept.
   */
  boolean hasOlderBatch(int first, int last) {
    if (batches.isEmpty()) {
      return false;
    }
    long kept = batches.stream().mapToLong(Batch::records).sum();
    long behind = distance(last, batches.getLast().lastSequence());
    return behind >= kept && behind + distance(first, last) < contiguousSequences;
  }

  /** The number of steps from one sequence number to another, with wrap-around. */
  private static int distance(int from, int to) {
    return (to - from) & Integer.MAX_VALUE;
  }

  void lastBatchAt(long timestampMs) {
    if (!batches.isEmpty()) {
      Batch last = batches.removeLast();
      batches.addLast(
          new Batch(last.lastSequence(), last.lastOffset(), last.offsetDelta(), timestampMs));
    }
  }

  boolean inTransaction() {
    return txnFirstOffset != NO_OFFSET;
  }

  /** One batch; sequence numbers wrap around from 2^31-1 to 0. */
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
}
