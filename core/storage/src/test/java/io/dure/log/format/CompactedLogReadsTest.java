package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.Compaction;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests reads of a log in which compaction has emptied entire segments. */
class CompactedLogReadsTest {
  private static final int ENOUGH_BYTES = 1 << 20;

  private final PartitionLog log =
      PartitionLog.open(
          new SimDisk(new SimRng(1)),
          "compacted-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentBytes, 300)
              .with(
                  LogSettings::compactionSettings,
                  new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
              .get());

  /** Writes one record per segment, all with the same key, and compacts away the first three. */
  @BeforeEach
  void compact() {
    for (int i = 0; i < 5; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, 1_000L * i), 1, 0);
    }
    LogFixture.flush(log);
    Compaction running = log.beginCompaction(5, 10_000).orElseThrow();
    while (!running.isDone()) {
      if (running.isReady()) {
        log.swap(running);
      } else {
        running.work();
      }
    }
    log.compacted(running);
  }

  @Test
  void readSkipsEmptySegments() {
    for (int offset = 0; offset <= 3; offset++) {
      LogSlice slice = log.readRecords(offset, ENOUGH_BYTES, 5);

      assertThat(slice.isEmptyBatch()).isFalse();
      assertThat(slice.from()).isEqualTo(3);
      assertThat(slice.end()).isEqualTo(4);
    }
  }

  @Test
  void readReturnsLastEmptyBatchWhenNoRecordFollows() {
    LogSlice slice = log.readRecords(0, ENOUGH_BYTES, 3);

    assertThat(slice.isEmptyBatch()).isTrue();
    assertThat(slice.from()).isEqualTo(2);
    assertThat(slice.end()).isEqualTo(3);
  }

  @Test
  void readAtLogEndIsEmpty() {
    assertThat(log.readRecords(5, ENOUGH_BYTES, 5).sizeBytes()).isZero();
  }
}
