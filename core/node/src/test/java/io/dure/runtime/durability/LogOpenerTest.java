package io.dure.runtime.durability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogFixture;
import io.dure.log.format.TxnMarker;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.settings.LogSettings;
import io.dure.memory.MemoryBudget;
import io.dure.replication.ReplicaState;
import io.dure.runtime.loop.ManualFlushes;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.states.UnreadableFileRewrite;
import io.dure.runtime.storage.NewDirectories;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Tests the comparison of a log with its stored state and with the journal. */
class LogOpenerTest {
  private static final PartitionId ID = new PartitionId(new TopicId(new UUID(1, 2)), 0);
  private static final String DIRECTORY = "t-0";
  private static final int EPOCH = 4;

  private final SimDisk disk = new SimDisk(new SimRng(1));
  private final ManualFlushes flushes = new ManualFlushes();
  private final LogSettings settings = LogSettings.DEFAULT;

  /** Opens the log as a new process does after a power failure. */
  private OpenedLog restart(ReplicaState stored) {
    disk.restore(disk.copy());
    var opener =
        new LogOpener(
            disk,
            ReplicaStates.open(disk, flushes),
            journal(),
            new NewDirectories(disk),
            LogFiles::standalone);
    return opener.open(ID, DIRECTORY, settings, stored, 0);
  }

  private Journal journal() {
    return Journal.open(
        disk, flushes, new JournalSettings(20_000, 1, 10_000), MemoryBudget.unlimited());
  }

  private PartitionLog logWithOneFlushedRecord() {
    PartitionLog log = restart(ReplicaState.INITIAL).log();
    log.appendAsLeader(LogFixture.batch(1, 10, 0), EPOCH, 0);
    log.flushRecords();
    return log;
  }

  /** Writes a second record, which only the journal makes durable. Returns the missing mark. */
  private UnflushedMark writeUnmarkedEntry(int epoch) {
    PartitionLog log = logWithOneFlushedRecord();
    log.appendAsLeader(LogFixture.batch(1, 10, 0), epoch, 0);
    BatchSpan second = log.readSpan(1, 1_000, 2);
    Journal journal = journal();
    long mark = journal.newMark();
    journal.add(ID, mark, 2, List.of(second.bytes()), new DirectLoop(), _ -> {});
    flushes.runAll();
    return new UnflushedMark(disk.bootId(), OptionalLong.of(mark));
  }

  @Test
  void logAheadOfStoredStateReportsItsEpochAndIsNotExcluded() {
    logWithOneFlushedRecord();

    OpenedLog opened = restart(new ReplicaState(1, 1));

    assertThat(opened.unjoinedEpoch()).hasValue(EPOCH);
    assertThat(opened.loss()).isEmpty();
    assertThat(restart(new ReplicaState(EPOCH, EPOCH)).unjoinedEpoch()).isEmpty();
  }

  @Test
  void epochWithoutChecksumIsNotReported() {
    logWithOneFlushedRecord();
    disk.delete(DIRECTORY + "/leader-epochs"); // as in a log of storage version 0
    disk.flushDirectory(DIRECTORY);
    disk.flipBit(DIRECTORY + "/00000000000000000000.log", 15, 1);

    OpenedLog opened = restart(new ReplicaState(EPOCH, EPOCH));

    assertThat(opened.log().history().lastEpoch()).isGreaterThan(EPOCH);
    assertThat(opened.unjoinedEpoch()).isEmpty();
  }

  @Test
  void markedEntryStartsEpochEvenWithoutReboot() {
    writeUnmarkedEntry(EPOCH + 1).write(disk, DIRECTORY);

    assertThat(restart(new ReplicaState(EPOCH + 1, EPOCH + 1)).log().endOffset()).isEqualTo(2);
  }

  @Test
  void unmarkedEntryOfAdoptedEpochIsReplayedAndFlushed() {
    writeUnmarkedEntry(EPOCH);

    assertThat(restart(new ReplicaState(EPOCH, EPOCH)).log().endOffset()).isEqualTo(2);
    assertThat(restart(new ReplicaState(EPOCH + 1, EPOCH)).log().endOffset()).isEqualTo(2);
  }

  @Test
  void unmarkedEntryIsNotReplayedInLaterEpoch() {
    writeUnmarkedEntry(EPOCH);

    assertThat(restart(new ReplicaState(EPOCH + 1, EPOCH + 1)).log().endOffset()).isEqualTo(1);
  }

  /** The entry may continue different records that were truncated together with it. */
  @Test
  void unmarkedEntryDoesNotStartEpoch() {
    writeUnmarkedEntry(EPOCH + 1);

    assertThat(restart(new ReplicaState(EPOCH, EPOCH)).log().endOffset()).isEqualTo(1);
  }

  @Test
  void powerLossWhileTheMarkIsWrittenLeavesTheReplicaComplete() {
    logWithOneFlushedRecord();
    for (int attempt = 0; attempt < 60; attempt++) {
      var mark = new UnflushedMark(disk.bootId(), OptionalLong.of(journal().newMark()));
      disk.failFlushAfter(attempt % 3);
      assertThatThrownBy(() -> mark.write(disk, DIRECTORY)).isInstanceOf(DiskException.class);
      disk.crash();

      assertThat(UnflushedMark.read(disk, DIRECTORY)).isIn(Optional.empty(), Optional.of(mark));
      UnflushedMark.delete(disk, DIRECTORY);
    }
  }

  @Test
  void unreadableEndOfTheAbortedIndexDoesNotPreventAppendsAfterARestart() {
    PartitionLog log = logWithOneFlushedRecord();
    abort(log, 1);
    log.close();
    disk.failReads(DIRECTORY + "/00000000000000000000.txnindex", 0, 1);

    log = UnreadableFileRewrite.opening(disk, () -> PartitionLog.open(disk, DIRECTORY, settings));
    abort(log, 2);
    log.close();

    assertThat(PartitionLog.open(disk, DIRECTORY, settings).abortedIn(0, 5))
        .extracting(AbortedTxn::producerId)
        .containsExactly(1L, 2L);
  }

  private static void abort(PartitionLog log, long producer) {
    ByteBuffer batch = LogFixture.batch(1, producer, 0, 0);
    LogFixture.transactional(batch, producer, 0, 0);
    log.appendAsLeader(batch, EPOCH, 0);
    log.appendAsLeader(
        ControlBatch.of(new TxnMarker(producer, (short) 0, 1, false, (short) 1), 0), EPOCH, 0);
  }
}
