package io.dure.sim.cost;

import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.TxnMarker;
import io.dure.sim.broker.Client;
import java.util.Optional;

/** The records of a log. Each batch has one record, and each key occurs about twice. */
enum Content {
  PLAIN,
  WITHOUT_TIMESTAMPS,
  /** Transactions of one record, two in three of which are aborted. */
  TRANSACTIONS;

  /** The age of the first record. The others are spread evenly from then until now. */
  static final long AGE_MS = 3_600_000;

  private static final int VALUE_BYTES = 400;
  private static final long PRODUCER_ID = 1L << 40;

  /** Appends records until the log has this size. */
  void fill(PartitionLog log, Size size, int epoch, long wallMs) {
    long keys = size.bytes() / VALUE_BYTES / 3;
    for (int i = 0; log.sizeBytes() < size.bytes() - size.segmentBytes() / 4; i++) {
      long timeMs =
          this == WITHOUT_TIMESTAMPS
              ? -1
              : wallMs - AGE_MS + AGE_MS * log.sizeBytes() / size.bytes();
      BatchBuilder batch =
          Client.add(
              new BatchBuilder(),
              "key" + (i * 7919L) % keys,
              Optional.of("v".repeat(VALUE_BYTES)),
              timeMs);
      if (this == TRANSACTIONS) {
        log.appendAsLeader(batch.buildTransactional(PRODUCER_ID, (short) 0, i), epoch, wallMs);
        var marker = new TxnMarker(PRODUCER_ID, (short) 0, 0, i % 3 == 0, (short) 0);
        log.appendAsLeader(ControlBatch.of(marker, timeMs), epoch, wallMs);
        log.producers().committedTo(log.endOffset());
      } else {
        log.appendAsLeader(batch.build(), epoch, wallMs);
      }
    }
  }
}
