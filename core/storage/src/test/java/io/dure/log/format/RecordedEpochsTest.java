package io.dure.log.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.log.PartitionLog;
import io.dure.log.index.LogFiles;
import io.dure.log.settings.LogSettings;
import io.dure.sim.Seeds;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that recovery verifies the epochs of batches past the recovery point against the epoch
 * file.
 */
class RecordedEpochsTest {
  private static final String DIRECTORY = "orders-0";
  private static final String SEGMENT = DIRECTORY + "/00000000000000000000.log";
  private static final String EPOCHS = DIRECTORY + "/leader-epochs";
  private static final LogSettings SETTINGS = LogSettings.DEFAULT;
  private static final int BATCH_BYTES = LogFixture.batch(1, 100, 0).remaining();

  private static final int ADOPTED_EPOCH = 8;

  private SimDisk disk = new SimDisk(new SimRng(7));
  private PartitionLog log =
      PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), SETTINGS, 0, ADOPTED_EPOCH);

  private void append(int... epochs) {
    for (int epoch : epochs) {
      log.appendAsLeader(LogFixture.batch(1, 100, 0), epoch, 0);
    }
  }

  private void appendAndFlush(int... epochs) {
    append(epochs);
    LogFixture.flush(log);
  }

  private void setEpoch(int batch, int epoch) {
    disk.overwrite(
        SEGMENT, batch * BATCH_BYTES + 12L, ByteBuffer.allocate(4).putInt(epoch).array());
  }

  private void reopen() {
    log = PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), SETTINGS, 0, ADOPTED_EPOCH);
  }

  /** Simulates a power loss after the segment, but not the epoch file, has reached the disk. */
  private void losePowerAfterSegmentFlush() {
    try (DiskFile segment = disk.open(SEGMENT)) {
      segment.flush();
    }
    byte[] durable = bytesOf(disk.durableFile(EPOCHS).orElseThrow());
    disk.crash();
    replaceEpochFile(durable);
  }

  private void assertEpochFileIsDurable() {
    assertThat(disk.durableFile(EPOCHS)).contains(ByteBuffer.wrap(disk.contents(EPOCHS)));
  }

  private static byte[] bytesOf(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.duplicate().get(bytes);
    return bytes;
  }

  private void replaceEpochFile(byte[] content) {
    try (DiskFile file = disk.open(EPOCHS)) {
      file.resize(0);
      file.write(0, ByteBuffer.wrap(content));
      file.flush();
    }
  }

  @Test
  void raisedEpochOfLastBatchIsNotAccepted() {
    appendAndFlush(2, 2, 2);
    disk.crash();
    setEpoch(2, 3);

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(2, 2));
  }

  @Test
  void epochOfLastBatchThatWasNeverAdoptedIsDamage() {
    appendAndFlush(2, 2, 2);
    disk.crash();
    setEpoch(2, ADOPTED_EPOCH + 1);

    reopen();

    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void epochThatIsNotAdoptedYetIsDurableBeforeItsFirstBatch() {
    appendAndFlush(2);
    append(ADOPTED_EPOCH + 1);
    losePowerAfterSegmentFlush();

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(ADOPTED_EPOCH + 1, 2));
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void loweredEpochOfLastBatchIsDamage() {
    appendAndFlush(2, 2);
    appendAndFlush(3);
    losePowerAfterSegmentFlush();
    setEpoch(2, 2);

    reopen();

    assertThat(log.endOffset()).isEqualTo(2);
    assertThat(log.incompleteReason()).isPresent();
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 6})
  void raisedEpochBeforeAnotherFlushedBatchIsDamage(int nextEpoch) {
    appendAndFlush(2, 2, nextEpoch);
    disk.crash();
    setEpoch(1, 3);

    reopen();

    assertThat(log.endOffset()).isEqualTo(1);
    assertThat(log.incompleteReason()).isPresent();
  }

  @Test
  void batchThatReachedDiskBeforeEpochFileIsTornWrite() {
    appendAndFlush(2, 2);
    append(2, 3, 3);
    losePowerAfterSegmentFlush();

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(2, 3));
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void flushOfNewEpochIncludesEpochFile() {
    appendAndFlush(2);
    appendAndFlush(3);
    assertEpochFileIsDurable();
    append(4);
    log.flushRecords();
    assertEpochFileIsDurable();
    losePowerAfterSegmentFlush();

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(4, 3));
  }

  @Test
  void flushAfterProcessCrashIncludesEpochFile() {
    appendAndFlush(2);
    append(3);
    disk.crashProcess();
    reopen();
    LogFixture.flush(log);
    assertEpochFileIsDurable();
    losePowerAfterSegmentFlush();

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(3, 2));
  }

  @Test
  void onlyFirstFlushOfEpochCostsAnExtraFlush() {
    appendAndFlush(2);
    long before = disk.flushes();
    appendAndFlush(2);
    assertThat(disk.flushes() - before).isEqualTo(1);
    appendAndFlush(3);
    assertThat(disk.flushes() - before).isEqualTo(3);
  }

  @Test
  void truncatedEpochDoesNotContradictLaterBatches() {
    appendAndFlush(2, 4);
    log.truncateTo(1);
    append(2, 2);
    losePowerAfterSegmentFlush();

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(2, 3));
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void damagedEpochFileLosesNoRecordAndIsRewritten() {
    appendAndFlush(2, 2, 3);
    byte[] written = disk.contents(EPOCHS);
    for (int position = 0; position < written.length; position++) {
      disk.crash();
      disk.flipBit(EPOCHS, position, position % 8);

      reopen();

      assertThat(log.history().position()).isEqualTo(new LogPosition(3, 3));
      assertThat(log.incompleteReason()).isEmpty();
      LogFixture.flush(log);
      assertThat(disk.contents(EPOCHS)).isEqualTo(written);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingOrUnreadableEpochFileLosesNoRecord(boolean missing) {
    appendAndFlush(2, 2, 3);
    byte[] written = disk.contents(EPOCHS);
    disk.crash();
    if (missing) {
      disk.lose(EPOCHS);
    } else {
      disk.failPermanently(EPOCHS, 0, 1);
    }

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(3, 3));
    append(3);
    assertThat(disk.contents(EPOCHS)).isEqualTo(written);
  }

  @Test
  void earlierEpochFileDoesNotOverrideRecoveryPoint() {
    appendAndFlush(2);
    byte[] earlier = disk.contents(EPOCHS);
    appendAndFlush(3);
    log.releaseIdleResources();
    appendAndFlush(3);
    disk.crashProcess();
    replaceEpochFile(earlier);

    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(3, 3));
    assertThat(log.incompleteReason()).isEmpty();
  }

  @Test
  void logWithoutAnEpochFileGetsOne() {
    appendAndFlush(2);
    appendAndFlush(2);
    log.close();
    disk.delete(EPOCHS);
    disk.flushDirectory(DIRECTORY);

    log =
        PartitionLog.open(
            LogFiles.standalone(disk, DIRECTORY), LogSettings.DEFAULT, 0, ADOPTED_EPOCH);
    appendAndFlush(3);
    assertThat(disk.exists(EPOCHS)).isTrue();
    losePowerAfterSegmentFlush();
    reopen();

    assertThat(log.history().position()).isEqualTo(new LogPosition(3, 3));
  }

  /** After a truncation or a reset, a follower may replicate a lower epoch than it had before. */
  @ParameterizedTest(name = "seed {0}")
  @Tag("seeds")
  @MethodSource("seeds")
  void crashesKeepFlushedBatchesAndAreNeverDamage(long seed) {
    var rng = new SimRng(seed);
    disk = new SimDisk(rng.split());
    LogSettings settings =
        Modified.of(SETTINGS)
            .with(LogSettings::segmentBytes, 1_000 + rng.below(3_000))
            .with(LogSettings::checkpointBytes, 1 + rng.below(5_000))
            .get();
    log = PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), settings, 0, ADOPTED_EPOCH);
    for (int step = 0; step < 300; step++) {
      EpochHistory history = log.history();
      switch (rng.below(12)) {
        case 0, 1 -> LogFixture.flush(log);
        case 2 -> log.truncateTo(Math.max(history.start(), history.end() - rng.below(5)));
        case 3 -> {
          if (rng.below(4) == 0) {
            log.resetTo(Math.max(0, history.end() - 5 + rng.below(10)));
          }
        }
        case 4, 5 -> {
          long kept = log.flushedEnd();
          if (rng.below(2) == 0) {
            disk.crash();
          } else {
            disk.crashProcess();
            kept = history.end();
          }
          log = PartitionLog.open(LogFiles.standalone(disk, DIRECTORY), settings, 0, ADOPTED_EPOCH);
          assertThat(log.incompleteReason()).isEmpty();
          assertThat(log.endOffset()).isGreaterThanOrEqualTo(kept);
          assertThat(epochs(history))
              .containsSequence(epochs(log.history()).toArray(Integer[]::new));
        }
        default ->
            append(Math.max(0, history.lastEpoch()) + (rng.below(2) == 0 ? rng.below(4) : 0));
      }
    }
  }

  /** Returns the epoch of each offset, preceded by a -1 that marks the start. */
  private static List<Integer> epochs(EpochHistory history) {
    List<Integer> epochs = new ArrayList<>(List.of(-1));
    LongStream.range(history.start(), history.end()).forEach(at -> epochs.add(history.epochAt(at)));
    return epochs;
  }

  static LongStream seeds() {
    return Seeds.fromProperties(200);
  }
}
