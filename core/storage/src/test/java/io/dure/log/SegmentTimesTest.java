package io.dure.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import org.junit.jupiter.api.Test;

/** The ages of segments whose timestamps are missing or old. */
class SegmentTimesTest {
  private static final long MISSING = -1;
  private static final long LIMIT_MS = 2_000;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private long wallMs = 1_700_000_000_000L;
  private final PartitionLog log =
      PartitionLog.open(
          disk,
          "t-0",
          Modified.of(LogSettings.DEFAULT)
              .with(LogSettings::segmentMs, LIMIT_MS)
              .with(LogSettings::retention, new Retention(LIMIT_MS, -1, 0))
              .with(
                  LogSettings::compactionSettings,
                  new CompactionSettings(true, 0, LIMIT_MS, Long.MAX_VALUE, 0))
              .get());

  SegmentTimesTest() {
    disk.setWallClock(() -> wallMs);
    log.setClock(() -> wallMs);
  }

  private void write(long timestampMs) {
    log.appendAsLeader(LogFixture.batch(1, 10, timestampMs), 1, wallMs);
    LogFixture.flush(log);
  }

  private void writeSegment(long timestampMs) {
    write(timestampMs);
    log.rollIfActive(log.endOffset());
    LogFixture.flush(log);
  }

  private long retainedFrom() {
    return log.retentionStartOffset(
        log.settings().retention(), log.endOffset(), Long.MAX_VALUE, wallMs);
  }

  @Test
  void recordsWithoutTimestampsExpireByTheAgeOfTheirFile() {
    write(MISSING);
    wallMs += LIMIT_MS;
    assertThat(retainedFrom()).isZero();
    wallMs++;
    assertThat(retainedFrom()).isEqualTo(1);
  }

  /** A flush that met the damage would stop the broker at every start, before any repair. */
  @Test
  void recoveryPointReadsNoRecordsWithoutTimestamps() {
    write(MISSING);
    log.close();
    disk.flipBit("t-0/00000000000000000000.log", 65, 1);
    PartitionLog reopened = PartitionLog.open(disk, "t-0", LogSettings.DEFAULT);
    reopened.appendAsLeader(LogFixture.batch(1, 10, MISSING), 1, wallMs);

    reopened.requestRecoveryPoint();
    LogFixture.flush(reopened);

    assertThat(reopened.flushedEnd()).isEqualTo(2);
  }

  @Test
  void oldTimestampsInTheNextSegmentExpireNothing() {
    writeSegment(MISSING);
    writeSegment(5);
    assertThat(retainedFrom()).isZero();
  }

  @Test
  void segmentWithoutTimestampsRollsByTheBrokersClock() {
    for (int i = 0; i < 4; i++) {
      write(MISSING);
      wallMs += LIMIT_MS / 2;
    }
    assertThat(retainedFrom()).isEqualTo(2);
  }

  @Test
  void backfillIsNotRolledBeforeItsSegmentIsOld() {
    write(5);
    assertThat(log.rollIfOld(wallMs)).isFalse();
    wallMs += LIMIT_MS;
    assertThat(log.rollIfOld(wallMs)).isTrue();
  }

  @Test
  void compactionRespectsAndPreservesTheAgeOfAFile() {
    write(MISSING);
    writeSegment(MISSING);
    assertThat(log.beginCompaction(2, wallMs, CompactionLimits.MAX, Long.MAX_VALUE)).isEmpty();

    wallMs += LIMIT_MS + 1;
    Compaction compaction =
        log.beginCompaction(2, wallMs, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!compaction.isReady()) {
      compaction.work();
    }
    assertThat(log.swap(compaction)).isTrue();
    assertThat(retainedFrom()).isEqualTo(2);
  }
}
