package io.dure.backup.tier;

import io.dure.backup.cache.RemoteCache;
import io.dure.backup.core.RangeRules;
import io.dure.backup.core.RemoteRetention;
import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.PartitionFailures;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.Piece;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Workers;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.TopicKeys;
import io.dure.log.LogView;
import io.dure.log.format.EpochHistory;
import io.dure.log.settings.Retention;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.backup.MeasuredSize;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.model.PartitionBackup;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.BackupLog;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Maintains the {@link RemoteRange}s of the tiered partitions that this broker leads, as {@link
 * RangeRules} decides, and moves their local start offsets. Confined to the home event loop, except
 * where stated.
 *
 * <p>Records leave the disks when local retention expires them. While a new replica waits, all
 * uploaded records leave, by the same steps, so that it need not copy them.
 */
public final class Offloader {
  private static final long ROUND_MS = 1_000;
  private static final long MAX_BACKOFF_MS = 30_000;
  private static final int CONCURRENT_CHANGES = 16;
  private static final int CONCURRENT_READS = 8;

  /** The records that are verified for one partition before the next has its turn. */
  private static final long STEP_BYTES = 256L << 20;

  /** A partition as of one task of its event loop. */
  private record State(
      PartitionId id,
      int epoch,
      RangeRules.Readings readings,
      long localBytes,
      Retention retention,
      boolean wasCompacted) {}

  /** The tiered partitions that this broker has uploaded for a cut under this claim. */
  private record LastCut(UUID claim, Map<PartitionId, PartitionBackup> partitions) {}

  private final BackupServices services;
  private final Downloads downloads;
  private final Function<PartitionId, Optional<Chunk>> tips;
  private final Function<PartitionId, Async<Unit>> findTip;
  private final PartitionFailures failures;
  private final RecentProblems problems;
  private final RemoteCache cache;
  private final RemoteExpiry expiry;
  private final RemoteSizes sizes;
  private final TimeIndexer indexer;
  private final CompactedSeries compacted = new CompactedSeries();

  /** The partitions to which retention is being applied, in one step per round. */
  private final Set<PartitionId> expiring = new HashSet<>();

  /** The partitions whose measurement has failed. It is repeated when retention is due. */
  private final Set<PartitionId> unmeasurable = new HashSet<>();

  private ClusterImage image = ClusterImage.EMPTY;
  private List<PartitionId> led = List.of();
  private Optional<LastCut> lastCut = Optional.empty();
  private long expiryDueMs = Long.MIN_VALUE;
  private boolean isRunning;

  /**
   * @param tips returns the last chunk that this broker knows of a partition
   * @param findTip looks for that chunk in the store
   */
  public Offloader(
      BackupServices services,
      Downloads downloads,
      Function<PartitionId, Optional<Chunk>> tips,
      Function<PartitionId, Async<Unit>> findTip) {
    this.services = services;
    this.downloads = downloads;
    this.tips = tips;
    this.findTip = findTip;
    this.failures =
        new PartitionFailures("move records to tiered storage", MAX_BACKOFF_MS, services::nowMs);
    this.problems = new RecentProblems(services);
    this.cache = new RemoteCache(services, downloads, problems);
    this.expiry = new RemoteExpiry(services);
    this.sizes = new RemoteSizes(services);
    this.indexer = new TimeIndexer(services);
  }

  /** Callable from any thread. */
  RemoteCache cache() {
    return cache;
  }

  public RecentProblems problems() {
    return problems;
  }

  public void start() {
    if (!isRunning) {
      isRunning = true;
      round();
    }
  }

  /** Returns the floors of a cut, raised above the series in which no range may begin. */
  public Map<PartitionId, BackupFloor> raise(Map<PartitionId, BackupFloor> floors) {
    return compacted.raise(floors);
  }

  /** Begins the ranges that are needed, with the chunks that a cut under this claim has used. */
  public Async<Unit> onUploaded(UUID claim, Map<PartitionId, PartitionBackup> partitions) {
    refresh();
    expiryDueMs = Long.MIN_VALUE;
    List<PartitionId> tiered = led.stream().filter(partitions::containsKey).toList();
    var kept = new HashMap<>(partitions);
    kept.keySet().retainAll(new HashSet<>(tiered));
    lastCut = Optional.of(new LastCut(claim, Map.copyOf(kept)));
    return Async.each(
        tiered,
        CONCURRENT_CHANGES,
        id -> {
          PartitionBackup uploaded = Objects.requireNonNull(partitions.get(id));
          return services
              .onLog(id, log -> stateOf(id, log, uploaded.end(), false))
              .then(state -> begin(state, claim, uploaded))
              .orElse(Unit.UNIT, _ -> {});
        });
  }

  private Async<Unit> begin(State state, UUID claim, PartitionBackup uploaded) {
    Chunk last = uploaded.last().orElseThrow();
    return RangeRules.begin(state.readings(), last)
        .filter(_ -> !state.wasCompacted() || compacted.ensureReplaced(state.id(), last.series()))
        .map(it -> services.setRange(state.id(), state.epoch(), it, Optional.of(claim)))
        .orElse(Async.DONE);
  }

  /** A restore decides where the log of a topic begins until it is complete. */
  private void refresh() {
    if (!Identity.same(image, services.image())) {
      image = services.image();
      Optional<NodeId> self = Optional.of(services.self());
      led =
          image.forClients().topics().stream()
              .filter(it -> it.isTiered() && image.backup().restoring(it.id()).isEmpty())
              .flatMap(it -> it.partitions().stream())
              .filter(it -> it.leader().equals(self))
              .map(PartitionImage::id)
              .toList();
      Set<PartitionId> kept = new HashSet<>(led);
      expiry.retainOnly(kept);
      sizes.retainOnly(kept);
      compacted.retainOnly(kept);
      expiring.retainAll(kept);
    }
  }

  /**
   * Runs on the partition's event loop. The active segment is rolled only if it is uploaded.
   *
   * @param wantsAll whether all uploaded records are to leave the disks
   */
  private State stateOf(PartitionId id, BackupLog log, long uploadedEnd, boolean wantsAll) {
    ClusterImage now = services.image();
    TopicSettings settings =
        services.settingsOf(now.topic(id.topic()).map(TopicImage::configs).orElse(Map.of()), now);
    boolean matches = log.offload();
    LogView view = log.view();
    long wanted = view.start();
    if (settings.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !settings.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)) {
      long ms = settings.get(TopicKeys.LOCAL_RETENTION_MS);
      long bytes = settings.get(TopicKeys.LOCAL_RETENTION_BYTES);
      wanted = log.expiredEnd(new Retention(ms, bytes, 0), uploadedEnd);
      if (wantsAll) {
        wanted = Math.max(wanted, Math.min(uploadedEnd, log.highWatermark()));
      }
    }
    var readings =
        new RangeRules.Readings(
            services.ownUrl(),
            log.remoteRange(),
            matches,
            view.start(),
            wanted,
            view.history(log.epoch(), log.highWatermark()));
    return new State(
        id,
        log.epoch(),
        readings,
        view.wholeSegmentBytes(),
        log.retention(),
        view.hasCompactedOffsets());
  }

  private void round() {
    refresh();
    Map<PartitionId, Long> ends = new HashMap<>();
    led.forEach(id -> tips.apply(id).ifPresent(it -> ends.put(id, it.end())));
    cache.setUploadedEnds(ends);
    long wallMs = services.wallMs();
    boolean expires = services.nowMs() >= expiryDueMs;
    expiryDueMs = expires ? services.nowMs() + services.settings().intervalMs() : expiryDueMs;
    problems.expire();
    if (expires) {
      unmeasurable.clear();
      indexer.retryPostponed();
      expiring.addAll(led);
    }
    failures.beginRound();
    boolean[] hasChanged = {false};
    List<PartitionId> begun = led.stream().filter(it -> hasRange(it) || hasLearners(it)).toList();
    Async.each(
            begun.stream().filter(it -> failures.isDue(it) || hasLearners(it)).toList(),
            CONCURRENT_READS,
            id ->
                (hasLearners(id) ? stepWithLearners(id) : step(id, false))
                    .accept(it -> hasChanged[0] |= it)
                    .onFailure(e -> problems.onFailure(id, e))
                    .orElse(Unit.UNIT, e -> failures.add(id, e)))
        .andAlways(() -> {
          long idleMs = Math.min(ROUND_MS, services.settings().intervalMs());
          failures.endRound(wallMs);
          services.home().schedule((hasChanged[0] ? 0 : idleMs) + begun.size(), this::round);
        });
  }

  private boolean hasRange(PartitionId id) {
    return image.backup().remoteOf(id).end() >= 0;
  }

  private boolean hasLearners(PartitionId id) {
    return image.partition(id).filter(it -> !it.learners().isEmpty()).isPresent();
  }

  /** Lets a waiting learner copy as soon as a step fails, or cannot extend the range. */
  private Async<Boolean> stepWithLearners(PartitionId id) {
    return services
        .onLog(id, BackupLog::hasWaitingLearner)
        .orElse(false, _ -> {})
        .then(isWaiting -> {
          if (!failures.isDue(id)) {
            return release(id).map(_ -> false);
          } else if (!isWaiting) {
            return hasRange(id) ? step(id, false) : Async.of(false);
          }
          return findTip
              .apply(id)
              .then(_ -> beginWithLastCut(id))
              .then(_ -> step(id, true))
              .onFailure(_ -> release(id).andAlways(() -> {}));
        });
  }

  private Async<Unit> release(PartitionId id) {
    return services
        .onLog(
            id,
            log -> {
              log.releaseLearners();
              return Unit.UNIT;
            })
        .orElse(Unit.UNIT, _ -> {});
  }

  /** The controller rejects the range unless the claim of that cut is still the newest. */
  private Async<Unit> beginWithLastCut(PartitionId id) {
    Optional<PartitionBackup> uploaded = lastCut.map(it -> it.partitions().get(id));
    if (uploaded.isEmpty()) {
      return Async.DONE;
    }
    UUID claim = lastCut.orElseThrow().claim();
    return services
        .onLog(id, log -> stateOf(id, log, uploaded.get().end(), true))
        .then(state -> begin(state, claim, uploaded.get()))
        .orElse(Unit.UNIT, _ -> {});
  }

  /**
   * Extends, measures, indexes and expires the range once, and returns whether that has made
   * progress. A failure to expire records does not keep others on disk.
   */
  private Async<Boolean> step(PartitionId id, boolean hasWaitingLearner) {
    long uploadedEnd = tips.apply(id).map(Chunk::end).orElse(0L);
    Async<State> current =
        services.onLog(id, log -> stateOf(id, log, uploadedEnd, hasWaitingLearner));
    Function<State, Async<Boolean>> rest =
        state ->
            Async.defer(() -> extend(state))
                .then(isExtended ->
                    hasWaitingLearner && !isExtended
                        ? release(id).map(_ -> false)
                        : Async.of(isExtended))
                .then(isExtended ->
                    (isExtended ? current : Async.of(state))
                        .then(this::measure)
                        .map(it -> it || isExtended))
                .then(it -> indexer.step(id, state.epoch()).map(isIndexed -> it || isIndexed))
                .then(it ->
                    expiring.remove(id)
                        ? current.then(this::expire).map(hasExpired -> it || hasExpired)
                        : Async.of(it));
    // The log is not available during an election, which is no failure of tiered storage.
    return current.map(rest).orElse(Async.of(false), _ -> {}).then(it -> it);
  }

  private Async<Boolean> commit(State state, RemoteRange next) {
    return services.setRange(state.id(), state.epoch(), next, Optional.empty()).map(_ -> true);
  }

  /** Never fails, because records of unknown size still expire by their age. */
  private Async<Boolean> measure(State state) {
    PartitionId id = state.id();
    RemoteRange known = sizes.known(id, state.readings().range());
    return RemoteSizes.next(known, RemoteRetention.needsSizes(state.retention()))
        .filter(_ -> !unmeasurable.contains(id) && known.end() == state.readings().localStart())
        .map(span -> sizes.measure(id, known, span).then(_ -> commitSizes(state)))
        .orElse(Async.of(false))
        .orElse(
            false,
            e -> {
              unmeasurable.add(id);
              problems.onFailure(id, e);
            });
  }

  /** If the range has changed meanwhile, the leader still remembers the sizes. */
  private Async<Boolean> commitSizes(State state) {
    RemoteRange range = state.readings().range();
    RemoteRange known = sizes.known(state.id(), range);
    return known.spans().equals(range.spans())
        ? Async.of(true)
        : commit(state, known.map(UnaryOperator.identity())).orElse(true, _ -> {});
  }

  private Async<Boolean> expire(State state) {
    RemoteRange range = sizes.known(state.id(), state.readings().range());
    if (!range.hasRecords()
        || range.end() != state.readings().localStart()
        || !state.retention().isLimited()) {
      return Async.of(false);
    }
    var retention =
        new RemoteRetention(
            state.retention(),
            state.localBytes(),
            Optional.of(services.wallMs()).filter(_ -> services.clock().wallIsPlausible()));
    return expiry
        .next(state.id(), range, retention)
        .then(next -> next.map(it -> commitExpiry(state, it)).orElse(Async.of(false)));
  }

  private Async<Boolean> commitExpiry(State state, RemoteRange next) {
    return commit(state, next)
        .accept(_ -> {
          sizes.remember(state.id(), next);
          expiring.add(state.id());
        })
        .map(_ -> true);
  }

  private Async<Boolean> extend(State state) {
    return switch (RangeRules.next(state.readings(), tips.apply(state.id()))) {
      case RangeRules.Step.Wait _ -> Async.of(false);
      case RangeRules.Step.Commit(RemoteRange next) -> commit(state, next);
      case RangeRules.Step.Reject _ ->
          throw BackupException.permanent(
              "The remote records of %s are in too many series. Delete the oldest records."
                  .formatted(services.nameOf(state.id())));
      case RangeRules.Step.Verify(Span begun) -> verify(state, begun);
    };
  }

  /** Reads the records back, adds them to the range, and returns whether there were any. */
  private Async<Boolean> verify(State state, Span begun) {
    Series series = Series.of(services.own(), state.id(), begun.last(), false);
    Span[] verified = {begun};
    Function<Piece, Async<Boolean>> add =
        piece -> {
          var size = new MeasuredSize(verified[0].end(), piece.end(), piece.sizeBytes());
          verified[0] =
              verified[0]
                  .plus(size, piece.maxTimestampMs(services.wallMs()))
                  .indexing(piece.section());
          return Async.of(verified[0].estimatedBytes() < STEP_BYTES);
        };
    return services
        .work(Workers.Lane.UPLOAD, () -> lastFooterIfClaimed(series))
        .then(footer -> {
          EpochHistory stored = footer.series().history();
          long end = RangeRules.verifiableEnd(state.readings(), begun, stored, footer.lastStable());
          return downloads
              .forEachWhile(series, begun.from(), end, add)
              .then(_ ->
                  verified[0].end() > begun.from()
                      ? commit(
                          state, RangeRules.extend(state.readings(), verified[0], stored.start()))
                      : Async.of(false));
        });
  }

  /** Uploads continue until the next claim, also to a bucket that has been emptied. */
  private static ChunkFooter lastFooterIfClaimed(Series series) {
    Keys.requireClaim(series.home().bucket());
    return new SeriesCursor(series).open(series.last().end() - 1).footer();
  }
}
