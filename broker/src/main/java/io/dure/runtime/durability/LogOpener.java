package io.dure.runtime.durability;

import io.dure.base.Disk;
import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.durability.Evidence.Unflushed;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchFormat;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import io.dure.log.settings.LogSettings;
import io.dure.replication.ReplicaState;
import io.dure.runtime.storage.ReplicaStates;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Opens the log of a replica after a stop of any kind, in four steps: recover the segments, replay
 * the journal, collect the {@link Evidence}, and record what the next start could not find again.
 * Blocks.
 */
public record LogOpener(Disk disk, ReplicaStates states, Journal journal) {
  /**
   * @param state the epochs that are stored for the replica
   * @param storedEnd the end (exclusive) that is stored for the log
   */
  public OpenedLog open(
      PartitionId id, String folder, LogSettings settings, ReplicaState state, long storedEnd) {
    PartitionLog log = PartitionLog.open(disk, folder, settings, storedEnd, state.epoch());
    Unflushed unflushed = replayJournal(id, folder, log);
    var evidence =
        new Evidence(
            state, storedEnd, states.stoppedCleanly(), log.lacks(), unflushed, log.endOffset());
    var opened = new OpenedLog(id, folder, log, evidence);
    preserveEvidence(opened);
    return opened;
  }

  /**
   * Appends what the journal holds beyond the end of the log. This does not depend on how the
   * previous process ended: nothing proves that the page cache has survived it.
   */
  private Unflushed replayJournal(PartitionId id, String folder, PartitionLog log) {
    Optional<UnflushedMark> mark = UnflushedMark.read(disk, folder);
    if (mark.isEmpty()) {
      return Unflushed.NONE;
    }
    if (mark.get().journal().isEmpty()) {
      return Unflushed.MEMORY;
    }
    Optional<Stream<ByteBuffer>> entries =
        journal.recovered(id, mark.get().journal().getAsLong(), log.endOffset());
    return entries.isPresent() && entries.get().allMatch(batches -> append(log, batches))
        ? Unflushed.REPLAYED
        : Unflushed.JOURNAL_DAMAGED;
  }

  /** Appends the batches that the log lacks. Returns false if they do not continue the log. */
  private static boolean append(PartitionLog log, ByteBuffer batches) {
    for (int at = 0; at < batches.limit(); at += (int) BatchFormat.sizeBytes(batches, at)) {
      long from = BatchFormat.baseOffset(batches, at);
      long end = BatchFormat.endOffset(batches, at);
      int epoch = BatchFormat.leaderEpoch(batches, at);
      if (end <= log.endOffset()) {
        continue;
      }
      if (from != log.endOffset() || epoch < log.history().lastEpoch()) {
        return false;
      }
      ByteBuffer batch = batches.slice(at, (int) BatchFormat.sizeBytes(batches, at));
      log.append(
          new BatchSpan(
              batch.asReadOnlyBuffer(), from, end, List.of(new EpochHistory.Entry(epoch, from))));
    }
    return true;
  }

  /**
   * An incomplete replica begins to copy at once, and its log may then reach the stored end or the
   * journal's entries with other records. So the finding is made durable first.
   */
  private void preserveEvidence(OpenedLog opened) {
    Evidence evidence = opened.evidence();
    if (Completeness.of(evidence) == Completeness.LOG_TOO_SHORT) {
      opened.log().markIncomplete(opened.loss().orElseThrow());
    }
    if (evidence.unflushed() == Unflushed.JOURNAL_DAMAGED) {
      opened.log().flushRecords();
      UnflushedMark.LOST.write(disk, opened.folder());
    }
    if (evidence.unflushed() != Unflushed.REPLAYED) {
      journal.forget(opened.id());
    }
  }
}
