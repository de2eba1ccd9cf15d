package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.Modified;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.durability.Evidence.Unflushed;
import io.dure.log.AppendInfo;
import io.dure.log.PartitionLog;
import io.dure.log.index.LogFiles;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.settings.LogSettings;
import io.dure.log.settings.Retention;
import io.dure.replication.ReplicaState;
import io.dure.sim.DiskCopy;
import io.dure.sim.Seeds;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a log reports missing or corrupt data in its files and preserves the unreadable bytes.
 */
class DamagedLogTest {
  private static final String DIRECTORY = "orders-0";
  private static final String FIRST = DIRECTORY + "/00000000000000000000.log";
  private static final LogSettings SMALL =
      Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 1_000).get();

  private final SimDisk disk = new SimDisk(new SimRng(7));

  private PartitionLog written(LogSettings settings, int batches) {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, settings);
    for (int i = 0; i < batches; i++) {
      log.appendAsLeader(LogFixture.batch(1, 600, i), 1, 0);
    }
    LogFixture.flush(log);
    return log;
  }

  @Test
  void shortSegmentEndsLogAndLaterSegmentsAreSetAside() {
    written(SMALL, 5).close();
    disk.open(DIRECTORY + "/00000000000000000002.log").resize(500);

    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SMALL);

    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(log.incompleteReason())
        .get()
        .asString()
        .contains("00000000000000000002.log has 500 bytes");
    assertThat(disk.list(DIRECTORY)).contains("00000000000000000003.log.damaged");
  }

  @Test
  void missingSegmentLeavesLogIncompleteUntilMarkedComplete() {
    written(SMALL, 5).close();
    disk.delete(DIRECTORY + "/00000000000000000002.log");
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SMALL);
    assertThat(log.endOffset()).isEqualTo(2);
    log.appendAsLeader(LogFixture.batch(1, 600, 9), 2, 0);
    log.close();

    log = PartitionLog.open(disk, DIRECTORY, SMALL);
    assertThat(log.endOffset()).isEqualTo(3);
    assertThat(log.incompleteReason()).isPresent();
    log.markComplete();
    log.close();

    assertThat(PartitionLog.open(disk, DIRECTORY, SMALL).incompleteReason()).isEmpty();
    assertThat(disk.list(DIRECTORY)).noneMatch(name -> name.endsWith(".damaged"));
  }

  @Test
  void missingSegmentThatWasEmptyAtRecoveryPointIsDetected() {
    PartitionLog log = written(LogSettings.DEFAULT, 1);
    log.resetTo(93, ByteBuffer.allocate(0));
    log.appendAsLeader(LogFixture.batch(1, 600, 1), 2, 0);
    disk.crashProcess();
    disk.delete(DIRECTORY + "/00000000000000000093.log");

    log = PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), LogSettings.DEFAULT, 93, 2);

    assertThat(log.endOffset()).isEqualTo(93);
    assertThat(log.incompleteReason())
        .get()
        .asString()
        .contains("00000000000000000093.log is missing");
  }

  @Test
  void resetInterruptedBeforeSegmentCreationIsNotDamage() {
    written(LogSettings.DEFAULT, 1).resetTo(93, ByteBuffer.allocate(0));
    disk.crashProcess();
    disk.delete(DIRECTORY + "/00000000000000000093.log");

    assertThat(
            PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), LogSettings.DEFAULT, 1, 1)
                .incompleteReason())
        .isEmpty();
  }

  @Test
  void emptySegmentListedInRecoveryPointSurvivesPowerLoss() {
    LongStream.range(0, 50).forEach(DamagedLogTest::losePowerAfterNewSegments);
  }

  private static void losePowerAfterNewSegments(long seed) {
    var seededDisk = new SimDisk(new SimRng(seed));
    var expiring =
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::retention, new Retention(1, -1, 0))
            .get();
    PartitionLog log = PartitionLog.open(seededDisk, DIRECTORY, expiring);
    log.resetTo(93, ByteBuffer.allocate(0));
    seededDisk.crash();
    log = PartitionLog.open(seededDisk, DIRECTORY, expiring);
    assertThat(log.incompleteReason()).as("after a reset").isEmpty();

    log.appendAsLeader(LogFixture.batch(1, 600, 1), 2, 0);
    LogFixture.flush(log);
    assertThat(log.retentionStartOffset(log.settings().retention(), 94, 0, Long.MAX_VALUE / 2))
        .as("rolls a new segment")
        .isEqualTo(94);
    log.releaseIdleResources();
    seededDisk.crash();

    assertThat(PartitionLog.open(seededDisk, DIRECTORY, expiring).incompleteReason()).isEmpty();
  }

  @Test
  void flippedBitInFlushedBatchIsNotTornWrite() {
    written(LogSettings.DEFAULT, 3);
    disk.crashProcess();
    disk.flipBit(FIRST, 300, 3);

    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isZero();
    assertThat(log.incompleteReason()).get().asString().contains("damaged at byte 0, offset 0");
    assertThat(disk.list(DIRECTORY)).contains("00000000000000000000.log.0.damaged");
  }

  /**
   * No checksum covers the length, and a batch that appears too long resembles an incomplete write.
   */
  @ParameterizedTest
  @ValueSource(ints = {8, 9, 10})
  void corruptLengthIsNotTornWrite(int at) {
    written(LogSettings.DEFAULT, 3);
    disk.crashProcess();
    long last = 2 * BatchFormat.sizeBytes(LogFixture.batch(1, 600, 0), 0);
    disk.flipBit(FIRST, last + at, 4);

    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(log.incompleteReason()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4, 7})
  void leadingZerosOfOffsetAreNotUnwrittenSector(int inFirstSector) {
    int valueBytes = 400;
    while (BatchFormat.sizeBytes(LogFixture.batch(1, valueBytes, 1), 0) != 512 - inFirstSector) {
      valueBytes++;
    }
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.appendAsLeader(LogFixture.batch(1, valueBytes, 1), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, valueBytes, 2), 1, 0);
    LogFixture.flush(log);
    disk.crashProcess();
    disk.flipBit(FIRST, 700, 1);

    PartitionLog again = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(again.endOffset()).isEqualTo(1);
    assertThat(again.incompleteReason()).isPresent();
  }

  @Test
  void unwrittenLengthIsTornWrite() {
    int valueBytes = 400;
    while (BatchFormat.sizeBytes(LogFixture.batch(1, valueBytes, 1), 0) != 500) {
      valueBytes++;
    }
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.appendAsLeader(LogFixture.batch(1, valueBytes, 1), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, valueBytes, 2), 1, 0);
    LogFixture.flush(log);
    disk.crashProcess();
    disk.overwrite(FIRST, 500, new byte[12]); // to the end of the sector

    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void tornWriteWithAccidentallyMatchingChecksumIsNotDamage() {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.appendAsLeader(LogFixture.batch(1, 2_000, 1), 1, 0);
    int second = (int) BatchFormat.sizeBytes(LogFixture.batch(1, 2_000, 1), 0);
    log.appendAsLeader(LogFixture.batch(1, 2_000, 2), 1, 0);
    LogFixture.flush(log);
    disk.crashProcess();
    var part = new CRC32C();
    part.update(disk.contents(FIRST), second + BatchFormat.COVERED_FROM, 500);
    byte[] fitting = ByteBuffer.allocate(4).putInt((int) part.getValue()).array();
    disk.overwrite(FIRST, second + BatchFormat.COVERED_FROM - 4, fitting);
    int torn = (second / 512 + 3) * 512;
    disk.overwrite(FIRST, torn, new byte[disk.contents(FIRST).length - torn]);

    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void logWithMissingIndexAndDamageBelowRecoveryPointStillOpens() {
    written(LogSettings.DEFAULT, 20).close();
    written(LogSettings.DEFAULT, 20);
    disk.crashProcess();
    disk.delete(FIRST.replace(".log", ".index"));
    disk.flipBit(FIRST, 8, 4);

    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isZero();
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void logStartOffsetCanMoveIntoDamagedRange() {
    LogSettings fourBatchSegments =
        Modified.of(LogSettings.DEFAULT).with(LogSettings::segmentBytes, 3_000).get();
    written(fourBatchSegments, 9).close();
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, fourBatchSegments);
    disk.flipBit(DIRECTORY + "/00000000000000000004.log", 8, 4);

    log.moveStart(6);

    assertThat(log.startOffset()).isEqualTo(6);
    assertThat(log.history().start()).isEqualTo(4);
  }

  /**
   * No checksum covers the epoch. A replica that accepted a far too high epoch would reject every
   * leader.
   */
  @Test
  void impossiblyHighEpochIsDamage() {
    written(LogSettings.DEFAULT, 3);
    disk.crashProcess();
    disk.flipBit(FIRST, 12, 2);

    PartitionLog log =
        PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), LogSettings.DEFAULT, 0, 1);

    assertThat(log.endOffset()).isZero();
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void epochContradictedByNextBatchIsDamage() {
    written(LogSettings.DEFAULT, 4);
    disk.crashProcess();
    long second = BatchFormat.sizeBytes(LogFixture.batch(1, 600, 0), 0);
    disk.flipBit(FIRST, second + 15, 3); // epoch 1 becomes 9

    PartitionLog log =
        PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), LogSettings.DEFAULT, 0, 1);

    assertThat(log.history().position()).isEqualTo(new LogPosition(1, 1));
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void tornWriteDoesNotContradictEpoch() {
    int valueBytes = 400;
    while (BatchFormat.sizeBytes(LogFixture.batch(1, valueBytes, 1), 0) != 500) {
      valueBytes++;
    }
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    log.appendAsLeader(LogFixture.batch(1, valueBytes, 1), 1, 0);
    log.appendAsLeader(LogFixture.batch(1, 2_000, 2), 1, 0);
    LogFixture.flush(log);
    disk.crashProcess();
    disk.overwrite(FIRST, 512, new byte[512]); // starts at the second batch's epoch

    log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);

    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void truncationAtCorruptRecordCountReportsDamage() {
    written(LogSettings.DEFAULT, 4).close();
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT);
    long second = BatchFormat.sizeBytes(LogFixture.batch(1, 600, 0), 0);
    disk.flipBit(FIRST, second + 26, 1); // the batch of offset 1 claims offsets 1 to 3

    assertThatThrownBy(() -> log.truncateTo(2))
        .isInstanceOfSatisfying(DiskException.class, e -> assertThat(e.isCorrupt()).isTrue());
  }

  @Test
  void logWithoutRecoveryPointsIsRecoveredFromFirstSegment() {
    PartitionLog log = written(SMALL, 6);
    log.advanceStart(2);
    log.close();
    disk.delete(DIRECTORY + "/recovery-checkpoint-0");
    disk.delete(DIRECTORY + "/recovery-checkpoint-1");

    log = PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), SMALL, 6, -1);

    assertThat(log.startOffset()).isEqualTo(2);
    assertThat(log.endOffset()).isEqualTo(6);
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void lostRecoveryPointDoesNotRestoreDeletedRecords() {
    for (int lost = 0; lost < 2; lost++) {
      String directory = "lost-" + lost;
      PartitionLog log = PartitionLog.open(disk, directory, LogSettings.DEFAULT);
      for (int i = 0; i < 4; i++) {
        log.appendAsLeader(LogFixture.batch(1, 600, i), 1, 0);
      }
      log.moveStart(2);
      for (int flushes = 0; flushes < 10 && log.durableStart() < 2; flushes++) {
        LogFixture.flush(log);
      }
      assertThat(log.durableStart()).isEqualTo(2);
      disk.crash();
      disk.open(directory + "/recovery-checkpoint-" + lost).resize(0);

      assertThat(PartitionLog.open(disk, directory, LogSettings.DEFAULT).startOffset())
          .isEqualTo(2);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void durableLogStartOffsetIsInBothRecoveryPoints(int lost) {
    written(LogSettings.DEFAULT, 4).advanceStart(2);
    disk.crash();
    disk.open(DIRECTORY + "/recovery-checkpoint-" + lost).resize(0);

    assertThat(PartitionLog.open(disk, DIRECTORY, LogSettings.DEFAULT).startOffset()).isEqualTo(2);
  }

  /** The other recovery point must not describe truncated records. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void damagedRecoveryPointDoesNotRestoreTruncatedRecords(int damaged) {
    PartitionLog log = written(SMALL, 4);
    log.close();
    log = PartitionLog.open(disk, DIRECTORY, SMALL);
    log.truncateTo(1);
    for (int i = 0; i < 3; i++) {
      log.appendAsLeader(LogFixture.batch(1, 600, 10 + i), 2, 0);
    }
    disk.crashProcess();
    disk.overwrite(DIRECTORY + "/recovery-checkpoint-" + damaged, 0, new byte[50]);

    log = PartitionLog.open(disk, DIRECTORY, SMALL);

    assertThat(log.endOffset()).isEqualTo(4);
    assertThat(log.history().epochAt(1)).isEqualTo(2);
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void damageBelowRecoveryPointFoundAtStartupEndsLog() {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SMALL);
    for (int i = 0; i < 60; i++) {
      log.appendAsLeader(LogFixture.batch(1, 5, 0, i), 1, 0);
    }
    LogFixture.flush(log);
    log.close();
    List<String> segments =
        disk.list(DIRECTORY).stream().filter(name -> name.endsWith(".log")).toList();
    disk.list(DIRECTORY).stream()
        .filter(name -> name.endsWith(".snapshot"))
        .forEach(name -> disk.delete(DIRECTORY + "/" + name));
    disk.overwrite(DIRECTORY + "/" + segments.get(2), 0, new byte[] {9, 9, 9, 9, 9, 9, 9, 9, 9, 9});

    log = PartitionLog.open(disk, DIRECTORY, SMALL);

    assertThat(segments).hasSizeGreaterThan(4);
    assertThat(log.endOffset()).isEqualTo(Long.parseLong(segments.get(2).replace(".log", "")));
    assertThat(log.incompleteReason())
        .get()
        .asString()
        .contains(segments.get(2) + " is corrupt at byte 0");
    assertThat(disk.list(DIRECTORY)).contains(segments.get(3) + ".damaged");
  }

  /** The producer's batches are below the log start offset, so only snapshots contain its state. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void damagedSnapshotStillDetectsDuplicatesOfDeletedBatches(boolean reset) {
    PartitionLog log = PartitionLog.open(disk, DIRECTORY, SMALL);
    for (int sequence = 0; sequence < 3; sequence++) {
      log.appendAsLeader(LogFixture.batch(1, 7, 0, sequence), 1, 0);
    }
    for (int i = 0; i < 5; i++) {
      log.appendAsLeader(LogFixture.batch(1, 600, i), 1, 0);
    }
    LogFixture.flush(log);
    if (reset) {
      log.resetTo(log.endOffset(), ByteBuffer.wrap(log.producers().encode()));
    } else {
      log.advanceStart(log.endOffset());
    }
    log.close();

    for (String name : disk.list(DIRECTORY)) {
      if (name.contains(".snapshot")) {
        DiskCopy whole = disk.copy();
        disk.open(DIRECTORY + "/" + name).resize(1);
        assertThat(
                PartitionLog.open(disk, DIRECTORY, SMALL)
                    .producers()
                    .check(LogFixture.batch(1, 7, 0, 2)))
            .as(name)
            .isInstanceOf(ProducerVerdict.Duplicate.class);
        disk.crashProcess();
        disk.restore(whole);
      }
    }
  }

  @Test
  void incompleteMarkSurvivesPowerLoss() {
    PartitionLog.open(disk, DIRECTORY, SMALL).markIncomplete("too short");
    disk.crash();

    assertThat(PartitionLog.open(disk, DIRECTORY, SMALL).incompleteReason()).contains("too short");
  }

  /** Damages one file in one way after a clean or unclean shutdown. */
  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void logWithAnyDamagedFileOpensWithPrefixAndReportsLoss(long seed) {
    var rng = new SimRng(seed);
    var random = new SimDisk(rng.split());
    LogSettings settings =
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::segmentBytes, 2_000 + rng.below(5_000))
            .with(LogSettings::checkpointBytes, 500 + rng.below(5_000))
            .get();
    PartitionLog log = PartitionLog.open(random, DIRECTORY, settings);
    List<byte[]> batches = new ArrayList<>();
    for (int i = 0; i < 30; i++) {
      AppendInfo info = log.appendAsLeader(LogFixture.batch(1, rng.below(900), 1 + i), 1, 0);
      batches.add(LogFixture.bytes(info.records()));
      if (rng.below(3) == 0) {
        LogFixture.flush(log);
      }
    }
    LogFixture.flush(log);
    if (rng.below(3) == 0) {
      log.close();
    }
    random.crashProcess();
    String file = rng.pick(random.list(DIRECTORY));
    damage(random, DIRECTORY + "/" + file, rng);

    log = PartitionLog.open(LogFiles.standalone(random, DIRECTORY), settings, 30, -1);

    var evidence =
        new Evidence(
            new ReplicaState(1, 1),
            30,
            false,
            log.incompleteReason(),
            Unflushed.NONE,
            log.endOffset());
    assertThat(log.endOffset() == 30 || Completeness.loss(evidence).isPresent())
        .as("damaged: " + file)
        .isTrue();
    for (int i = 0; i < log.endOffset(); i++) {
      byte[] found;
      try {
        found = LogFixture.bytes(log.readSpan(i, 1, log.endOffset()));
      } catch (io.dure.base.DiskException reported) {
        continue; // recovery reads nothing below the recovery point
      }
      assertThat(found).isEqualTo(batches.get(i));
    }
  }

  private static void damage(SimDisk disk, String file, SimRng rng) {
    int size = disk.contents(file).length;
    switch (rng.below(3)) {
      case 0 -> disk.delete(file);
      case 1 -> disk.open(file).resize(rng.below(size + 1));
      default -> {
        if (size > 0) {
          disk.flipBit(file, rng.below(size), rng.below(8));
        }
      }
    }
  }

  static LongStream seeds() {
    return Seeds.fromProperties(300);
  }
}
