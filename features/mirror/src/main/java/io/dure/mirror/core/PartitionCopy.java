package io.dure.mirror.core;

import io.dure.base.Check;
import io.dure.log.format.BatchFormat;
import io.dure.metadata.MirroredPartition;
import io.dure.model.CopySeal;
import io.dure.model.CopySeal.OpenTransaction;
import io.dure.model.CopyStop;
import io.dure.model.CopyStop.Cause;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * The copy of one partition in one leader epoch, as a protocol core. The host passes it the
 * source's responses, and executes its steps one at a time.
 *
 * <p>The core assumes that an {@link CopyStep.Append} succeeds. If any step fails, the host must
 * call {@link #onLog} before it requests another.
 *
 * <ul>
 *   <li>Offsets above 2^43 are rejected, because covering them with empty batches would take too
 *       long. A gap at the source's end is only reported, because a read from tiered storage that
 *       is still loading looks the same.
 *   <li>The checksum does not cover a batch's leader epoch, so a batch is copied only when the
 *       source's metadata has reached its epoch. The partition waits instead of stopping, because a
 *       former leader of Dure serves its successor's committed records.
 *   <li>Deleted records are skipped only after a fetch at the source's start, because ListOffsets
 *       does not verify the topic ID. The leader then aborts open transactions, whose markers may
 *       be gone, and deletes all earlier records, so no key keeps an outdated value.
 * </ul>
 *
 * <p>A recreated topic has another ID, which is read again after each request by name. Another
 * cluster at the address is detected on every connection by its ID; the mirror then waits instead
 * of stopping. A stop that {@code mirror verify} causes survives resuming, because copying would
 * not find the difference again.
 */
public final class PartitionCopy {
  private static final CopyStep IDLE = new CopyStep.Idle();

  /**
   * The topic's settings that concern compaction on the source.
   *
   * @param checkpointMs see {@link MirrorTiming}
   */
  public record Compaction(boolean enabled, long deleteRetentionMs, long checkpointMs) {}

  private final CopyLog log = new CopyLog();
  private final CopyHorizon horizon = new CopyHorizon();
  private MirroredPartition state = MirroredPartition.INITIAL;

  /** The source's log start offset, once it is known. */
  private Optional<Long> sourceStart = Optional.empty();

  /** The offset at which to begin or continue. It is saved once a fetch there has succeeded. */
  private Optional<Long> nextOrigin = Optional.empty();

  private Optional<Long> sourceEnd = Optional.empty();

  /** The response whose remaining batches are yet to be appended. */
  private Optional<PendingResponse> pending = Optional.empty();

  private Optional<CopyStop> stopping = Optional.empty();

  /** Whether the last batch must be compared with the source's. */
  private enum Comparison {
    /** The source may have another log than at its last response. */
    DUE,
    /**
     * The source cannot return the batch. Until its next response, no interruption changes that.
     */
    WAIVED,
    DONE
  }

  private Comparison comparison = Comparison.DUE;

  private boolean isTiered;

  // ---- events ----

  /** Adopts the state of the leader's log, with its last batch. */
  public void onLog(
      long logStart,
      long committedEnd,
      long logEnd,
      List<OpenTransaction> open,
      Optional<ByteBuffer> lastBatch) {
    log.reset(logStart, logEnd, open, lastBatch.flatMap(it -> LastBatch.of(it, it.position())));
    discardResponse();
    onCommitted(committedEnd);
  }

  /** Adopts a committed state, unless a later one is known. */
  public void onState(MirroredPartition next) {
    if (next.version() <= state.version()) {
      return;
    }
    if (next.origin().isEmpty() || next.stop().isPresent()) {
      sourceStart = Optional.empty();
      stopping = Optional.empty();
      nextOrigin = Optional.empty();
      discardResponse();
    } else if (!next.origin().equals(state.origin())) {
      pending = pending.filter(_ -> next.origin().equals(nextOrigin));
      nextOrigin = Optional.empty();
    }
    state = next;
    horizon.onStored(next.completeAtMs());
  }

  /** Records whether the copy may have remote records, which only a trim deletes. */
  public void onTiered(boolean value) {
    isTiered = value;
  }

  public void onCommitted(long committedEnd) {
    log.onCommitted(committedEnd);
    horizon.onCommitted(log.committed());
  }

  public void onTrimmed(long offset) {
    log.onTrimmed(offset);
  }

  /** Sets the offset at which copying begins, or continues if it {@link #lacksRecordsBefore}. */
  public void beginAt(long logStart) {
    if (logStart > SourceBatches.MAX_OFFSET) {
      stopping = SourceBatches.invalid(logStart, "the offset is above " + SourceBatches.MAX_OFFSET);
    } else if (state.version() == 0 && log.end() > 0 && logStart > log.end()) {
      // The log is newer than the metadata, which was recovered from an incomplete replica.
      onDeleted(logStart, "");
    } else {
      nextOrigin = Optional.of(logStart);
    }
  }

  /**
   * Makes the next fetch begin with the last batch. A source that was restored from a snapshot
   * reuses its leader epochs, so only the batch itself shows that the log is another one.
   */
  public void onInterrupted() {
    if (comparison == Comparison.DONE) {
      comparison = Comparison.DUE;
    }
  }

  /**
   * Records that the source has removed the last batch or cannot read it, so it is not compared.
   */
  public void onLastBatchUnavailable() {
    comparison = Comparison.WAIVED;
  }

  /** Compares the response's first batch with the last one, and skips what must not be copied. */
  private void compare(ByteBuffer batches) {
    int at = batches.position();
    LastBatch last = log.last().orElseThrow();
    Optional<LastBatch> found = LastBatch.of(batches, at).filter(it -> it.base() < last.end());
    Optional<CopyStop> flaw = SourceBatches.flaw(batches, at, last.base());
    if (flaw.isPresent()) {
      stop(flaw.get());
    } else if (found.filter(last::contradicts).isPresent()) {
      onDiverged(last.base());
    }
    // Otherwise, only a fetch at the end makes the source check that the epoch extends to there.
    boolean continues =
        found.isPresent()
            && !isStopped()
            && BatchFormat.leaderEpoch(batches, at) == lastFetchedEpoch();
    batches.position(continues ? at + (int) BatchFormat.sizeBytes(batches, at) : batches.limit());
  }

  /** Accepts the response to a fetch at {@link #fetchOffset}. */
  public void onFetched(Fetched fetched) {
    sourceEnd = Optional.of(fetched.highWatermark());
    if (!isComparing()) {
      comparison = Comparison.DONE;
    } else if (!SourceBatches.isCut(fetched.batches(), fetched.batches().position())) {
      compare(fetched.batches());
      if (isStopped()) {
        return;
      }
      comparison = Comparison.DONE;
    }
    if (log.end() <= origin()) {
      horizon.restart(fetched.sentWallMs());
    }
    if (state.origin().isPresent()) {
      sourceStart = Optional.of(fetched.logStart());
    }
    onUnchanged(fetched.sentWallMs());
    pending = Optional.of(new PendingResponse(fetched, log, horizon, origin()));
  }

  /** Records that the source's high watermark was unchanged at or after {@code wallMs}. */
  public void onUnchanged(long wallMs) {
    if (comparison == Comparison.WAIVED) {
      comparison = Comparison.DONE;
    }
    sourceEnd
        .filter(_ -> !isComparing())
        .ifPresent(it -> horizon.observe(it, wallMs, log.committed()));
  }

  /** Accepts the source's offsets after it has rejected {@link #fetchOffset} as out of range. */
  public void onOutOfRange(long logStart, long highWatermark) {
    long offset = Math.max(log.end(), origin());
    if (logStart >= offset) {
      onLastBatchUnavailable();
    }
    if (lacksRecordsBefore(logStart)) {
      onDeleted(logStart, "");
    } else if (logStart > offset) {
      beginAt(logStart);
    } else if (highWatermark < offset) {
      onDiverged(highWatermark);
    } else {
      nextOrigin = Optional.empty();
    }
  }

  /** Stops because of deleted records. {@code why} is appended to the description. */
  public void onDeleted(long end, String why) {
    long from = Math.max(log.end(), state.origin().orElse(0L));
    stop(
        new CopyStop(
            Cause.RECORDS_DELETED,
            from,
            "The source deleted offsets %d to %d before they were copied.%s"
                .formatted(from, end - 1, why)));
  }

  /** Records that the source's log differs from the copy, at the latest from {@code offset}. */
  public void onDiverged(long offset) {
    if (log.end() == 0 && state.origin().isEmpty()) {
      nextOrigin = Optional.empty();
      return;
    }
    long from = Math.clamp(offset, 0, log.end());
    stop(
        new CopyStop(
            Cause.SOURCE_TRUNCATED,
            from,
            "The source has truncated its log near offset %d. The copy ends at offset %d, and has records that the source no longer has."
                .formatted(from, log.end())));
  }

  public void stop(CopyStop reason) {
    if (state.stop().isEmpty()) {
      stopping = Optional.of(reason);
    }
    discardResponse();
  }

  public void discardResponse() {
    pending = Optional.empty();
  }

  // ---- queries ----

  public MirroredPartition state() {
    return state;
  }

  public boolean isStopped() {
    return state.stop().isPresent() || stopping.isPresent();
  }

  /**
   * Returns whether a source with this log start offset has deleted records that were not copied.
   */
  public boolean lacksRecordsBefore(long logStart) {
    return state.origin().filter(origin -> logStart > Math.max(origin, log.end())).isPresent();
  }

  public boolean hasResponse() {
    return pending.isPresent();
  }

  /** Returns whether the last batch must be fetched again before copying continues. */
  public boolean isComparing() {
    return comparison == Comparison.DUE
        && log.last().isPresent()
        && log.end() > Math.max(log.start(), origin());
  }

  /** Returns the offset to fetch, or empty if the source's log start offset is required first. */
  public Optional<Long> fetchOffset() {
    return nextOrigin
        .or(state::origin)
        .map(origin -> isComparing() ? log.end() - 1 : Math.max(log.end(), origin));
  }

  /** Returns the source's epoch of the last batch, or -1. */
  public int lastFetchedEpoch() {
    return log.end() >= origin() ? state.epochs().lastAt(log.end()) : -1;
  }

  private long origin() {
    return nextOrigin.or(state::origin).orElse(0L);
  }

  public long start() {
    return log.start();
  }

  public long committed() {
    return log.committed();
  }

  /** Returns an offset below which a failover aborts no record. */
  public long lastStable() {
    return log.lastStable();
  }

  public long end() {
    return log.end();
  }

  public Optional<Long> sourceEnd() {
    return sourceEnd;
  }

  /** Returns the last time at which this leader saw the copy complete, or began it. */
  public Optional<Long> completeAtMs() {
    return horizon.observedAtMs();
  }

  // ---- copying ----

  /** Returns the next step while the topic is in a copying phase. */
  public CopyStep next(Compaction compaction) {
    long end = log.end();
    CopyStep step = decide(compaction);
    switch (step) {
      case CopyStep.Append it -> {
        Check.that(state.origin().isPresent(), "records are copied before their origin is stored");
        Check.that(it.end() > end, "an append ends at %d, but the log at %d", it.end(), end);
      }
      case CopyStep.Trim(long start) ->
          Check.that(start <= log.committed(), "uncommitted records are deleted");
      case CopyStep.Save _ ->
          Check.that(log.isCommitted(), "a state describes uncommitted records");
      case CopyStep.Idle _, CopyStep.AwaitCommit _ -> {}
    }
    return step;
  }

  private CopyStep decide(Compaction compaction) {
    if (stopping.isPresent()) {
      return log.save(state.with(stopping.get()));
    }
    if (pending.isPresent()) {
      Optional<CopyStep> step = pending.get().next(state, compaction.deleteRetentionMs());
      if (step.isPresent()) {
        return step.get();
      }
      stopping = pending.get().stop();
      discardResponse();
      return decide(compaction);
    }
    if (startBelow(log.committed()) > (isTiered ? log.durableStart() : log.start())) {
      return new CopyStep.Trim(startBelow(log.committed()));
    }
    long intervalMs = Math.max(compaction.deleteRetentionMs() / 4, compaction.checkpointMs());
    // Each checkpoint interrupts fetching, which would prevent a gap from being recognized.
    boolean awaitsFirstBatch = log.end() <= origin() && sourceEnd.orElse(0L) > origin();
    boolean checkpointDue =
        compaction.enabled()
            && !awaitsFirstBatch
            && state.origin().isPresent()
            && horizon.completeAtMs() - state.completeAtMs() >= intervalMs;
    return checkpointDue ? log.save(state.completeAt(horizon.completeAtMs())) : IDLE;
  }

  /** Returns the offset before which the source has deleted its records, at most {@code limit}. */
  private long startBelow(long limit) {
    return state
        .origin()
        .map(origin -> Math.min(limit, Math.max(origin, sourceStart.orElse(0L))))
        .orElse(0L);
  }

  // ---- sealing ----

  /**
   * Returns the next step while the topic is sealing or failing over. The open transactions are
   * recorded before they are aborted, so that they are reported even if the leader changes.
   */
  public CopyStep seal(long step, boolean failover, long wallMs) {
    discardResponse();
    Optional<CopySeal> seal = state.sealIn(step);
    if (seal.isEmpty()) {
      long finalStart = Math.max(log.start(), startBelow(log.end()));
      if (log.isCommitted() && finalStart > log.durableStart()) {
        return new CopyStep.Trim(finalStart);
      }
      return log.save(
          state.with(
              new CopySeal(
                  step,
                  finalStart,
                  log.end(),
                  sourceEnd,
                  completeAtMs().orElse(-1L),
                  log.transactions().oldest(CopySeal.MAX_TRANSACTIONS),
                  log.transactions().count(),
                  log.transactions().count() == 0)));
    }
    if (!failover || seal.get().closed()) {
      return IDLE;
    }
    if (log.transactions().count() == 0) {
      return log.save(state.with(seal.get().asClosed()));
    }
    var run = new BatchRun(log.end());
    log.transactions().abort(run, wallMs);
    return log.append(run, 0);
  }
}
