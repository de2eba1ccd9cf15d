package io.dure.log;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.EmptyBatch;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerReplay;
import io.dure.log.producer.ProducerState;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.BatchCursor;
import io.dure.log.segment.Segment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Builds the batches that replace the damaged ranges of a segment whose records are given up. They
 * are empty, except for the transaction markers that were in these ranges: a replica that copied
 * the log without them would leave a transaction open, or end it with the outcome of the next one.
 *
 * <p>The index of aborted transactions has the lost abort markers. A lost commit marker shows as a
 * transaction that the intact batches leave open, although the log knows it neither as open nor as
 * aborted. Its marker may also be in a later segment, in which case a second one does no harm.
 *
 * <p>Created on the log's event loop. {@link #run} blocks and may run on any thread.
 */
public final class LostRanges implements Runnable {
  private final Segment segment;
  private final int sizeBytes;
  private final EpochHistory history;
  private final ProducerReplay replay;
  private final List<Damage> lost;
  private final Map<Damage, ByteBuffer> found = new HashMap<>();

  /** The aborted transactions that overlap the segment, by the offset of their marker. */
  private final NavigableMap<Long, AbortedTxn> aborted = new TreeMap<>();

  /** By producer, the first offset of its first transaction that is not committed later on. */
  private final Map<Long, Long> uncommittedAfter = new HashMap<>();

  /** By producer, the first offset of the transaction that is open where the walk has arrived. */
  private final Map<Long, Long> open = new TreeMap<>();

  private final Map<Long, Short> producerEpochs = new HashMap<>();
  private final NavigableMap<Long, TxnMarker> markers = new TreeMap<>();
  private long lastTimestampMs;

  /**
   * @param lost ordered by position
   */
  LostRanges(LogState log, List<Damage> lost, List<SegmentRewrite.Patch> found) {
    int index = log.indexOfBase(lost.getFirst().segment());
    long end = log.endOf(index);
    this.segment = log.segments.get(index);
    this.sizeBytes = segment.sizeBytes();
    this.history = log.history();
    this.replay =
        ProducerReplay.detached(log.files, log.segments.subList(0, index + 1)).skippingDamage(true);
    this.lost = List.copyOf(lost);
    found.forEach(patch -> this.found.put(patch.damage(), patch.batches()));
    log.abortedIn(segment.base(), end, Integer.MAX_VALUE)
        .forEach(txn -> aborted.put(txn.lastOffset(), txn));
    aborted
        .tailMap(end)
        .values()
        .forEach(txn -> uncommittedAfter.merge(txn.producerId(), txn.firstOffset(), Math::min));
    for (ProducerState producer : log.producers().states()) {
      if (producer.txnFirstOffset() >= 0) {
        uncommittedAfter.merge(producer.producerId(), producer.txnFirstOffset(), Math::min);
      }
    }
  }

  /**
   * Finds the lost markers.
   *
   * @throws io.dure.base.DiskException if the segment has further damage
   */
  @Override
  public void run() {
    for (ProducerState producer : replay.until(segment.base()).states()) {
      producerEpochs.put(producer.producerId(), producer.epoch());
      if (producer.txnFirstOffset() >= 0) {
        open.put(producer.producerId(), producer.txnFirstOffset());
      }
    }
    List<Damage> all = new ArrayList<>(lost);
    all.addAll(found.keySet());
    all.sort(Comparator.comparingInt(Damage::position));
    try (DiskFile file = segment.openSeparately()) {
      int position = 0;
      long offset = segment.base();
      for (Damage damage : all) {
        walk(new BatchCursor(file, position, damage.position(), offset));
        pass(damage);
        position = damage.endPosition();
        offset = damage.end();
      }
      walk(new BatchCursor(file, position, sizeBytes, offset));
    }
    for (long producer : List.copyOf(open.keySet())) {
      commitBefore(producer, uncommittedAfter.getOrDefault(producer, Long.MAX_VALUE));
    }
  }

  private void walk(BatchCursor cursor) {
    while (cursor.next()) {
      apply(cursor.header(), cursor.headerAt());
    }
  }

  private void pass(Damage damage) {
    ByteBuffer batches = found.get(damage);
    if (batches != null) {
      for (int at = batches.position(); at < batches.limit(); ) {
        apply(batches, at);
        at += (int) BatchFormat.sizeBytes(batches, at);
      }
      return;
    }
    for (AbortedTxn txn : aborted.subMap(damage.from(), damage.end()).values()) {
      markers.put(txn.lastOffset(), marker(txn.producerId(), false));
      commitBefore(txn.producerId(), txn.firstOffset());
    }
  }

  private void apply(ByteBuffer bytes, int at) {
    lastTimestampMs = Math.max(lastTimestampMs, BatchFormat.maxTimestamp(bytes, at));
    if (!BatchFormat.isTransactional(bytes, at)) {
      return;
    }
    long producer = BatchFormat.producerId(bytes, at);
    long offset = BatchFormat.baseOffset(bytes, at);
    AbortedTxn txn = aborted.get(offset);
    if (!BatchFormat.isControl(bytes, at)) {
      open.putIfAbsent(producer, offset);
    } else if (txn != null) {
      commitBefore(producer, txn.firstOffset());
    } else {
      open.remove(producer);
    }
    producerEpochs.put(producer, BatchFormat.producerEpoch(bytes, at));
  }

  /**
   * Ends the producer's open transaction. If it began before {@code next}, the first offset of one
   * that was not committed, its marker takes the last free lost offset between the two.
   */
  private void commitBefore(long producer, long next) {
    Long first = open.remove(producer);
    if (first == null) {
      return;
    }
    for (Damage damage : lost.reversed()) {
      long offset = Math.min(damage.end(), next) - 1;
      while (markers.containsKey(offset) || aborted.containsKey(offset)) {
        offset--;
      }
      if (offset > first && offset >= damage.from()) {
        markers.put(offset, marker(producer, true));
        return;
      }
    }
  }

  private TxnMarker marker(long producer, boolean commit) {
    return new TxnMarker(
        producer, producerEpochs.getOrDefault(producer, (short) 0), 0, commit, (short) 0);
  }

  /** Returns the batches for the offsets from {@code from} to {@code end} (exclusive). */
  public ByteBuffer batches(long from, long end) {
    List<ByteBuffer> batches = new ArrayList<>();
    for (long offset = from; offset < end; ) {
      int epoch = history.epochAt(offset);
      TxnMarker marker = markers.get(offset);
      ByteBuffer batch;
      if (marker != null) {
        batch = ControlBatch.of(marker, lastTimestampMs);
        BatchFormat.stamp(batch, 0, offset, epoch);
      } else {
        Long nextMarker = markers.higherKey(offset);
        long to =
            Math.min(end, Math.min(history.endOf(epoch).end(), offset + EmptyBatch.MAX_OFFSETS));
        batch = EmptyBatch.of(offset, nextMarker == null ? to : Math.min(to, nextMarker), epoch);
      }
      batches.add(batch);
      offset = BatchFormat.endOffset(batch, 0);
    }
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(all::put);
    return all.flip();
  }
}
