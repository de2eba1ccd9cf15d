package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests compaction of a log with batches whose records cannot be decompressed. */
class UnreadableCompactionTest {
  private final PartitionLog log =
      PartitionLog.open(
          new SimDisk(new SimRng(1)),
          "orders-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentBytes, 300_000)
              .with(
                  LogSettings::compactionSettings,
                  new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
              .get());

  private Compaction compact() {
    log.appendAsLeader(LogFixture.batch(2, 200_000, 3_000), 1, 0);
    log.appendAsLeader(LogFixture.batch(2, 200_000, 4_000), 1, 0);
    LogFixture.flush(log);
    log.producers().committedTo(log.endOffset());
    Compaction compaction =
        log.beginCompaction(log.endOffset(), 0, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
    return compaction;
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#malformed")
  void unreadableBatchIsRetainedUnchanged(String description, ByteBuffer hostile) {
    log.appendAsLeader(LogFixture.batch(2, 10, 1_000), 1, 0);
    ByteBuffer stored = log.appendAsLeader(hostile, 1, 0).records().bytes().duplicate();

    Compaction compaction = compact();

    assertThat(compaction.failure()).as(description).isEmpty();
    assertThat(compaction.isComplete()).isTrue();
    assertThat(compaction.unreadable())
        .hasValueSatisfying(b -> assertThat(b.offset()).isEqualTo(2));
    assertThat(log.readSpan(2, 1, log.endOffset()).bytes()).isEqualTo(stored);
    assertThat(log.readSpan(0, 1, log.endOffset()).bytes().remaining())
        .isEqualTo(BatchFormat.HEADER_BYTES);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void unreadableBatchOfAbortedTransactionIsRemoved(String description, ByteBuffer hostile) {
    int records = BatchFormat.count(hostile, 0);
    LogFixture.transactional(hostile, 7, 0, 0);
    log.appendAsLeader(hostile, 1, 0);
    log.appendAsLeader(
        ControlBatch.of(new TxnMarker(7, (short) 0, 1, false, (short) 1), 2_000), 1, 0);

    compact();

    ByteBuffer left = log.readSpan(0, 1, log.endOffset()).bytes();
    assertThat(BatchFormat.count(left, 0)).as(description).isZero();
    assertThat(BatchFormat.endOffset(left, 0)).isGreaterThanOrEqualTo(records);
  }
}
