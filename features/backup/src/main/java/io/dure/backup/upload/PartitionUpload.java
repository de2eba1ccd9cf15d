package io.dure.backup.upload;

import io.dure.backup.core.SeriesRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.UnreadableLogException;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.Workers.Lane;
import io.dure.backup.upload.ChunkPlan.Target;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.base.RateLimit;
import io.dure.config.BackupKeys;
import io.dure.log.LogView;
import io.dure.metadata.backup.BackupImage;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.BackupLog;
import io.dure.runtime.partition.api.Partitions;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Uploads the chunks of one partition, one at a time. Confined to the home event loop.
 *
 * <p>A pin keeps records, but not the index of their aborted transactions, on which the consumers
 * of a tiered topic rely. No consumer may therefore read a chunk's records that had left the log
 * when it was uploaded. If they were deleted, the leader waits until the deletion is durable. If
 * they were moved to tiered storage, it fails the attempt. If compaction has removed them, it
 * replaces the series when the topic becomes tiered.
 *
 * <p>The segments are read twice, to verify the batches and then to send them, so that a leader
 * neither stores a corrupt batch nor buffers a chunk. An upload to a directory is flushed every 256
 * KiB, so that the logs' flushes do not wait for a whole chunk.
 */
final class PartitionUpload {
  private static final long DELETION_POLL_MS = 10;
  private static final long DELETION_TIMEOUT_MS = 3_000;

  private final BackupServices services;
  private final PartitionId id;
  private final RateLimit tieredRate;
  private final Queue<Runnable> waiting = new ArrayDeque<>(1);
  private Optional<UploadedEnd> uploaded = Optional.empty();
  private boolean isBusy;
  private boolean usesIndex = true;

  /** The high watermark at which less than a chunk was last found to be pending. */
  private long measuredEnd = -1;

  private record Position(int epoch, long logStart, long logEnd) {}

  PartitionUpload(BackupServices services, PartitionId id, RateLimit tieredRate) {
    this.tieredRate = tieredRate;
    this.services = services;
    this.id = id;
  }

  boolean isBusy() {
    return isBusy;
  }

  boolean mayHaveFullChunk(long highWatermark) {
    return !isBusy && highWatermark >= 0 && highWatermark != measuredEnd;
  }

  Optional<Chunk> tip() {
    return uploaded.flatMap(UploadedEnd::tip).map(UploadedEnd.Tip::chunk);
  }

  /** Finds the {@link #tip} in the store, unless it is known. */
  Async<Unit> findTip() {
    return tip().isPresent() ? Async.DONE : exclusively(load(BackupLog::view)).map(_ -> Unit.UNIT);
  }

  /** Returns the offset up to which the partition is known to be uploaded, or 0. */
  long uploadedEnd() {
    return tip().map(Chunk::end).orElse(0L);
  }

  /**
   * Uploads one chunk if enough records are pending, and returns whether it has.
   *
   * @param isAllowed false once a cut has begun. Its view must be the newest that is uploaded
   */
  Async<Boolean> uploadFullChunk(long highWatermark, BackupFloor floor, BooleanSupplier isAllowed) {
    return exclusively(
        load(BackupLog::view)
            .then(known ->
                isAllowed.getAsBoolean()
                    ? plan(known, log -> new Target(log.view(), log.highWatermark(), floor, true))
                    : Async.of(Optional.<ChunkPlan>empty()))
            .then(plan -> {
              if (plan.filter(it -> it.sizeBytes() >= services.settings().chunkBytes()).isEmpty()) {
                measuredEnd = highWatermark;
                return Async.of(false);
              }
              return write(plan.orElseThrow()).map(_ -> true);
            }));
  }

  /**
   * Uploads a pinned view, for as long as it stays pinned, and returns its last chunk.
   *
   * @param onStored receives each new chunk, also if a later one fails
   */
  Async<Chunk> uploadPinned(Pin pin, long end, BackupFloor floor, Consumer<Chunk> onStored) {
    Function<BackupLog, LogView> view = viewOf(pin);
    return exclusively(load(view).then(_ -> continuePinned(view, end, floor, true, onStored)));
  }

  /**
   * Returns whether a series has records that compaction has removed from a pinned view, or has
   * been replaced already. A log without removed offsets needs no request to the store. A corrupt
   * log keeps its series, which may be the only intact copy.
   */
  Async<Boolean> isOutdated(Pin pin, long end, ChunkSeries series) {
    var records = new RecordCount(services, id, viewOf(pin));
    long start = pin.view().batchStart();
    boolean mayBeOfAnotherReplica =
        series.epoch() != pin.epoch()
            && services.image().partition(id).filter(it -> it.replicas().size() > 1).isPresent();
    return records
        .between(start, end)
        .then(all -> {
          if (all.isEmpty() || all.get() == end - start) {
            return Async.of(false);
          }
          return exclusively(load(viewOf(pin)))
              .map(known -> known.tip().filter(it -> it.chunk().series().equals(series)))
              .then(tip ->
                  tip.isEmpty()
                      ? Async.of(true)
                      : records
                          .between(Math.max(start, tip.get().chunk().end()), end)
                          .map(later ->
                              later.isPresent()
                                  && SeriesRules.hasRemovedRecords(
                                      tip.get().state().records(),
                                      all.get() - later.get(),
                                      mayBeOfAnotherReplica)));
        });
  }

  private Function<BackupLog, LogView> viewOf(Pin pin) {
    return log -> pin.viewIn(log).orElseThrow(() -> lost(log, pin));
  }

  private BackupException lost(BackupLog log, Pin pin) {
    return log.epoch() == pin.epoch() && log.isNearlyFull()
        ? BackupException.retriable(
            "The disk of broker %d is too full to keep deleted records until they are uploaded."
                .formatted(services.self().value()))
        : services.moved(id);
  }

  private Async<Chunk> continuePinned(
      Function<BackupLog, LogView> view,
      long end,
      BackupFloor floor,
      boolean isFirst,
      Consumer<Chunk> onStored) {
    UploadedEnd known = uploaded.orElseThrow();
    return plan(known, log -> new Target(view.apply(log), end, floor, isFirst))
        .then(plan ->
            plan.isEmpty()
                ? Async.of(known.tip().orElseThrow().chunk())
                : awaitDeletion(plan.get(), services.nowMs() + DELETION_TIMEOUT_MS)
                    .then(_ -> write(plan.get()))
                    .accept(_ -> tip().ifPresent(onStored))
                    .then(_ -> continuePinned(view, end, floor, false, onStored)));
  }

  /**
   * Waits until the records of a chunk that have left the log cannot return. Otherwise, the next
   * leader could serve them from this chunk, whose footer lacks their aborted transactions.
   */
  private Async<Async.Unit> awaitDeletion(ChunkPlan plan, long deadlineMs) {
    if (plan.from() >= plan.localStart()) {
      return Async.DONE;
    }
    return services
        .onLog(id, BackupLog::lowWatermark)
        .then(lowWatermark -> {
          if (lowWatermark >= plan.localStart()) {
            return Async.DONE;
          }
          if (services.nowMs() >= deadlineMs) {
            throw new UnreadableLogException(
                "The replicas of %s have not confirmed the deletion of its oldest records."
                    .formatted(services.nameOf(id)));
          }
          return services.pause(DELETION_POLL_MS).then(_ -> awaitDeletion(plan, deadlineMs));
        });
  }

  private <T> Async<T> exclusively(Async<T> step) {
    Async<T> guarded = step.always(this::startNext);
    return (done, failed) -> {
      waiting.add(() -> guarded.run(done, failed));
      if (!isBusy) {
        startNext();
      }
    };
  }

  private void startNext() {
    isBusy = !waiting.isEmpty();
    if (isBusy) {
      services.home().execute(waiting.remove());
    }
  }

  private Async<UploadedEnd> load(Function<BackupLog, LogView> view) {
    return services
        .onLog(
            id,
            log ->
                new Position(
                    log.epoch(),
                    Math.max(
                        0, view.apply(log).batchStart() - (log.remoteRange().end() > 0 ? 1 : 0)),
                    log.highWatermark()))
        .then(at -> {
          uploaded = uploaded.filter(it -> it.leaderEpoch() == at.epoch());
          Bucket bucket = services.own();
          Supplier<UploadedEnd> find =
              () -> UploadedEnd.find(bucket, id, at.epoch(), at.logStart(), at.logEnd());
          return uploaded.map(Async::of).orElse(services.work(Lane.UPLOAD, find));
        })
        .map(found -> {
          uploaded = Optional.of(found);
          return found;
        });
  }

  private Async<Optional<ChunkPlan>> plan(UploadedEnd known, Function<BackupLog, Target> target) {
    boolean indexed = usesIndex;
    int chunkBytes = services.settings().chunkBytes();
    long minNumber = BackupImage.seriesNumber(services.image());
    return services.onLog(
        id,
        log -> {
          if (log.epoch() != known.leaderEpoch()) {
            throw services.moved(id);
          }
          return ChunkPlan.next(id, log, known, target.apply(log), minNumber, chunkBytes, indexed);
        });
  }

  private Async<Async.Unit> write(ChunkPlan plan) {
    UploadedEnd known = uploaded.orElseThrow();
    // A failed request may still store the chunk, so the series must not be begun again.
    ChunkSeries highest = Collections.max(List.of(known.highest(), plan.series()));
    uploaded = Optional.of(new UploadedEnd(known.leaderEpoch(), highest, known.tip()));
    Bucket bucket = services.own();
    return services
        .work(Lane.UPLOAD, () -> writeOrRepair(plan, bucket))
        .accept(tip -> {
          uploaded = Optional.of(new UploadedEnd(known.leaderEpoch(), highest, tip));
          usesIndex = true;
          if (tip.isPresent() && services.isTiered(id)) {
            tieredRate.setRate(services.dynamic(BackupKeys.COPY_RATE));
            tieredRate.take(tip.get().chunk().sizeBytes(), services.nowMs());
          }
        })
        .then(_ -> awaitRate());
  }

  /** Waits in short steps, because an operator may raise the rate. */
  private Async<Async.Unit> awaitRate() {
    tieredRate.setRate(services.dynamic(BackupKeys.COPY_RATE));
    long delayMs = services.isTiered(id) ? tieredRate.delayMs(services.nowMs()) : 0;
    return delayMs == 0
        ? Async.DONE
        : services.pause(Math.min(delayMs, 1_000)).then(_ -> awaitRate());
  }

  /** Runs on another thread. The cause of a corrupt batch may also be an incorrect index entry. */
  private Optional<UploadedEnd.Tip> writeOrRepair(ChunkPlan plan, Bucket bucket) {
    try {
      return plan.write(bucket, services.settings().chunkBytes(), services.wallMs());
    } catch (DiskException e) {
      if (e.isCorrupt()) {
        services.home().execute(() -> usesIndex = false);
        Partitions partitions = services.partitions();
        partitions
            .loopOf(id)
            .execute(() -> partitions.backupLog(id).ifPresent(log -> log.onDamage(plan.from())));
      }
      throw e;
    }
  }
}
