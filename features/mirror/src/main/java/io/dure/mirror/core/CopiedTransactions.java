package io.dure.mirror.core;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.model.CopySeal.OpenTransaction;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** The transactions that are open at the end of a copy. */
final class CopiedTransactions {
  /** The coordinator epoch of an abort marker. No other marker is compared with it. */
  private static final int COORDINATOR_EPOCH = 0;

  private static final int MAX_MARKERS = 1_000;

  private final Map<Long, OpenTransaction> byProducer = new HashMap<>();

  CopiedTransactions(List<OpenTransaction> open) {
    open.forEach(it -> byProducer.put(it.producerId(), it));
  }

  /** Tracks an appended batch as {@code ProducerTable} does. */
  void onBatch(ByteBuffer batches, int at) {
    long producer = BatchFormat.producerId(batches, at);
    if (BatchFormat.isControl(batches, at)) {
      ControlBatch.marker(batches, at).ifPresent(_ -> byProducer.remove(producer));
    } else if (producer != BatchFormat.NO_PRODUCER && BatchFormat.isTransactional(batches, at)) {
      byProducer.putIfAbsent(
          producer,
          new OpenTransaction(
              producer,
              BatchFormat.producerEpoch(batches, at),
              BatchFormat.baseOffset(batches, at)));
    }
  }

  /** Returns whether the batch is an open transaction's marker that compaction has emptied. */
  boolean isLostMarker(ByteBuffer batches, int at) {
    return BatchFormat.isControl(batches, at)
        && BatchFormat.count(batches, at) == 0
        && byProducer.containsKey(BatchFormat.producerId(batches, at));
  }

  /** Returns the offset at which the oldest transaction begins. */
  OptionalLong firstOffset() {
    return byProducer.values().stream().mapToLong(OpenTransaction::firstOffset).min();
  }

  int count() {
    return byProducer.size();
  }

  List<OpenTransaction> oldest(int limit) {
    return byProducer.values().stream()
        .sorted(Comparator.comparingLong(OpenTransaction::firstOffset))
        .limit(limit)
        .toList();
  }

  /** Adds abort markers for some or all of the transactions to {@code run}. */
  void abort(BatchRun run, long wallMs) {
    for (OpenTransaction open : oldest(MAX_MARKERS)) {
      var marker =
          new TxnMarker(
              open.producerId(), open.producerEpoch(), COORDINATOR_EPOCH, false, (short) 0);
      ByteBuffer batch = ControlBatch.of(marker, wallMs);
      BatchFormat.stamp(batch, batch.position(), run.end(), -1);
      run.add(batch, batch.position());
      byProducer.remove(open.producerId());
    }
  }
}
