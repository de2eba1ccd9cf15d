package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

/** Tests that each log setting of a topic changes the behavior of the log. */
class LogSettingsTest {
  private static final String DIRECTORY = "tuned-0";
  private static final int EPOCH = 1;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private int opened;

  private PartitionLog log(LogSettings settings) {
    return PartitionLog.open(disk, DIRECTORY + opened++, settings);
  }

  private static Retention keeping(long ms, long bytes) {
    return new Retention(ms, bytes, 0);
  }

  private static CompactionSettings compacting(
      double ratio, long minLagMs, long maxLagMs, long tombstones) {
    return new CompactionSettings(true, ratio, minLagMs, maxLagMs, tombstones);
  }

  /**
   * Returns a flushed log with one record per segment and timestamps one second apart. The last
   * segment is active.
   */
  private PartitionLog ofSegments(LogSettings settings, int count) {
    PartitionLog log = log(Modified.of(settings).with(LogSettings::segmentBytes, 300).get());
    for (int i = 0; i < count; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, 1_000L * i), EPOCH, 0);
    }
    LogFixture.flush(log);
    return log;
  }

  /** Returns a log as {@link #ofSegments} does, with a single key and compaction enabled. */
  private PartitionLog ofOneKey(CompactionSettings compactionSettings, int count) {
    return ofSegments(
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::compactionSettings, compactionSettings)
            .get(),
        count);
  }

  private static long files(SimDisk disk, String directory) {
    return disk.list(directory).stream().filter(name -> name.endsWith(".log")).count();
  }

  // ---- segments

  @Test
  void segmentRollsAtSegmentBytes() {
    PartitionLog log =
        log(Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get());
    log.appendAsLeader(LogFixture.batch(1, 600, 0), EPOCH, 0);
    log.appendAsLeader(LogFixture.batch(1, 600, 0), EPOCH, 0);

    assertThat(files(disk, DIRECTORY + 0)).isEqualTo(2);
  }

  @Test
  void segmentRollsAfterSegmentMs() {
    PartitionLog log =
        log(Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentMs, 60_000).get());
    log.appendAsLeader(LogFixture.batch(1, 10, 1_000), EPOCH, 0);

    assertThat(log.rollIfOld(60_999)).isFalse();
    assertThat(log.rollIfOld(61_000)).isTrue();
  }

  @Test
  void segmentJitterSpreadsRollTimes() {
    var ages = new TreeSet<Long>();
    for (int i = 0; i < 20; i++) {
      PartitionLog log =
          log(
              Modified.of(LogSettings.DEFAULT)
                  .with(LogSettings::segmentMs, 60_000)
                  .with(LogSettings::segmentJitterMs, 30_000)
                  .get());
      log.appendAsLeader(LogFixture.batch(1, 10, 0), EPOCH, 0);
      long ageMs = 0;
      while (!log.rollIfOld(ageMs)) {
        ageMs += 1_000;
      }
      ages.add(ageMs);
    }

    assertThat(ages).hasSizeGreaterThan(5);
    assertThat(ages.first()).isGreaterThan(29_000);
    assertThat(ages.last()).isLessThanOrEqualTo(60_000);
  }

  @Test
  void indexIntervalControlsNumberOfEntries() {
    long many =
        indexBytes(
            Modified.of(LogSettings.DEFAULT).with(LogSettings::indexIntervalBytes, 100).get());
    long few =
        indexBytes(
            Modified.of(LogSettings.DEFAULT).with(LogSettings::indexIntervalBytes, 4_000).get());

    assertThat(many).isGreaterThan(10 * few);
  }

  private long indexBytes(LogSettings settings) {
    PartitionLog log = log(settings);
    for (int i = 0; i < 100; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, i), EPOCH, 0);
    }
    log.close();
    return disk.open(DIRECTORY + (opened - 1) + "/00000000000000000000.index").size();
  }

  @Test
  void segmentRollsWhenIndexIsFull() {
    PartitionLog log =
        log(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::indexIntervalBytes, 100)
                .with(LogSettings::indexBytes, 80)
                .get());
    for (int i = 0; i < 20; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, i), EPOCH, 0);
    }

    assertThat(files(disk, DIRECTORY + 0)).isGreaterThan(1);
  }

  @Test
  void preallocatedSegmentIsCreatedAtFullSize() {
    PartitionLog log =
        log(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::segmentBytes, 100_000)
                .with(LogSettings::preallocate, true)
                .get());
    log.appendAsLeader(LogFixture.batch(1, 60_000, 0), EPOCH, 0);
    log.appendAsLeader(LogFixture.batch(1, 60_000, 0), EPOCH, 0);

    assertThat(disk.open(DIRECTORY + 0 + "/00000000000000000001.log").size()).isEqualTo(100_000);
  }

  // ---- retention

  @Test
  void retentionMsDeletesOldSegments() {
    PartitionLog log =
        ofSegments(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::retention, keeping(10_000, -1))
                .get(),
            5); // 0 to 4 s

    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 10_000)).isZero();
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 12_500)).isEqualTo(3);
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 1_000_000)).isEqualTo(5);
    assertThat(log.retentionStartOffset(log.settings().retention(), 2, 0, 1_000_000))
        .isLessThanOrEqualTo(2);
  }

  @Test
  void emptiedSegmentExpiresWithFollowingSegment() {
    PartitionLog log = ofOneKey(compacting(0, 0, Long.MAX_VALUE, 0), 5);
    compact(log, 5, 10_000); // leaves records 3 and 4, with timestamps of 3 and 4 s
    log.settings(
        Modified.of(log.settings()).with(LogSettings::retention, keeping(10_000, -1)).get());

    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 13_000)).isZero();
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 13_500)).isEqualTo(4);
  }

  @Test
  void retentionBytesDeletesExcessSegments() {
    long each = ofSegments(LogSettings.DEFAULT, 1).sizeBytes();
    PartitionLog log =
        ofSegments(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::retention, keeping(-1, 2 * each))
                .get(),
            5);

    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 0)).isEqualTo(3);
  }

  @Test
  void uncompletedRecordsAreSparedUpToTheirLimit() {
    long each = ofSegments(LogSettings.DEFAULT, 1).sizeBytes();
    PartitionLog log =
        ofSegments(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::retention, new Retention(1, -1, 4 * each))
                .get(),
            5);

    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 0))
        .as("not expired")
        .isZero();
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, 1_000_000))
        .as("beyond the limit")
        .isEqualTo(1);
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 3, 1_000_000)).isEqualTo(3);
    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 5, 1_000_000)).isEqualTo(5);
  }

  @Test
  void nothingExpiresWithoutDeletePolicy() {
    PartitionLog log =
        ofSegments(
            Modified.of(LogSettings.DEFAULT).with(LogSettings::retention, Retention.FOREVER).get(),
            5);

    assertThat(log.retentionStartOffset(log.settings().retention(), 5, 0, Long.MAX_VALUE / 2))
        .isZero();
  }

  // ---- compaction

  @Test
  void compactPolicyRetainsLastValueOfKey() {
    PartitionLog log = ofOneKey(compacting(0, 0, Long.MAX_VALUE, 0), 5);

    compact(log, 5, 10_000);

    assertThat(offsets(log)).containsExactly(3L, 4L); // 3 is the last offset that can be compacted
    assertThat(ofOneKey(CompactionSettings.OFF, 5).compactionDemand(5, 10_000).priority()).isZero();
  }

  @Test
  void dirtyRatioControlsWhenCompactionRuns() {
    PartitionLog log = halfDirty();

    log.settings(
        Modified.of(log.settings())
            .with(LogSettings::compactionSettings, compacting(0.3, 0, Long.MAX_VALUE, 0))
            .get());
    assertThat(log.compactionDemand(6, 100_000).priority()).isPositive();
    log.settings(
        Modified.of(log.settings())
            .with(LogSettings::compactionSettings, compacting(0.9, 0, Long.MAX_VALUE, 0))
            .get());
    assertThat(log.compactionDemand(6, 100_000).priority()).isZero();
  }

  /** Returns a log with one compacted segment, one compactable segment and an active segment. */
  private PartitionLog halfDirty() {
    PartitionLog log = ofOneKey(compacting(0, 0, Long.MAX_VALUE, 0), 5);
    compact(log, 5, 10_000);
    log.appendAsLeader(LogFixture.batch(1, 200, 10_000), EPOCH, 0);
    LogFixture.flush(log);
    return log;
  }

  @Test
  void minCompactionLagProtectsRecentRecords() {
    PartitionLog log = ofOneKey(compacting(0, 60_000, Long.MAX_VALUE, 0), 5);

    assertThat(log.compactionDemand(5, 10_000).priority()).isZero();
    assertThat(log.compactionDemand(5, 100_000).priority()).isPositive();
  }

  @Test
  void maxCompactionLagOverridesDirtyRatio() {
    PartitionLog log = halfDirty();

    log.settings(
        Modified.of(log.settings())
            .with(LogSettings::compactionSettings, compacting(0.9, 0, 60_000, 0))
            .get());

    assertThat(log.compactionDemand(6, 20_000).priority()).isZero();
    assertThat(log.compactionDemand(6, 100_000).priority()).isPositive();
  }

  @Test
  void maxCompactionLagIsMeasuredFromOldestRecord() {
    PartitionLog log =
        log(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::compactionSettings, compacting(1, 0, 60_000, 0))
                .get());
    for (int i = 0; i < 6; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, 1_000L + 10_000 * i), EPOCH, 0);
    }
    assertThat(log.rollIfOld(61_000)).isTrue();
    log.settings(
        Modified.of(log.settings())
            .with(LogSettings::compactionSettings, compacting(1, 0, 80_000, 0))
            .get());
    log.appendAsLeader(LogFixture.batch(1, 200, 61_000), EPOCH, 0);
    LogFixture.flush(log);

    assertThat(log.compactionDemand(7, 81_000).priority()).isLessThanOrEqualTo(1);
    assertThat(log.compactionDemand(7, 81_001).priority()).isGreaterThan(1);
  }

  @Test
  void tombstonesAreRetainedForDeleteRetention() {
    assertThat(offsetsWithTombstone(1_000_000)).contains(1L);
    assertThat(offsetsWithTombstone(0)).doesNotContain(1L);
  }

  /**
   * Writes a value, its tombstone and other records, compacts twice one minute apart, and returns
   * the remaining offsets.
   */
  private List<Long> offsetsWithTombstone(long tombstoneMs) {
    PartitionLog log =
        log(
            Modified.of(LogSettings.DEFAULT)
                .with(LogSettings::segmentBytes, 300)
                .with(
                    LogSettings::compactionSettings, compacting(0, 0, Long.MAX_VALUE, tombstoneMs))
                .get());
    byte[] key = "gone".getBytes(StandardCharsets.UTF_8);
    log.appendAsLeader(
        new BatchBuilder().add(key, Optional.of(new byte[200]), 0).build(), EPOCH, 0);
    log.appendAsLeader(new BatchBuilder().add(key, Optional.empty(), 1).build(), EPOCH, 0);
    for (int i = 0; i < 4; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, 2 + i), EPOCH, 0);
    }
    LogFixture.flush(log);
    compact(log, log.endOffset(), 1_000);
    log.appendAsLeader(LogFixture.batch(1, 200, 60_000), EPOCH, 0);
    LogFixture.flush(log);
    compact(log, log.endOffset(), 61_000);
    return offsets(log);
  }

  private static void compact(PartitionLog log, long committed, long wallMs) {
    Compaction running =
        log.beginCompaction(committed, wallMs, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!running.isDone()) {
      if (running.isReady()) {
        log.swap(running);
      } else {
        running.work();
        assertThat(running.failure()).isEmpty();
      }
    }
    log.compacted(running);
  }

  /** Returns the offsets of the records in the log. */
  private static List<Long> offsets(PartitionLog log) {
    var offsets = new TreeSet<Long>();
    long next = log.startOffset();
    while (next < log.endOffset()) {
      BatchSpan span = log.readSpan(next, 1, log.endOffset());
      MemoryRecords.readableRecords(span.bytes().duplicate())
          .records()
          .forEach(each -> offsets.add(each.offset()));
      next = span.end();
    }
    return List.copyOf(offsets);
  }
}
