package io.dure.backup.upload;

import io.dure.backup.format.ChunkFooter.SeriesState;
import io.dure.backup.format.ChunkScan;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.upload.UploadedEnd.Tip;
import io.dure.base.PartitionId;
import io.dure.log.LogView;
import io.dure.log.format.EpochHistory;
import io.dure.log.segment.AbortedTxn;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.runtime.partition.api.BackupLog;
import java.util.List;
import java.util.Optional;

/**
 * The next chunk of a partition. It is planned on the partition's event loop, and written on
 * another thread.
 *
 * @param before the state of the series, whose history already extends to the target
 */
record ChunkPlan(
    PartitionId partition,
    ChunkSeries series,
    SeriesState before,
    long logStart,
    long from,
    List<LogView.Extent> extents,
    long lastStable,
    List<AbortedTxn> aborted) {
  /**
   * The records to upload.
   *
   * @param end a committed offset that no compaction of the view has passed
   * @param mayRestart whether a series that has outgrown its log is replaced now
   */
  record Target(LogView view, long end, BackupFloor floor, boolean mayRestart) {}

  /**
   * Returns the next chunk, or empty if the series already ends at the target.
   *
   * @param minNumber the lowest number of a new series
   */
  static Optional<ChunkPlan> next(
      PartitionId id,
      BackupLog log,
      UploadedEnd uploaded,
      Target target,
      long minNumber,
      int chunkBytes,
      boolean usesIndex) {
    LogView view = target.view();
    EpochHistory local = view.history(log.epoch(), target.end());
    RemoteRange remote = log.remoteRange();
    Optional<Tip> tip =
        uploaded
            .tip()
            .filter(it -> canContinue(it, local, target, log.epoch(), remote))
            .filter(it ->
                !(target.mayRestart()
                    && log.isCompacted()
                    && it.state().bytes() > 2 * log.sizeBytes() + chunkBytes));
    long from = tip.map(it -> it.chunk().end()).orElse(local.start());
    if (from == target.end()) {
      return Optional.empty();
    }
    long number =
        Math.max(
            minNumber, Math.max(uploaded.highest().number(), target.floor().series().number()) + 1);
    SeriesState before =
        tip.map(Tip::state)
            .map(it -> new SeriesState(extended(it.history(), local), it.purgedEnd(), it.bytes()))
            .orElse(new SeriesState(local, view.purgedEnd(), 0));
    List<LogView.Extent> extents = view.extents(from, target.end(), chunkBytes, usesIndex);
    if (extents.isEmpty()) {
      throw BackupException.retriable("Records have been removed before they were uploaded.");
    }
    var series = tip.map(it -> it.chunk().series()).orElse(new ChunkSeries(number, log.epoch()));
    List<AbortedTxn> aborted = log.abortedIn(from, extents.getLast().end());
    return Optional.of(
        new ChunkPlan(
            id,
            series,
            before,
            Math.min(local.start(), remote.logStart(view.start())),
            from,
            extents,
            log.lastStable(),
            aborted));
  }

  /** Returns whether the series and the view together form the log, as a restore would need it. */
  private static boolean canContinue(
      Tip tip, EpochHistory local, Target target, int epoch, RemoteRange remote) {
    Chunk chunk = tip.chunk();
    LogView view = target.view();
    // This fails as well if retention has left a gap.
    boolean isSameHistory = local.epochAt(chunk.end() - 1) == chunk.epoch();
    boolean isOffloaded =
        chunk.end() == view.start()
            && chunk.end() == remote.end()
            && chunk.equals(remote.spans().getLast().last());
    boolean hasStart = tip.state().history().start() <= view.start();
    // A chunk that lacks a purged tombstone or marker must not follow one with the earlier records.
    long purgedEnd = tip.state().purgedEnd();
    boolean hasTombstones =
        chunk.end() >= Math.max(purgedEnd, view.purgedEnd())
            || (chunk.series().epoch() == epoch && purgedEnd == view.purgedEnd());
    return (isSameHistory || isOffloaded)
        && hasStart
        && hasTombstones
        && target.floor().admits(chunk.series(), view.start());
  }

  private static EpochHistory extended(EpochHistory uploaded, EpochHistory local) {
    EpochHistory all = uploaded;
    for (EpochHistory.Entry entry : local.entries()) {
      long end = local.endOf(entry.epoch()).end();
      all = end > all.end() ? all.append(entry.epoch(), end) : all;
    }
    return all;
  }

  /** Returns the size of the extents, which may extend beyond the target. */
  long sizeBytes() {
    return extents.stream().mapToLong(it -> it.limit() - it.position()).sum();
  }

  /** Verifies and stores the chunk. Blocks. */
  Tip write(Bucket bucket, int chunkBytes) {
    var scan = new ChunkScan(extents, from, before.history(), chunkBytes);
    var state =
        new SeriesState(
            before.history().truncateTo(scan.end()).startAt(logStart),
            before.purgedEnd(),
            before.bytes() + scan.batchBytes());
    List<AbortedTxn> inChunk =
        aborted.stream().filter(it -> it.firstOffset() < scan.end()).toList();
    return new Tip(scan.upload(bucket, partition, series, state, lastStable, inChunk), state);
  }
}
