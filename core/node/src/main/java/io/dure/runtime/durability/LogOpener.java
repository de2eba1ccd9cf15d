package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.JoinedEpoch;
import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.durability.Evidence.Unflushed;
import io.dure.log.PartitionLog;
import io.dure.log.format.EpochHistory;
import io.dure.log.index.LogFiles;
import io.dure.log.recovery.EpochFile;
import io.dure.log.settings.LogSettings;
import io.dure.replication.ReplicaState;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.storage.LogDirectory;
import io.dure.runtime.storage.NewDirectories;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Opens the log of a replica after a clean or unclean shutdown, in four steps: recover the
 * segments, replay the journal, collect the {@link Evidence}, and persist the findings that the
 * next startup could not reproduce. All methods block.
 */
public record LogOpener(
    Disk disk,
    ReplicaStates states,
    Journal journal,
    NewDirectories newDirectories,
    BiFunction<Disk, String, LogFiles> logFiles) {
  /**
   * Opens a log. A partition that has no directory gets one when it first stores something.
   *
   * @param state the stored epochs of the replica
   * @param storedEnd the stored end offset (exclusive) of the log
   */
  public OpenedLog open(
      PartitionId id, String directory, LogSettings settings, ReplicaState state, long storedEnd) {
    var files = new LogDirectory(disk, newDirectories, directory, id.topic());
    if (id.equals(PartitionId.METADATA)) {
      files.create(); // it also holds the snapshots
    }
    PartitionLog log =
        PartitionLog.open(logFiles.apply(files, directory), settings, storedEnd, state.epoch());
    Unflushed unflushed = replayJournal(id, UnflushedMark.read(files, directory), log);
    if (unflushed == Unflushed.NONE || unflushed == Unflushed.REPLAYED) {
      replayWithoutMark(id, log, state.epoch());
    }
    var evidence =
        new Evidence(
            state,
            storedEnd,
            states.stoppedCleanly(),
            log.incompleteReason(),
            unflushed,
            log.endOffset());
    var opened =
        new OpenedLog(
            id, directory, files, log, evidence, unjoinedEpoch(files, directory, log, state));
    preserveEvidence(opened);
    return opened;
  }

  /**
   * Compares the log with the stored state. No checksum covers the epoch of a batch, so only the
   * epochs in the {@link EpochFile} count: a flipped bit must not win an election.
   */
  private static OptionalInt unjoinedEpoch(
      Disk files, String directory, PartitionLog log, ReplicaState state) {
    int joined = JoinedEpoch.last(state.joinedEpoch());
    int last = log.history().lastEpoch();
    if (last <= joined) {
      return OptionalInt.empty();
    }
    return new EpochFile(files, directory)
        .read().orElse(List.of()).stream()
            .mapToInt(EpochHistory.Entry::epoch)
            .filter(epoch -> epoch > joined && epoch <= last)
            .max();
  }

  /**
   * Appends the journal entries beyond the end of the log. This is done however the previous
   * process exited, because there is no proof that the page cache survived.
   */
  private Unflushed replayJournal(PartitionId id, Optional<UnflushedMark> mark, PartitionLog log) {
    if (mark.isEmpty()) {
      return Unflushed.NONE;
    }
    if (mark.get().journal().isEmpty()) {
      return Unflushed.MEMORY;
    }
    Optional<Stream<ByteBuffer>> entries =
        journal.recovered(id, mark.get().journal().getAsLong(), log.endOffset());
    return entries.isPresent() && new JournalReplay(log, Integer.MAX_VALUE).appendAll(entries.get())
        ? Unflushed.REPLAYED
        : Unflushed.JOURNAL_DAMAGED;
  }

  /**
   * Recovers the records of a log whose mark is lost or outdated. Only a later leader truncates
   * records, so the entries that continue the log in its adopted epoch are valid under any mark.
   */
  private void replayWithoutMark(PartitionId id, PartitionLog log, int adoptedEpoch) {
    int epoch = log.history().lastEpoch();
    long end = log.endOffset();
    if (epoch < adoptedEpoch) {
      return;
    }
    new JournalReplay(log, epoch).appendFitting(journal.recoveredUnderAnyMark(id, end));
    if (log.endOffset() > end) {
      log.flushRecords(); // no mark keeps these entries in the journal
    }
  }

  /**
   * Makes a detected loss durable. An incomplete replica starts replicating immediately, after
   * which its log may reach the stored end offset or the journal entries with different records.
   */
  private void preserveEvidence(OpenedLog opened) {
    Evidence evidence = opened.evidence();
    if (Completeness.of(evidence) == Completeness.LOG_TOO_SHORT) {
      opened.log().markIncomplete(opened.loss().orElseThrow());
    }
    if (evidence.unflushed() == Unflushed.JOURNAL_DAMAGED) {
      opened.log().flushRecords();
      UnflushedMark.LOST.write(disk, opened.directory());
    }
    if (evidence.unflushed() != Unflushed.REPLAYED) {
      journal.forget(opened.id());
    }
  }
}
