package io.dure.backup.tier;

import static java.util.Objects.requireNonNull;

import io.dure.backup.cache.RemoteCache;
import io.dure.backup.format.ChunkReader;
import io.dure.backup.format.Keys;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.host.RecentProblems;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.Identity;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.StepException;
import io.dure.config.TopicKeys;
import io.dure.log.LogView;
import io.dure.log.format.EpochHistory;
import io.dure.log.settings.Retention;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.CopiedTopics;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import io.dure.model.PartitionBackup;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import io.dure.runtime.partition.api.BackupLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/**
 * Maintains the {@link RemoteRange}s of the tiered partitions that this broker leads, and moves
 * their local start offsets. Confined to the home event loop, except where stated.
 *
 * <p>A restore point keeps all chunks from the first span of a range on. That span is therefore
 * committed, empty, while the claim of the cut that has used its series is the newest. Only then
 * are records verified and added.
 */
public final class Offloader {
  private static final long ROUND_MS = 1_000;
  private static final long MAX_BACKOFF_MS = 30_000;
  private static final int CONCURRENT_CHANGES = 16;
  private static final int CONCURRENT_READS = 2;
  private static final int MAX_SPANS = 100;

  /** The records that are verified for one partition before the next has its turn. */
  private static final long STEP_BYTES = 256L << 20;

  /**
   * A partition as of one task of its event loop.
   *
   * @param wanted the local start offset that local retention requires
   */
  private record State(
      PartitionId id,
      int epoch,
      RemoteRange range,
      boolean matches,
      long localStart,
      long localBytes,
      long wanted,
      EpochHistory history,
      Retention retention) {}

  private final BackupServices services;
  private final Function<PartitionId, Optional<Chunk>> tips;
  private final Failures failures = new Failures("move records to tiered storage", MAX_BACKOFF_MS);
  private final RecentProblems problems;
  private final RemoteCache cache;
  private ClusterImage image = ClusterImage.EMPTY;
  private List<PartitionId> led = List.of();
  private long expiryDueMs = Long.MIN_VALUE;
  private boolean isRunning;

  /**
   * @param tips returns the last chunk that this broker knows of a partition
   */
  public Offloader(BackupServices services, Function<PartitionId, Optional<Chunk>> tips) {
    this.problems = new RecentProblems(services);
    this.cache = new RemoteCache(services, problems);
    this.services = services;
    this.tips = tips;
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

  /** Begins the ranges that are needed, with the chunks that a cut under this claim has used. */
  public Async<Unit> onUploaded(UUID claim, Map<PartitionId, PartitionBackup> partitions) {
    refresh();
    expiryDueMs = Long.MIN_VALUE;
    return services
        .onLogs(
            led.stream().filter(partitions::containsKey).toList(),
            (id, log) -> stateOf(id, log, requireNonNull(partitions.get(id)).end()))
        .then(states ->
            Async.each(
                states.values(),
                CONCURRENT_CHANGES,
                it ->
                    begin(it, claim, requireNonNull(partitions.get(it.id())))
                        .orElse(Unit.UNIT, _ -> {})));
  }

  private Async<Unit> begin(State state, UUID claim, PartitionBackup uploaded) {
    RemoteRange range = state.range();
    long from = Math.max(range.end(), state.localStart());
    boolean isVoid = range.end() < state.localStart();
    if (state.wanted() <= from || (!isVoid && (isOwn(range) || !state.matches()))) {
      return Async.DONE;
    }
    var empty =
        Span.of(services.ownUrl().orElseThrow(), uploaded.last().orElseThrow(), from, from, 0, -1);
    RemoteRange kept = isVoid ? new RemoteRange(range.version(), List.of(), List.of()) : range;
    return commit(state.id(), state.epoch(), kept.plus(empty, List.of()), Optional.of(claim));
  }

  private boolean isOwn(RemoteRange range) {
    return !range.spans().isEmpty()
        && services.ownUrl().equals(Optional.of(range.spans().getLast().url()));
  }

  private void refresh() {
    if (!Identity.same(image, services.image())) {
      image = services.image();
      Optional<NodeId> self = Optional.of(services.self());
      led =
          image.forClients().topics().stream()
              .filter(TopicImage::isTiered)
              .flatMap(it -> it.partitions().stream())
              .filter(it -> it.leader().equals(self))
              .map(PartitionImage::id)
              .toList();
    }
  }

  /** Runs on the partition's event loop. The active segment is rolled only if it is uploaded. */
  private State stateOf(PartitionId id, BackupLog log, long uploadedEnd) {
    ClusterImage now = services.image();
    TopicSettings settings =
        services.settingsOf(now.topic(id.topic()).map(TopicImage::configs).orElse(Map.of()), now);
    boolean matches = log.offload();
    LogView view = log.view();
    long wanted = view.start();
    if (settings.get(TopicKeys.REMOTE_STORAGE_ENABLE)
        && !settings.get(TopicKeys.REMOTE_LOG_COPY_DISABLE)
        && !now.mirrors().isReadOnly(id.topic())) {
      long ms = settings.get(TopicKeys.LOCAL_RETENTION_MS);
      long bytes = settings.get(TopicKeys.LOCAL_RETENTION_BYTES);
      wanted = log.expiredEnd(new Retention(ms, bytes, 0), uploadedEnd);
    }
    Retention total =
        CopiedTopics.isReadOnly(now, id.topic()) ? Retention.FOREVER : log.retention();
    return new State(
        id,
        log.epoch(),
        log.remoteRange(),
        matches,
        view.start(),
        log.sizeBytes(),
        wanted,
        view.history(log.epoch(), log.highWatermark()),
        total);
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
    List<StepException> failed = new ArrayList<>();
    boolean[] hasChanged = {false};
    List<PartitionId> begun =
        led.stream().filter(it -> image.backup().remoteOf(it).end() >= 0).toList();
    Async.each(
            begun,
            CONCURRENT_READS,
            id ->
                step(id, expires)
                    .accept(it -> hasChanged[0] |= it)
                    .onFailure(e -> problems.add(id, e))
                    .orElse(Unit.UNIT, failed::add))
        .andAlways(() -> {
          long idleMs = Math.min(ROUND_MS, services.settings().intervalMs());
          long delayMs = failures.update(failed, wallMs).orElse(idleMs);
          services.home().schedule((hasChanged[0] ? 0 : delayMs) + begun.size(), this::round);
        });
  }

  /**
   * Extends the range once, and returns whether it has changed. A failure to expire records does
   * not keep others on disk.
   */
  private Async<Boolean> step(PartitionId id, boolean expires) {
    long uploadedEnd = tips.apply(id).map(Chunk::end).orElse(0L);
    Async<State> current = services.onLog(id, log -> stateOf(id, log, uploadedEnd));
    Function<State, Async<Boolean>> rest =
        state ->
            Async.defer(() -> extend(state))
                .then(it -> (expires ? expireAll(current) : Async.DONE).map(_ -> it));
    // The log is not available during an election, which is no failure of tiered storage.
    return current.map(rest).orElse(Async.of(false), _ -> {}).then(it -> it);
  }

  private Async<Unit> expireAll(Async<State> current) {
    return current.then(this::expire).then(it -> it ? expireAll(current) : Async.DONE);
  }

  private Async<Boolean> change(State state, Optional<RemoteRange> next) {
    return next.isEmpty()
        ? Async.of(false)
        : commit(state.id(), state.epoch(), next.get(), Optional.empty()).map(_ -> true);
  }

  Async<Unit> commit(PartitionId id, int epoch, RemoteRange next, Optional<UUID> claim) {
    return services.change(
        new BackupChange.SetRange(id, epoch, next, claim),
        it -> it.remoteOf(id).version() >= next.version());
  }

  private Async<Boolean> expire(State state) {
    RemoteRange range = state.range();
    if (range.sizeBytes() == 0
        || range.end() != state.localStart()
        || !state.retention().isLimited()) {
      return Async.of(false);
    }
    var retention =
        new RemoteRetention(
            state.retention(),
            state.localBytes(),
            Optional.of(services.wallMs()).filter(_ -> services.clock().wallIsPlausible()));
    Span first = range.spans().getFirst();
    Optional<RemoteRange> rest = retention.withoutFirstSpan(range);
    return rest.isPresent()
        ? change(state, rest)
        : services
            .work(
                Lane.UPLOAD,
                () ->
                    retention.withoutFirstBlocks(
                        range, open(state.id(), first.url(), first.last())))
            .then(next -> change(state, next));
  }

  private ChunkReader open(PartitionId id, String url, Chunk last) {
    return ChunkReader.open(services.reader(url), id, last);
  }

  /** Uploads continue until the next claim, also to the mount point of an unmounted directory. */
  private ChunkReader openIfClaimed(PartitionId id, Span span) {
    BucketReader bucket = services.reader(span.url());
    if (Keys.newestClaim(bucket).isEmpty()) {
      throw BackupException.permanent(
          "The backup in %s has disappeared. Mount or restore it.".formatted(bucket.urlOf("")));
    }
    return ChunkReader.open(bucket, id, span.last());
  }

  private Async<Boolean> extend(State state) {
    RemoteRange range = state.range();
    if (range.spans().isEmpty()) {
      return Async.of(false);
    } else if (range.end() < state.localStart()) {
      return change(state, Optional.of(range.startAt(state.localStart())));
    } else if (!state.matches()) {
      return Async.of(false);
    }
    ChunkSeries lowest = range.spans().getLast().last().series();
    Optional<Chunk> tip = tips.apply(state.id()).filter(it -> it.series().compareTo(lowest) >= 0);
    if (!isOwn(range)
        || tip.isEmpty()
        || Math.min(state.wanted(), tip.get().end()) <= range.end()) {
      return Async.of(false);
    }
    if (range.spans().size() >= MAX_SPANS && !tip.get().series().equals(lowest)) {
      throw BackupException.permanent(
          "The remote records of %s are in too many series. Delete the oldest records."
              .formatted(services.nameOf(state.id())));
    }
    var begun = Span.of(range.spans().getLast().url(), tip.get(), range.end(), range.end(), 0, -1);
    Async<Span> verified =
        services
            .work(Lane.UPLOAD, () -> openIfClaimed(state.id(), begun))
            .then(reader -> verify(state, reader, begun));
    return services
        .withMemory(1, verified)
        .recover(e ->
            (BackupException.of(e).isDamage()
                    ? services.reportDamage(state.id(), begun.last().series())
                    : Async.DONE)
                .then(_ -> Async.failure(e)))
        .then(span ->
            change(
                state,
                Optional.of(range.plus(span, epochsOf(state)))
                    .filter(_ -> span.end() > range.end())));
  }

  private static List<RemoteRange.Epoch> epochsOf(State state) {
    return state.history().entries().stream()
        .map(it -> new RemoteRange.Epoch(it.epoch(), it.start()))
        .toList();
  }

  /**
   * Reads the records back. They must be the log's, and their transactions must have ended in the
   * series, because a reader finds the aborted ones there.
   */
  private Async<Span> verify(State state, ChunkReader opened, Span begun) {
    long end = Math.min(state.wanted(), Math.min(begun.last().end(), opened.footer().lastStable()));
    boolean isSame =
        opened.history().epochAt(end - 1) == state.history().epochAt(end - 1)
            && opened.history().start() <= begun.from();
    return isSame ? verify(opened, begun, end) : Async.of(begun);
  }

  private Async<Span> verify(ChunkReader reader, Span done, long end) {
    if (done.end() >= end || done.sizeBytes() >= STEP_BYTES) {
      return Async.of(done);
    }
    int maxBytes = services.readBytes();
    return services
        .work(Lane.UPLOAD, () -> reader.read(done.end(), maxBytes).upTo(end))
        .then(it -> {
          long bytes = done.sizeBytes() + it.bytes().remaining();
          long maxMs = Math.max(done.maxTimestampMs(), it.maxTimestampMs());
          return verify(
              it.reader(),
              Span.of(done.url(), done.last(), done.from(), it.end(), bytes, maxMs),
              end);
        });
  }
}
