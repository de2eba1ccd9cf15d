package io.dure.log.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.log.LogState;
import io.dure.log.PartitionLog;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.LogFixture;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests that the file of a deleted segment stays open for its readers for a grace period, and is
 * then closed to free its disk space.
 */
class DeletedFilesTest {
  private final DeletedFiles deleted = new DeletedFiles();
  private final DiskFile file = new SimDisk(new SimRng(1)).open("a");

  @Test
  void deletedFileIsClosedAfterGracePeriod() {
    deleted.add(file);

    deleted.takeExpired(5_000, _ -> false).forEach(DiskFile::close);
    deleted.takeExpired(5_000 + DeletedFiles.HELD_MS - 1, _ -> false).forEach(DiskFile::close);
    assertThat(file.size()).isZero();

    deleted.takeExpired(5_000 + DeletedFiles.HELD_MS, _ -> false).forEach(DiskFile::close);
    assertThatThrownBy(file::size).hasMessageContaining("closed");
    deleted.takeExpired(5_000 + 2 * DeletedFiles.HELD_MS, _ -> false).forEach(DiskFile::close);
  }

  @Test
  void closeAllClosesEveryFile() {
    DiskFile other = new SimDisk(new SimRng(1)).open("b");
    deleted.add(file);
    deleted.takeExpired(0, _ -> false).forEach(DiskFile::close);
    deleted.add(other);

    deleted.closeAll(DiskFile::close);

    assertThatThrownBy(file::size).hasMessageContaining("closed");
    assertThatThrownBy(other::size).hasMessageContaining("closed");
  }

  // ---- segments removed from a log

  private static final LogSettings SMALL =
      Modified.of(LogSettings.DEFAULT)
          .with(LogSettings::segmentBytes, 300)
          .with(
              LogSettings::compactionSettings,
              new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
          .get();

  private final PartitionLog log = PartitionLog.open(new SimDisk(new SimRng(2)), "t-0", SMALL);

  /** Appends five segments of one record each, all with the same key, and reads a slice of each. */
  private List<LogSlice> fiveSegments() {
    for (int i = 0; i < 5; i++) {
      log.appendAsLeader(LogFixture.batch(1, 200, i), 1, 0);
    }
    LogFixture.flush(log);
    return LongStream.range(0, 5).mapToObj(offset -> log.read(offset, 300, 5)).toList();
  }

  private void passGracePeriod() {
    log.takeExpiredFiles(0).forEach(DiskFile::close);
    log.takeExpiredFiles(DeletedFiles.HELD_MS).forEach(DiskFile::close);
  }

  private static boolean isClosed(LogSlice slice) {
    try {
      return slice.file().size() < 0;
    } catch (RuntimeException e) {
      return String.valueOf(e.getMessage()).contains("closed");
    }
  }

  @Test
  void truncatedSegmentsAreClosed() {
    List<LogSlice> slices = fiveSegments();

    log.truncateTo(2);
    assertThat(slices).noneMatch(DeletedFilesTest::isClosed);

    passGracePeriod();
    assertThat(slices.stream().map(DeletedFilesTest::isClosed))
        .containsExactly(false, false, false, true, true); // the third segment is now active
  }

  @Test
  void compactedSegmentsAreClosed() {
    List<LogSlice> slices = fiveSegments();

    Compaction running =
        log.beginCompaction(5, 1_000, CompactionLimits.MAX, Long.MAX_VALUE).orElseThrow();
    while (!running.isDone()) {
      if (running.isReady()) {
        assertThat(log.swap(running)).isTrue();
      } else {
        running.work();
      }
    }
    log.compacted(running);
    assertThat(slices).noneMatch(DeletedFilesTest::isClosed);

    passGracePeriod();
    assertThat(slices.stream().map(DeletedFilesTest::isClosed))
        .containsExactly(
            true, true, true, false, false); // the fourth segment has nothing to remove
  }

  // ---- unused segments of a log

  @Test
  void unusedSegmentsAreClosedAndReopenedOnDemand() {
    log.takeExpiredFiles(0).forEach(DiskFile::close);
    List<LogSlice> slices = fiveSegments();

    log.takeExpiredFiles(LogState.UNUSED_MS).forEach(DiskFile::close);
    log.read(3, 300, 5);
    log.takeExpiredFiles(2 * LogState.UNUSED_MS).forEach(DiskFile::close);
    assertThat(slices).noneMatch(DeletedFilesTest::isClosed);
    log.takeExpiredFiles(2 * LogState.UNUSED_MS + DeletedFiles.HELD_MS).forEach(DiskFile::close);

    assertThat(slices.stream().map(DeletedFilesTest::isClosed))
        .containsExactly(true, true, true, false, true);
    assertThat(log.readSpan(0, 300, 5).from()).isZero();
    log.appendAsLeader(LogFixture.batch(1, 20, 5), 1, 0);
    assertThat(log.endOffset()).isEqualTo(6);
  }

  @Test
  void unflushedSegmentStaysOpen() {
    log.appendAsLeader(LogFixture.batch(1, 20, 0), 1, 0);
    LogSlice slice = log.read(0, 300, 1);

    for (int i = 0; i < 5; i++) {
      log.takeExpiredFiles(i * LogState.UNUSED_MS).forEach(DiskFile::close);
    }

    assertThat(isClosed(slice)).isFalse();
  }

  @Test
  void unusedSegmentsCloseSoonerWhenDescriptorsAreExhausted() {
    var disk = new SimDisk(new SimRng(3));
    PartitionLog quiet = PartitionLog.open(disk, "t-1", SMALL);
    quiet.appendAsLeader(LogFixture.batch(1, 20, 0), 1, 0);
    LogFixture.flush(quiet);
    LogSlice slice = quiet.read(0, 300, 1);
    disk.outOfFiles(true);

    for (int i = 0; i < 4; i++) {
      quiet.takeExpiredFiles(i * LogState.UNUSED_LOW_DESCRIPTORS_MS).forEach(DiskFile::close);
    }

    assertThat(isClosed(slice)).isTrue();
  }
}
