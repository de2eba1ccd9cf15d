package io.dure.mirror.core;

import io.dure.log.format.BatchFormat;
import io.dure.log.format.EmptyBatch;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.MirroredPartition.SourceEpochs;
import io.dure.model.CopyStop;
import io.dure.model.CopyStop.Cause;
import java.nio.ByteBuffer;
import java.util.Optional;

/** Turns one response of the source into steps, until it is used up or contradicts the copy. */
final class PendingResponse {
  private final Fetched fetched;
  private final ByteBuffer batches;
  private final CopyLog log;
  private final CopyHorizon horizon;
  private final long origin;

  /** Whether the copy had no visible record. A single response is consistent in itself. */
  private final boolean first;

  private Optional<CopyStop> stop = Optional.empty();

  /**
   * @param origin the offset at which the copy begins
   */
  PendingResponse(Fetched fetched, CopyLog log, CopyHorizon horizon, long origin) {
    this.fetched = fetched;
    this.batches = fetched.batches();
    this.log = log;
    this.horizon = horizon;
    this.origin = origin;
    this.first = log.end() <= origin;
  }

  /** Returns the reason why the partition must stop, once {@link #next} has returned empty. */
  Optional<CopyStop> stop() {
    return stop;
  }

  /** Returns the next step, or empty if nothing more is to be appended. */
  Optional<CopyStep> next(MirroredPartition state, long deleteRetentionMs) {
    long end = log.end();
    int at = batches.position();
    if (!state.origin().equals(Optional.of(origin))) {
      SourceEpochs epochs = origin > end ? SourceEpochs.NONE : state.epochs();
      return Optional.of(log.save(state.begun(origin, end, epochs, horizon.completeAtMs())));
    }
    if (SourceBatches.isCut(batches, at)) {
      boolean sourceIsEmpty = end < origin && fetched.highWatermark() == origin;
      return sourceIsEmpty ? skipTo(origin) : Optional.empty();
    }
    stop = rejection(at, end, deleteRetentionMs);
    if (stop.isPresent()) {
      return Optional.empty();
    }
    if (BatchFormat.baseOffset(batches, at) < end) {
      EmptyBatch.startAt(batches, at, end);
    }
    int epoch = BatchFormat.leaderEpoch(batches, at);
    if (epoch != state.epochs().after() || end < state.epochs().offset()) {
      return Optional.of(
          log.save(state.with(new SourceEpochs(state.epochs().lastAt(end), end, epoch))));
    }
    var run = new BatchRun(end);
    long base = BatchFormat.baseOffset(batches, at);
    if (base > end && (end < origin || !run.hasRoomFor(batches, at))) {
      return skipTo(base);
    }
    do {
      run.fillTo(BatchFormat.baseOffset(batches, at));
      run.add(batches, at);
      log.transactions().onBatch(batches, at);
      at += (int) BatchFormat.sizeBytes(batches, at);
    } while (!SourceBatches.isCut(batches, at)
        && rejection(at, run.end(), deleteRetentionMs).isEmpty()
        && BatchFormat.leaderEpoch(batches, at) == epoch
        && BatchFormat.baseOffset(batches, at) >= run.end()
        && run.hasRoomFor(batches, at));
    batches.position(at);
    return Optional.of(append(run));
  }

  /** Returns the reason why the batch at {@code at} must not follow offset {@code next}, if any. */
  private Optional<CopyStop> rejection(int at, long next, long deleteRetentionMs) {
    Optional<CopyStop> flaw = SourceBatches.rejection(fetched, at, next);
    if (flaw.isPresent()) {
      return flaw;
    }
    boolean followsGap = BatchFormat.baseOffset(batches, at) > next;
    boolean isCompacted =
        followsGap || BatchFormat.count(batches, at) <= BatchFormat.lastOffsetDelta(batches, at);
    long behindMs = fetched.receivedWallMs() - horizon.completeAtMs();
    if (isCompacted && !first && behindMs > deleteRetentionMs) {
      return Optional.of(
          new CopyStop(
              Cause.COMPACTION_MISSED,
              next,
              "The source has compacted offset %d, and the copy was up to %d ms behind, which exceeds delete.retention.ms=%d. Tombstones or transaction markers may be missing."
                  .formatted(next, behindMs, deleteRetentionMs)));
    }
    boolean abortsFirst = followsGap && next < origin;
    if (log.transactions().isLostMarker(batches, at) && !abortsFirst) {
      return Optional.of(
          new CopyStop(
              Cause.COMPACTION_MISSED,
              next,
              "The source removed the marker of a transaction of producer %d before it was copied."
                  .formatted(BatchFormat.producerId(batches, at))));
    }
    return Optional.empty();
  }

  /**
   * Covers offsets that the source does not have, one segment at a time so that the previous one
   * can be deleted. The markers of open transactions may have been among deleted offsets, so these
   * transactions are aborted first; all their records are below the new log start offset.
   */
  private Optional<CopyStep> skipTo(long offset) {
    if (!log.isCommitted()) {
      return Optional.of(new CopyStep.AwaitCommit());
    }
    var run = new BatchRun(log.end());
    int open = log.transactions().count();
    if (log.end() >= origin || open == 0) {
      run.fillTo(offset);
    } else if (open <= Math.min(offset, origin) - log.end()) {
      log.transactions().abort(run, fetched.receivedWallMs());
    } else {
      stop =
          Optional.of(
              new CopyStop(
                  Cause.RECORDS_DELETED,
                  log.end(),
                  "The deleted offsets from %d cannot be skipped, because there are fewer of them than open transactions. Wait until the source has deleted more, or use --recopy."
                      .formatted(log.end())));
      return Optional.empty();
    }
    return Optional.of(append(run));
  }

  private CopyStep append(BatchRun run) {
    return log.append(run, Math.max(origin, fetched.logStart()));
  }
}
