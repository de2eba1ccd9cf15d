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
  TRANSACTIONS,
  /**
   * The same, during one transaction that is aborted at the end of the log. Each read must search
   * for its outcome, so only the costs of turns are compared.
   */
  LONG_TRANSACTION;

  /** The age of the first record. The others are spread evenly from then until now. */
  static final long AGE_MS = 3_600_000;

  private static final int VALUE_BYTES = 400;
  private static final long PRODUCER_ID = 1L << 40;

  /** Appends records until the log has this size. */
  void fill(PartitionLog log, Size size, int epoch, long wallMs) {
    long keys = size.bytes() / VALUE_BYTES / 3;
    if (this == LONG_TRANSACTION) {
      var first = new BatchBuilder();
      for (int i = 0; i < 6; i++) {
        Client.add(first, "long", Optional.of(""), wallMs - AGE_MS);
      }
      log.appendAsLeader(first.buildTransactional(PRODUCER_ID + 1, (short) 0, 0), epoch, wallMs);
    }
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
      if (this == TRANSACTIONS || this == LONG_TRANSACTION) {
        log.appendAsLeader(batch.buildTransactional(PRODUCER_ID, (short) 0, i), epoch, wallMs);
        end(log, PRODUCER_ID, i % 3 == 0, epoch, timeMs);
      } else {
        log.appendAsLeader(batch.build(), epoch, wallMs);
      }
    }
    if (this == LONG_TRANSACTION) {
      end(log, PRODUCER_ID + 1, false, epoch, wallMs);
    }
  }

  /** Returns the offset of a committed record in any content that follows a first record. */
  static long committedOffsetNear(long offset) {
    return offset / 6 * 6 + 1;
  }

  private static void end(
      PartitionLog log, long producerId, boolean commit, int epoch, long timeMs) {
    var marker = new TxnMarker(producerId, (short) 0, 0, commit, (short) 0);
    log.appendAsLeader(ControlBatch.of(marker, timeMs), epoch, timeMs);
    log.producers().committedTo(log.endOffset());
  }
}
