package io.dure.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Disk;
import io.dure.base.DiskFile;
import io.dure.base.Modified;
import io.dure.log.compaction.Compaction;
import io.dure.log.compaction.CompactionLimits;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogFixture;
import io.dure.log.format.LogRecord;
import io.dure.log.settings.CompactionSettings;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests that a pinned view keeps the records of its moment, and no file longer than that. */
class LogViewTest {
  private static final int RECORDS = 12;

  /** A segment has three batches. */
  private static final LogSettings SETTINGS =
      Modified.of(LogSettings.DEFAULT)
          .with(LogSettings::segmentBytes, 600)
          .with(
              LogSettings::compactionSettings,
              new CompactionSettings(true, 0, 0, Long.MAX_VALUE, 0))
          .get();

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final List<DiskFile> opened = new ArrayList<>();
  private final PartitionLog log = PartitionLog.open(observed(), "t-0", SETTINGS);
  private final LogView view;
  private long nowMs;

  LogViewTest() {
    append(RECORDS);
    view = log.view();
    view.pin();
  }

  private Disk observed() {
    return (Disk)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Disk.class},
            (_, method, arguments) -> {
              if (!method.getName().equals("open")) {
                return method.invoke(disk, arguments);
              }
              opened.add(disk.open((String) arguments[0]));
              return opened.getLast();
            });
  }

  private long openFiles() {
    return opened.stream().filter(SimDisk::isOpen).count();
  }

  /** Appends records with one key, and begins a new segment. */
  private void append(int count) {
    for (int i = 0; i < count; i++) {
      var batch = new BatchBuilder().add("key".getBytes(UTF_8), Optional.of(new byte[100]), 1);
      log.appendAsLeader(batch.build(), 1, 1);
    }
    log.rollIfActive(log.endOffset() - 1);
    settle();
  }

  /** Deletes and closes all files that the log no longer needs. */
  private void settle() {
    LogFixture.flush(log);
    LogFixture.flush(log);
    for (int i = 0; i < 4; i++) {
      nowMs += LogState.UNUSED_MS;
      log.takeExpiredFiles(nowMs).forEach(DiskFile::close);
    }
  }

  private void compact() {
    log.producers().committedTo(log.endOffset());
    Compaction compaction =
        log.beginCompaction(log.endOffset(), 1_000, CompactionLimits.MAX, Long.MAX_VALUE)
            .orElseThrow();
    while (!compaction.isDone()) {
      compaction.work();
      if (compaction.isReady()) {
        log.swap(compaction);
      }
    }
    log.compacted(compaction);
    settle();
  }

  private void deleteBefore(long offset) {
    log.moveStart(offset);
    settle();
  }

  private static List<Long> offsets(LogView of, long from, long end) {
    List<Long> offsets = new ArrayList<>();
    for (LogView.Extent extent : of.extents(from, end, Long.MAX_VALUE, true)) {
      var bytes = ByteBuffer.allocate(extent.limit() - extent.position());
      extent.file().read(extent.position(), bytes);
      LogRecord.in(bytes.flip()).forEach(it -> offsets.add(it.offset()));
    }
    return offsets.stream().filter(it -> it >= from && it < end).toList();
  }

  private void assertComplete(long from) {
    assertThat(view.isPinned()).isTrue();
    assertThat(offsets(view, from, RECORDS))
        .isEqualTo(LongStream.range(from, RECORDS).boxed().toList());
  }

  private Damage damageFirstBatch() {
    disk.flipBit("t-0/00000000000000000000.log", 100, 1);
    List<Damage> found = new ArrayList<>();
    try (SegmentScrub scrub = log.repair().scrub(0).orElseThrow()) {
      while (!scrub.isDone()) {
        scrub.work().ifPresent(found::add);
      }
    }
    assertThat(log.repair().recordDamage(found.getFirst())).isTrue();
    return found.getFirst();
  }

  @Test
  void deletedRecordsRemainUntilTheReaderHasPassedThem() {
    deleteBefore(4);
    deleteBefore(RECORDS);
    assertThat(disk.files()).doesNotContain("t-0/00000000000000000000.log");

    assertThat(view.start()).isZero();
    assertComplete(0);
    assertThat(openFiles()).isEqualTo(4);
    assertComplete(7);
    settle();
    assertThat(openFiles()).isEqualTo(2);
    assertThat(view.extents(6, RECORDS, 1, true)).isEmpty();

    view.unpin();
    settle();
    assertThat(openFiles()).isZero();
  }

  @Test
  void originalsSurviveRepeatedCompactionAndRetention() {
    assertThat(view.extents(1, RECORDS, 1, true)).hasSize(1);
    append(3);
    compact();
    assertThat(offsets(log.view(), 0, log.endOffset())).containsExactly(14L);
    assertComplete(1);

    append(3);
    compact();
    assertComplete(4);
    deleteBefore(log.endOffset());

    assertComplete(4);
    settle();
    assertThat(openFiles()).as("only the originals").isEqualTo(3);
  }

  @Test
  void readerCanReturnToOffsetsThatTheLogStillHas() {
    assertComplete(7);
    assertComplete(0);

    deleteBefore(RECORDS);

    assertComplete(0);
  }

  @Test
  void readerCannotReturnToOffsetsThatWereCompactedAfterItHadPassedThem() {
    assertComplete(7);

    compact();

    assertThat(view.extents(0, RECORDS, 1, true)).isEmpty();
    assertComplete(7);
  }

  @Test
  void newPinReleasesThePreviousOne() {
    deleteBefore(6);
    LogView next = log.view();
    next.pin();
    view.unpin();
    settle();

    assertThat(view.isPinned()).isFalse();
    assertThat(next.isPinned()).isTrue();
    assertThat(openFiles()).isZero();
  }

  @Test
  void truncationAndResetEndThePin() {
    deleteBefore(6);
    log.truncateTo(10);
    settle();
    assertThat(view.isPinned()).isFalse();
    assertThat(openFiles()).isZero();

    LogView next = log.view();
    next.pin();
    log.resetTo(50);
    assertThat(next.isPinned()).isFalse();
  }

  @Test
  void closedLogLeavesNoFileOpen() {
    deleteBefore(3);
    log.moveStart(9);

    log.closeWithoutFlush();

    assertThat(openFiles()).isZero();
  }

  @Test
  void pinEndsInsteadOfUsingTheLastFileDescriptors() {
    disk.outOfFiles(true);

    log.moveStart(9);

    assertThat(view.isPinned()).isFalse();
    assertThat(view.keepsFiles()).isFalse();
  }

  @Test
  void repairInPlaceIsVisibleToTheView() {
    ByteBuffer original = log.repair().readAsWritten(0, 1).orElseThrow().bytes();
    ByteBuffer copy = ByteBuffer.allocate(original.remaining()).put(original).flip();

    log.repair().prepareRepair(damageFirstBatch(), copy).orElseThrow().run();

    assertComplete(0);
  }

  @Test
  void repairThatOverwritesDeletedRecordsEndsThePin() {
    Damage damage = damageFirstBatch();
    log.moveStart(damage.end());
    log.repair().dropIfDeleted(damage);

    log.repair().prepareRepair(damage, ByteBuffer.allocate(0)).orElseThrow().run();

    assertThat(view.isPinned()).isFalse();
  }
}
