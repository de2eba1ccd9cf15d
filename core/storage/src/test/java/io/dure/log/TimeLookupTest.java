package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.HostileBatches;
import io.dure.log.format.LogFixture;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests record lookup by timestamp. */
class TimeLookupTest {
  private static final String TIME_INDEX = "orders-0/00000000000000000000.timeindex";
  private static final int TIME_ENTRY_BYTES = 12;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, "orders-0", LogSettings.DEFAULT);

  private void append(ByteBuffer batch) {
    log.appendAsLeader(batch, 1, 0);
  }

  private static ByteBuffer batch(long... timestampsMs) {
    var builder = new BatchBuilder();
    for (long timestampMs : timestampsMs) {
      builder.add(new byte[] {1}, Optional.of(new byte[] {2}), timestampMs);
    }
    return builder.build();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.dure.log.format.HostileBatches#all")
  void timestampLookupUsesHeaderOfUnreadableBatch(String description, ByteBuffer hostile) {
    append(LogFixture.batch(2, 10, 1_000));
    int records = BatchFormat.count(hostile, 0);
    append(hostile);
    append(LogFixture.batch(1, 10, 3_000));

    assertThat(log.lookup(log.endOffset()).firstAtOrAfter(1_500).orElseThrow().timestampMs())
        .as(description)
        .isEqualTo(HostileBatches.NEWEST_MS);
    assertThat(log.lookup(log.endOffset()).firstAtOrAfter(1_500).orElseThrow().offset())
        .isBetween(2L, 2L + records - 1);
    assertThat(log.lookup(2 + records).largest().orElseThrow().timestampMs())
        .isEqualTo(HostileBatches.NEWEST_MS);
    assertThat(log.lookup(log.endOffset()).firstAtOrAfter(2_500))
        .contains(new TimedOffset(2 + records, 3_000));
  }

  @Test
  void lookupFindsRecordAfterOneThatIsTooLargeToHold() {
    append(
        MemoryRecords.withRecords(
                Compression.zstd().build(),
                new SimpleRecord(1_000, new byte[70 << 20]),
                new SimpleRecord(2_000, new byte[1]),
                new SimpleRecord(3_000, new byte[1]))
            .buffer());

    assertThat(log.lookup(3).firstAtOrAfter(1_500)).contains(new TimedOffset(1, 2_000));
    assertThat(log.lookup(3).largest()).contains(new TimedOffset(2, 3_000));
  }

  /** The changed timestamps still ascend, so only the batches can reveal that they are wrong. */
  @Test
  void timeIndexWithLoweredTimestampsSkipsNoRecord() {
    for (int offset = 0; offset < 40; offset++) {
      append(LogFixture.batch(1, 1_000, 1_000L * (offset + 1)));
    }
    LogFixture.flush(log);
    log.close();
    DiskFile index = disk.open(TIME_INDEX);
    for (int entry = 0; entry < 4; entry++) {
      index.write((long) entry * TIME_ENTRY_BYTES, ByteBuffer.allocate(8).putLong(0, entry + 1));
    }
    index.close();

    PartitionLog reopened = PartitionLog.open(disk, "orders-0", LogSettings.DEFAULT);

    assertThat(reopened.lookup(40).firstAtOrAfter(1_500)).contains(new TimedOffset(1, 2_000));
  }

  @Test
  void firstUnreadableBatchIsReportedOnce() {
    append(HostileBatches.notGzip());
    append(HostileBatches.notGzip());
    assertThat(log.takeUnreadable()).isEmpty();

    log.lookup(2).firstAtOrAfter(0);
    assertThat(log.takeUnreadable())
        .hasValueSatisfying(batch -> assertThat(batch.offset()).isZero());
    log.lookup(2).largest();
    assertThat(log.takeUnreadable()).isEmpty();
  }

  @Test
  void inflatedHeaderTimestampResolvesToLastOffsetOfBatch() {
    ByteBuffer batch = batch(1_000, 1_001);
    BatchFormat.stampCreateTime(batch, 0, 5_000);
    append(batch);
    append(batch(2_000));

    assertThat(log.lookup(3).firstAtOrAfter(1_500)).contains(new TimedOffset(1, 5_000));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void maxTimestampIgnoresDeletedRecords(boolean together) {
    if (together) {
      append(batch(5_000, 1_000, 2_000));
    } else {
      append(batch(5_000));
      append(batch(1_000));
      append(batch(2_000));
    }
    assertThat(log.lookup(3).largest()).contains(new TimedOffset(0, 5_000));

    log.moveStart(1);
    assertThat(log.lookup(3).largest()).contains(new TimedOffset(2, 2_000));
    assertThat(log.lookup(3).firstAtOrAfter(1_500)).contains(new TimedOffset(2, 2_000));
    assertThat(log.lookup(3).firstAtOrAfter(3_000)).isEmpty();

    log.moveStart(3);
    assertThat(log.lookup(3).largest()).isEmpty();
  }

  @Test
  void maxTimestampReturnsFirstMatchingRecord() {
    append(batch(7_000, 1_000));
    append(batch(2_000, 5_000, 5_000));
    append(batch(5_000));
    log.moveStart(1);

    assertThat(log.lookup(6).largest()).contains(new TimedOffset(3, 5_000));
  }
}
