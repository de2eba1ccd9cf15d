package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.CheckFailed;
import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.log.AppendInfo;
import io.dure.log.FlushTicket;
import io.dure.log.PartitionLog;
import io.dure.log.producer.ProducedBatches;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.segment.LogSlice;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests appends, reads, truncation and recovery of a single log. */
class PartitionLogTest {
  private static final String DIRECTORY = "orders-0";
  private static final String FIRST = DIRECTORY + "/00000000000000000000.log";

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private PartitionLog log = open(LogSettings.DEFAULT);

  @Test
  void leaderStampsOffsetsAndEpochsThatKafkaReads() {
    log.appendAsLeader(LogFixture.batch(3, 10, 1_000), 4, 0);
    AppendInfo info = log.appendAsLeader(LogFixture.batch(2, 10, 2_000), 5, 0);

    assertThat(info.baseOffset()).isEqualTo(3);
    assertThat(info.endOffset()).isEqualTo(5);
    assertThat(log.history().entries())
        .containsExactly(new EpochHistory.Entry(4, 0), new EpochHistory.Entry(5, 3));
    RecordBatch batch =
        MemoryRecords.readableRecords(info.records().bytes().duplicate())
            .batches()
            .iterator()
            .next();
    batch.ensureValid();
    assertThat(batch.baseOffset()).isEqualTo(3);
    assertThat(batch.partitionLeaderEpoch()).isEqualTo(5);
    assertThat(batch.countOrNull()).isEqualTo(2);
  }

  @Test
  void followerStoresIdenticalBytes() {
    var follower = PartitionLog.open(disk, "orders-1", LogSettings.DEFAULT);
    for (int i = 0; i < 20; i++) {
      log.appendAsLeader(LogFixture.batch(1 + i % 3, 50, i), i / 7, 0);
    }

    while (follower.endOffset() < log.endOffset()) {
      follower.append(log.readSpan(follower.endOffset(), 700, log.endOffset()));
    }

    assertThat(follower.history()).isEqualTo(log.history());
    assertThat(LogFixture.bytes(follower.read(0, 1 << 20, follower.endOffset())))
        .isEqualTo(LogFixture.bytes(log.read(0, 1 << 20, log.endOffset())));
  }

  /** Earlier releases wrote such file names in locales that have their own digits. */
  @Test
  void filesNamedWithNonAsciiDigitsAreRenamedAndRead() {
    LogSettings settings =
        Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get();
    log = PartitionLog.open(disk, "old-0", settings);
    for (int i = 0; i < 20; i++) {
      log.appendAsLeader(LogFixture.batch(1, 300, i), 1, 0);
    }
    LogFixture.flush(log);
    log.close();
    for (String name : disk.list("old-0")) {
      if (Character.isDigit(name.charAt(0))) {
        long base = Long.parseLong(name.substring(0, 20));
        String arabic = String.format(Locale.forLanguageTag("ar-EG"), "%020d", base);
        disk.rename("old-0/" + name, "old-0/" + arabic + name.substring(20));
      }
    }
    assertThat(disk.list("old-0")).contains("٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠٠.log");

    log = PartitionLog.open(disk, "old-0", settings);

    assertThat(log.endOffset()).isEqualTo(20);
    assertThat(log.read(0, 1, 20).sizeBytes()).isPositive();
    assertThat(disk.list("old-0")).allMatch(name -> name.chars().allMatch(c -> c < 0x80));
  }

  @Test
  void crashBeforeADeletionIsDurableKeepsAllSegments() {
    LogSettings small =
        Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get();
    PartitionLog segmented = PartitionLog.open(disk, "small-0", small);
    for (int i = 0; i < 4; i++) {
      segmented.appendAsLeader(LogFixture.batch(1, 600, i), 1, 0);
    }
    LogFixture.flush(segmented);

    segmented.moveStart(2);
    disk.crashProcess();

    PartitionLog reopened = PartitionLog.open(disk, "small-0", small);
    assertThat(reopened.history().start()).isZero();
    assertThat(reopened.endOffset()).isEqualTo(4);
  }

  @Test
  void spanReadFromDiskEqualsSpanInMemory() {
    log = open(Modified.of(LogSettings.DEFAULT).with(LogSettings::tailBytes, 0).get());
    AppendInfo info = log.appendAsLeader(LogFixture.batch(3, 10, 1_000), 4, 0);

    BatchSpan span = log.readSpan(0, 1, 3);

    assertThat(LogFixture.bytes(span)).isEqualTo(LogFixture.bytes(info.records()));
    assertThat(span.epochs()).containsExactly(new EpochHistory.Entry(4, 0));
  }

  @Test
  void readReturnsWholeFirstBatchAndStopsAtRequestedEnd() {
    int size = LogFixture.batch(3, 100, 0).limit();
    for (int i = 0; i < 10; i++) {
      log.appendAsLeader(LogFixture.batch(3, 100, i), 1, 0);
    }

    assertThat(log.read(7, 1, 30).sizeBytes()).isEqualTo(size);
    assertThat(log.read(7, 1, 30).from()).isEqualTo(6);
    assertThat(log.read(6, 3 * size + 1, 30).end()).isEqualTo(15);
    assertThat(log.read(6, 1 << 20, 14).end()).isEqualTo(12);
    assertThat(log.read(12, 1 << 20, 14).sizeBytes()).isZero();
    assertThat(log.read(30, 1 << 20, 30).sizeBytes()).isZero();
  }

  @Test
  void timestampLookupWorksAcrossCompressedBatchesAndSegments() {
    log =
        open(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::segmentBytes, 4_000)
                .with(LogSettings::indexIntervalBytes, 500)
                .get());
    for (int i = 0; i < 100; i++) {
      ByteBuffer batch =
          MemoryRecords.withRecords(
                  i % 2 == 0 ? Compression.NONE : Compression.lz4().build(),
                  new SimpleRecord(1_000 + 10 * i, new byte[100]),
                  new SimpleRecord(1_005 + 10 * i, new byte[100]))
              .buffer();
      log.appendAsLeader(batch, 1, 0);
    }

    for (int i = 0; i < 100; i++) {
      assertThat(log.lookup(200).firstAtOrAfter(1_000 + 10 * i))
          .contains(new TimedOffset(2 * i, 1_000 + 10 * i));
      assertThat(log.lookup(200).firstAtOrAfter(1_001 + 10 * i))
          .contains(new TimedOffset(2 * i + 1, 1_005 + 10 * i));
    }
    assertThat(log.lookup(200).firstAtOrAfter(0)).contains(new TimedOffset(0, 1_000));
    assertThat(log.lookup(200).firstAtOrAfter(1_996)).isEmpty();
    assertThat(log.lookup(100).firstAtOrAfter(1_500)).isEmpty();
    assertThat(log.lookup(200).largest()).contains(new TimedOffset(199, 1_995));
    assertThat(log.lookup(100).largest()).contains(new TimedOffset(99, 1_495));
    assertThat(log.lookup(0).largest()).isEmpty();
  }

  @Test
  void segmentsRollBySizeAndByTime() {
    log =
        open(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::segmentBytes, 1_000)
                .with(LogSettings::segmentMs, 60_000)
                .get());
    log.appendAsLeader(LogFixture.batch(1, 600, 0), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, 600, 0), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, 10, 61_000), 1, 0);

    assertThat(disk.list(DIRECTORY))
        .contains(
            "00000000000000000000.log", "00000000000000000001.log", "00000000000000000002.log");
  }

  @Test
  void recoveryReadsOnlyAfterRecoveryPoint() {
    for (int i = 0; i < 50; i++) {
      log.appendAsLeader(LogFixture.batch(1, 1_000, i), 1, 0);
    }
    log.close();
    disk.flipBit(FIRST, 5_000, 3);

    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isEqualTo(50);
    assertThat(log.bytesSinceCheckpoint()).isZero();
    assertThat(log.needsFlush()).isFalse();
  }

  @Test
  void corruptionOfFlushedRecordsIsReportedOnRead() {
    for (int i = 0; i < 50; i++) {
      log.appendAsLeader(LogFixture.batch(1, 1_000, i), 1, 0);
    }
    log.close();
    disk.flipBit(FIRST, 5_000, 3);
    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThatThrownBy(() -> log.readSpan(0, 1 << 20, 50))
        .isInstanceOf(DiskException.class)
        .hasMessageContaining(FIRST)
        .hasMessageContaining("at offset 4 ");
    assertThat(log.endOffset()).isEqualTo(50);
  }

  @Test
  void missingOrCorruptIndexFilesAreRebuilt() {
    LogSettings settings =
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::segmentBytes, 20_000)
            .with(LogSettings::indexIntervalBytes, 500)
            .with(LogSettings::tailBytes, 0)
            .get();
    log = open(settings);
    for (int i = 0; i < 100; i++) {
      log.appendAsLeader(LogFixture.batch(1, 300, i), 1, 0);
    }
    log.close();
    disk.delete(FIRST.replace(".log", ".timeindex"));
    disk.flipBit(FIRST.replace(".log", ".index"), 15, 2);
    disk.delete(DIRECTORY + "/00000000000000000053.index");

    log = PartitionLog.open(disk, DIRECTORY, settings);

    for (int i = 0; i < 100; i++) {
      assertThat(log.read(i, 1, 100).from()).isEqualTo(i);
      assertThat(log.lookup(100).firstAtOrAfter(i)).contains(new TimedOffset(i, i));
    }
  }

  @Test
  void idleLogIsTrimmedAndAcceptsAppends() {
    log.appendAsLeader(LogFixture.batch(1, 100, 0), 1, 0);
    assertThat((long) disk.contents(FIRST).length).isGreaterThan(log.sizeBytes());
    LogFixture.flush(log);

    log.releaseIdleResources();

    assertThat((long) disk.contents(FIRST).length).isEqualTo(log.sizeBytes());
    log.appendAsLeader(LogFixture.batch(1, 100, 0), 1, 0);
    assertThat(log.read(1, 1, 2).sizeBytes()).isPositive();
    disk.crashProcess();
    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    assertThat(log.endOffset()).isEqualTo(2);
    assertThat((long) disk.contents(FIRST).length).isEqualTo(log.sizeBytes());
  }

  @Test
  void logGrowsInChunksOfIncreasingSize() {
    log.appendAsLeader(LogFixture.batch(1, 100, 0), 1, 0);
    assertThat(disk.contents(FIRST)).hasSize(LogSettings.MIN_CHUNK_BYTES);

    for (int i = 1; i <= 40; i++) {
      log.appendAsLeader(LogFixture.batch(1, i % 7 == 0 ? 200_000 : 15_000, 0), 1, 0);
    }

    long chunks = Math.ceilDiv(log.sizeBytes(), LogSettings.MAX_CHUNK_BYTES);
    assertThat(disk.contents(FIRST).length).isEqualTo(chunks * LogSettings.MAX_CHUNK_BYTES);
    assertThat(log.readSpan(0, Integer.MAX_VALUE, 41).end()).isEqualTo(41);
  }

  @Test
  void sliceStaysReadableAfterSegmentIsDeleted() {
    AppendInfo info = log.appendAsLeader(LogFixture.batch(3, 100, 0), 1, 0);
    LogSlice slice = log.read(0, 1, 3);

    log.resetTo(100);

    assertThat(LogFixture.bytes(slice)).isEqualTo(LogFixture.bytes(info.records()));
    assertThat(log.startOffset()).isEqualTo(100);
    assertThat(log.generation()).isEqualTo(1);
  }

  @Test
  void resetLogKeepsProducerStateOfDeletedRecords() {
    for (int sequence = 0; sequence < 8; sequence++) {
      log.appendAsLeader(LogFixture.batch(1, 7, 0, sequence), 1, 0);
    }
    LogFixture.flush(log);
    log.moveStart(6);
    SimDisk otherDisk = new SimDisk(new SimRng(2));
    PartitionLog other = PartitionLog.open(otherDisk, DIRECTORY, LogSettings.DEFAULT);
    other.appendAsLeader(LogFixture.batch(1, 9, 0, 0), 1, 0);

    other.resetTo(6, log.producersAtStart());

    for (int restart = 0; restart < 3; restart++) {
      assertThat(other.endOffset()).isEqualTo(6);
      assertThat(other.producers().check(LogFixture.batch(1, 7, 0, 5)))
          .isInstanceOfSatisfying(
              ProducerVerdict.Duplicate.class,
              duplicate -> assertThat(duplicate.baseOffset()).isEqualTo(5));
      assertThat(other.producers().check(LogFixture.batch(1, 7, 0, 6)))
          .isInstanceOf(ProducerVerdict.Accepted.class);
      assertThat(other.producers().check(LogFixture.batch(1, 9, 0, 5)))
          .as("the producer state was discarded with the old log")
          .isInstanceOf(ProducerVerdict.Accepted.class);
      otherDisk.crash();
      other = PartitionLog.open(otherDisk, DIRECTORY, LogSettings.DEFAULT);
    }
    other.append(log.readSpan(6, 1_000, 8));
    assertThat(other.producers().encode()).isEqualTo(log.producers().encode());
  }

  @Test
  void damagedBatchBelowLogStartDoesNotBlockNewReplica() {
    for (int sequence = 0; sequence < 8; sequence++) {
      log.appendAsLeader(LogFixture.batch(1, 7, 0, sequence), 1, 0);
      log.appendAsLeader(LogFixture.batch(1, 9, 0, sequence), 1, 0);
    }
    LogFixture.flush(log);
    log.moveStart(15);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 70, 2);
    PartitionLog other =
        PartitionLog.open(new SimDisk(new SimRng(2)), DIRECTORY, LogSettings.DEFAULT);

    other.resetTo(15, log.producersAtStart());

    assertThat(other.producers().check(LogFixture.batch(1, 7, 0, 7)))
        .isInstanceOf(ProducerVerdict.Duplicate.class);
    assertThat(other.producers().check(LogFixture.batch(1, 9, 0, 6)))
        .isInstanceOf(ProducerVerdict.Duplicate.class);
  }

  @Test
  void appendsContinueIfTheIndexesAreLostAndAnEarlierHeaderIsCorrupt() {
    for (int i = 0; i < 10; i++) {
      log.appendAsLeader(LogFixture.batch(1, 3_000, i), 1, 0);
    }
    log.close();
    disk.lose(FIRST.replace(".log", ".index"));
    disk.flipBit(FIRST, 16, 0);
    log = open(LogSettings.DEFAULT);

    for (int i = 10; i < 20; i++) {
      log.appendAsLeader(LogFixture.batch(1, 3_000, i), 1, 0);
    }

    assertThat(log.read(19, 1, 20).end()).isEqualTo(20);
  }

  /** The positions are in the marker's magic byte and in its record. */
  @ParameterizedTest
  @ValueSource(ints = {16, 70})
  void damagedMarkerBelowLogStartLeavesNoOpenTransactionOnNewReplica(int position) {
    ByteBuffer first = LogFixture.batch(1, 10, 0);
    LogFixture.transactional(first, 7, 0, 0);
    int markerAt = first.remaining();
    log.appendAsLeader(first, 1, 0);
    var marker = new TxnMarker(7, (short) 0, 0, true, (short) 1);
    log.appendAsLeader(ControlBatch.of(marker, 0), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, 10, 0), 1, 0);
    LogFixture.flush(log);
    log.moveStart(2);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", markerAt + position, 0);
    PartitionLog other =
        PartitionLog.open(new SimDisk(new SimRng(2)), DIRECTORY, LogSettings.DEFAULT);

    other.resetTo(2, log.producersAtStart());

    assertThat(other.producers().inTransaction(7, (short) 0)).isFalse();
  }

  /** A follower learns that records are committed, and deleted, before it has flushed them. */
  @Test
  void recordsFlushedAfterDeletedSegmentsSurvivePowerLoss() {
    LogSettings small =
        Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get();
    PartitionLog segmented = PartitionLog.open(disk, "small-0", small);
    segmented.appendAsLeader(LogFixture.batch(1, 600, 0), 1, 0);
    segmented.close();
    segmented = PartitionLog.open(disk, "small-0", small);
    for (int i = 1; i < 4; i++) {
      segmented.appendAsLeader(LogFixture.batch(1, 600, i), 1, 0);
    }

    segmented.moveStart(3);
    LogFixture.flush(segmented);

    assertThat(segmented.flushedEnd()).isEqualTo(4);
    disk.restore(disk.copy());
    assertThat(PartitionLog.open(disk, "small-0", small).endOffset()).isEqualTo(4);
  }

  @Test
  void flushOfOlderGenerationIsIgnored() {
    log.appendAsLeader(LogFixture.batch(3, 100, 0), 1, 0);
    log.appendAsLeader(LogFixture.batch(3, 100, 0), 1, 0);
    FlushTicket ticket = log.beginFlush();
    log.truncateTo(3);
    log.appendAsLeader(LogFixture.batch(3, 200, 0), 2, 0);

    ticket.run();
    log.flushed(ticket);

    assertThat(log.flushedEnd()).isZero();
  }

  @Test
  void truncationInsideBatchIsRejected() {
    log.appendAsLeader(LogFixture.batch(3, 100, 0), 1, 0);

    assertThatThrownBy(() -> log.truncateTo(2)).isInstanceOf(CheckFailed.class);
  }

  @Test
  void appendNotAtLogEndIsRejected() {
    AppendInfo info = log.appendAsLeader(LogFixture.batch(3, 100, 0), 1, 0);

    assertThatThrownBy(() -> log.append(info.records())).isInstanceOf(CheckFailed.class);
  }

  @Test
  void logAppendTimeReplacesProducerTimestamp() {
    log = open(Modified.of(LogSettings.DEFAULT).with(LogSettings::appendTime, true).get());

    AppendInfo info = log.appendAsLeader(LogFixture.batch(2, 100, 7), 1, 9_999);

    assertThat(info.appendTimeMs()).isEqualTo(9_999);
    assertThat(log.readSpan(0, 1, 2).sizeBytes()).isPositive();
    assertThat(LogRecord.in(info.records().bytes()))
        .extracting(LogRecord::timestampMs)
        .containsOnly(9_999L);
  }

  @Test
  void producersSurviveRestartAndTruncation() {
    log.appendAsLeader(LogFixture.batch(2, 7, 0, 0), 1, 0);
    log.appendAsLeader(LogFixture.batch(2, 7, 0, 2), 1, 0);
    log.close();
    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    assertThat(log.producers().check(LogFixture.batch(2, 7, 0, 0)))
        .isEqualTo(new ProducerVerdict.Duplicate(0, 2, 1_001));

    log.truncateTo(2);

    assertThat(log.producers().check(LogFixture.batch(2, 7, 0, 2)))
        .isInstanceOf(ProducerVerdict.Accepted.class);
    assertThat(log.producers().check(LogFixture.batch(2, 7, 0, 0)))
        .isInstanceOf(ProducerVerdict.Duplicate.class);
  }

  @Test
  void batchBuilderRecordsRoundTrip() {
    var builder = new BatchBuilder();
    byte[] large = new byte[100_000];
    Arrays.fill(large, (byte) 7);
    builder.add(Optional.empty(), Optional.of(large), 50);
    builder.add("key".getBytes(StandardCharsets.UTF_8), Optional.empty(), 40);
    builder.add(
        "key".getBytes(StandardCharsets.UTF_8), Optional.of(new byte[0]), 5_000_000_000_000L);
    ByteBuffer batch = builder.build();
    assertThat(ProducedBatches.check(batch)).isEmpty();

    AppendInfo info = log.appendAsLeader(batch, 1, 0);

    List<LogRecord> records = LogRecord.in(info.records().bytes());
    assertThat(records).extracting(LogRecord::offset).containsExactly(0L, 1L, 2L);
    assertThat(records)
        .extracting(LogRecord::timestampMs)
        .containsExactly(50L, 40L, 5_000_000_000_000L);
    assertThat(records.get(0).key()).isEmpty();
    assertThat(records.get(0).value()).contains(ByteBuffer.wrap(large));
    assertThat(records.get(1).value()).isEmpty();
    assertThat(records.get(2).value()).contains(ByteBuffer.allocate(0));
  }

  private PartitionLog open(LogSettings settings) {
    return PartitionLog.open(disk, DIRECTORY, settings);
  }
}
