package io.dure.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.segment.RecoveryPoint;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Tests that a log tracks the offset below which tombstones and markers may be purged, and
 * replicates accordingly.
 */
class PurgeGuardTest {
  private static final String DIRECTORY = "t-0";

  /** Each batch gets a separate segment, and compaction does not merge segments. */
  private static final LogSettings SETTINGS =
      Modified.of(LogSettings.DEFAULT)
          .with(LogSettings::segmentBytes, 100)
          .with(
              LogSettings::compactionSettings,
              new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
          .get();

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final PartitionLog log = PartitionLog.open(disk, DIRECTORY, SETTINGS);

  private static BatchBuilder batch(String key, Optional<String> value) {
    return new BatchBuilder()
        .add(Optional.of(key.getBytes(UTF_8)), value.map(text -> text.getBytes(UTF_8)), 1);
  }

  private void put(String key) {
    log.appendAsLeader(batch(key, Optional.of("value")).build(), 1, 1);
  }

  /** Appends a record, so that there is something to compact, and compacts the whole log. */
  private void compact(long cleanedByOthers) {
    put("last");
    log.rollIfActive(log.endOffset() - 1);
    LogFixture.flush(log);
    LogFixture.flush(log);
    log.producers().committedTo(log.endOffset());
    Compaction compaction =
        log.beginCompaction(log.endOffset(), 1_000, CompactionLimits.MAX, cleanedByOthers)
            .orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
  }

  private void writeTombstone() {
    put("key");
    log.appendAsLeader(batch("key", Optional.empty()).build(), 1, 1);
  }

  @Test
  void uncommittedTombstoneIsNotCompacted() {
    writeTombstone();
    put("last");
    LogFixture.flush(log);
    LogFixture.flush(log);

    assertThat(
            log.beginCompaction(1, 1_000, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow().end())
        .isEqualTo(1);
  }

  @Test
  void purgedEndRisesOnlyWhenSomethingIsPurged() {
    writeTombstone();
    compact(Long.MAX_VALUE);
    compact(1);
    assertThat(log.purgeGuard().purgedEnd()).isZero();

    compact(2);

    assertThat(log.purgeGuard().purgedEnd()).isEqualTo(2);
  }

  @Test
  void purgedEndSurvivesPowerLossAndTheLossOfEitherRecoveryPoint() {
    for (int lost = 0; lost < 2; lost++) {
      var own = new SimDisk(new SimRng(lost));
      assertThat(PartitionLog.open(own, DIRECTORY, SETTINGS).purgeGuard().prepareCopy(1, 7))
          .isTrue();
      own.crash();
      own.lose(DIRECTORY + "/recovery-checkpoint-" + lost);

      PartitionLog reopened = PartitionLog.open(own, DIRECTORY, SETTINGS);

      assertThat(reopened.purgeGuard().purgedEnd()).isEqualTo(7);
      assertThat(reopened.incompleteReason()).isEmpty();
    }
  }

  @Test
  void recoveryPointOfEarlierReleaseCountsAllCompactedSegmentsAsPurged() {
    String text =
        "version: 1\nsequence: 1\nstart: 0\nend: 30\ncleaned: 10\nepochs: 1@0\n"
            + "segments: 0:61~2 10:61~1 20:70 25:70\n";
    var crc = new CRC32C();
    crc.update(text.getBytes(UTF_8));

    assertThat(RecoveryPoint.decode((text + "crc: " + crc.getValue() + "\n").getBytes(UTF_8)))
        .map(RecoveryPoint::purgedEnd)
        .contains(20L);
  }

  @Test
  void copyContinuesOnlyWithinOneEpochAndOnePurgedEnd() {
    PurgeGuard guard = log.purgeGuard();
    assertThat(guard.prepareCopy(1, 10)).isTrue();
    put("key");

    assertThat(guard.prepareCopy(1, 10)).isTrue();
    assertThat(guard.prepareCopy(1, 11)).isFalse();
    assertThat(guard.prepareCopy(2, 10)).isFalse();
    assertThat(guard.prepareCopy(2, 1)).isTrue();
  }

  @Test
  void uncleanLeaderLowersPurgedEndToItsLogEnd() {
    assertThat(log.purgeGuard().prepareCopy(1, 10)).isTrue();
    put("key");

    log.purgeGuard().onBecomeLeader();

    assertThat(log.purgeGuard().purgedEnd()).isEqualTo(1);
  }

  @Test
  void followerThatStartsWithinPurgedTransactionDoesNotAwaitItsMarker() {
    log.appendAsLeader(batch("key", Optional.of("v")).buildTransactional(7, (short) 0, 0), 1, 1);
    log.appendAsLeader(ControlBatch.of(new TxnMarker(7, (short) 0, 1, true, (short) 1), 1), 1, 1);
    log.advanceStart(1);
    compact(Long.MAX_VALUE);
    compact(Long.MAX_VALUE);
    assertThat(log.purgeGuard().purgedEnd()).isGreaterThan(1);
    PartitionLog follower = PartitionLog.open(new SimDisk(new SimRng(2)), DIRECTORY, SETTINGS);

    ByteBuffer producers = log.producersAtStart();
    follower.resetTo(1, producers);
    while (follower.endOffset() < log.endOffset()) {
      follower.append(log.readSpan(follower.endOffset(), 1 << 20, log.endOffset()));
    }

    follower.producers().committedTo(follower.endOffset());
    assertThat(follower.firstUnstable()).isEqualTo(Long.MAX_VALUE);
    assertThat(follower.producers().size()).isEqualTo(1);
  }
}
