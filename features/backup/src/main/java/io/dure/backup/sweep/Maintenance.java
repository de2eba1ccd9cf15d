package io.dure.backup.sweep;

import io.dure.backup.core.DamageRules;
import io.dure.backup.core.Gap;
import io.dure.backup.core.Loan;
import io.dure.backup.core.PointNeeds;
import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.read.Downloads;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.backup.BackupImage;
import io.dure.model.BackupHealth;
import io.dure.model.BackupStatus;
import io.dure.model.ChunkSeries;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Purges topics, expires restore points and sweeps the chunks, during one term of this node as the
 * active controller. Confined to the home event loop.
 *
 * <p>A page of 1,000 keys costs one request, so after a sweep the controller skips about one point
 * per ten pages, but at most an hour or a tenth of the retention.
 */
public final class Maintenance {
  /** A sweep lists all chunks, so it follows only some points of a large backup. */
  private static final int PAGES_PER_POINT = 10;

  private static final long MAX_SWEEP_INTERVAL_MS = 3_600_000;
  private static final int MAX_REPORTS = 64;

  /** A reader that reports damage waits at most this long for its confirmation. */
  private static final long REPORT_MS = 5_000;

  /**
   * The backup after a successful point, which has just shown that no other cluster writes to it.
   *
   * @param points the times of all points, as listed before the newest was stored, and its own
   * @param retentionMs empty if it is not known yet
   * @param keptFromMs no point from this time on expires, whatever its age
   */
  public record State(
      List<Long> points, RestorePoint newest, Optional<Long> retentionMs, long keptFromMs) {}

  /**
   * One pending purge stands for all, so that a series of quick purges is not taken for a slow one.
   */
  private record WatchedPurge(TopicId topic, long sinceMs) {}

  private final BackupServices services;
  private final BiConsumer<PartitionId, ChunkSeries> replaceSeries;
  private final DamageLog damage;
  private final Rewrites rewrites;
  private final Failures deletionFailures = new Failures("delete expired objects", 0);
  private final Failures checkFailures = new Failures("check the objects of the backup", 0);

  /** The keys of the markers of purged topics. */
  private final Set<String> purged = new HashSet<>();

  private Set<TopicId> unfinishedPurges = Set.of();
  private Optional<WatchedPurge> watchedPurge = Optional.empty();
  private Optional<PointNeeds> oldest = Optional.empty();
  private Optional<PointNeeds> newest = Optional.empty();
  private Optional<Long> checkedMs = Optional.empty();
  private long sweepDueMs = Long.MIN_VALUE;
  private int reports;
  private boolean isRunning;
  private boolean isClosed;

  /**
   * @param replaceSeries makes a partition upload its local records again, in a later series
   */
  public Maintenance(
      BackupServices services,
      Downloads downloads,
      BiConsumer<PartitionId, ChunkSeries> replaceSeries) {
    this.services = services;
    this.replaceSeries = replaceSeries;
    this.damage = new DamageLog(services, downloads, () -> oldest, this::isPurged, this::onDamage);
    this.rewrites = new Rewrites(services, downloads, damage::suspect);
  }

  private boolean isPurged(TopicId topic) {
    return purged.contains(Keys.ofPurged(topic));
  }

  private void onDamage(Gap gap) {
    if (newest.map(it -> DamageRules.needsNewSeries(it, gap)).orElse(false)) {
      replaceSeries.accept(gap.partition(), gap.series());
    }
  }

  /** Notes since when a purge has been pending. */
  public void onTick() {
    var requested = services.image().backup().purged();
    watchedPurge =
        watchedPurge
            .filter(it ->
                requested.get(it.topic()).isPresent() || unfinishedPurges.contains(it.topic()))
            .or(() ->
                Stream.concat(unfinishedPurges.stream(), requested.values().stream())
                    .findFirst()
                    .map(it -> new WatchedPurge(it, services.wallMs())));
  }

  /** Returns whether a purge is waiting for the next point, and can succeed. */
  public boolean wantsPoint() {
    BackupImage backup = services.image().backup();
    return backup.purged().size() > 0
        && !isRunning
        && backup.runningRestore().isEmpty()
        && deletionFailures.problem().isEmpty();
  }

  /** Lets an operator who has repaired damage see the result after the next point. */
  public void recheckDamage() {
    sweepDueMs = damage.findings().isEmpty() ? sweepDueMs : Long.MIN_VALUE;
  }

  /**
   * Does the work that is due, unless that of an earlier point is still running.
   *
   * @param onExpired receives the time of the oldest point that remains
   */
  public void onPoint(State state, LongConsumer onExpired) {
    newest = Optional.of(state.newest().needs());
    if (isRunning || isClosed) {
      return;
    }
    isRunning = true;
    long wallMs = services.wallMs();
    boolean sweeps = services.nowMs() >= sweepDueMs;
    var deletions = new Deletions(services, () -> !isClosed);
    var expiry = new Expiry(services, state, deletions);
    PointNeeds point = newest.orElseThrow();
    purge(deletions)
        .then(_ -> expiry.deletePoints(sweeps))
        .then(bounds -> {
          onExpired.accept(expiry.oldestMs());
          return sweeps
              ? sweep(expiry, bounds, point, state.newest().loans(), deletions)
              : Async.DONE;
        })
        .andAlways(() -> {
          isRunning = false;
          // Deletions that the store rejects are not attempted after every point.
          if (sweeps || !deletions.failures().isEmpty()) {
            deletionFailures.update(deletions.failures(), wallMs);
          }
        });
  }

  private Sweep sweepOf(Sweep.Points points, Deletions deletions) {
    return new Sweep(
        services, points, this::isPurged, deletions, rewrites, damage, () -> !isClosed);
  }

  /** Marks the purged topics in the backup, and deletes their chunks. Never fails. */
  private Async<Unit> purge(Deletions deletions) {
    List<TopicId> topics =
        services.image().backup().purged().values().stream().limit(BucketReader.PAGE).toList();
    if (topics.isEmpty() || !deletions.areAllowed()) {
      return Async.DONE;
    }
    Bucket bucket = services.own();
    Sweep sweep = sweepOf(new Sweep.Points(List.of(), List.of(), List.of()), deletions);
    Function<TopicId, String> mark =
        topic -> {
          bucket.put(Keys.ofPurged(topic), Content.EMPTY);
          return Keys.ofPurged(topic);
        };
    return Async.each(
            topics,
            1,
            topic ->
                services
                    .work(Workers.Lane.CONTROL, () -> mark.apply(topic))
                    .accept(purged::add)
                    .then(_ -> sweep.purge(topic)))
        .then(_ -> {
          // The markers let every sweep delete what remains.
          unfinishedPurges = new TreeSet<>(unfinishedPurges);
          unfinishedPurges.addAll(sweep.unfinishedPurges());
          return services.change(new BackupChange.ForgetPurged(topics));
        })
        .orElse(Unit.UNIT, deletions.failures()::add);
  }

  private Async<Unit> sweep(
      Expiry expiry,
      List<PointNeeds> bounds,
      PointNeeds point,
      List<Loan> loans,
      Deletions deletions) {
    long startedMs = services.nowMs();
    long wallMs = services.wallMs();
    Bucket bucket = services.own();
    return services
        .work(Workers.Lane.CONTROL, () -> Keys.purged(bucket))
        .accept(purged::addAll)
        .then(_ -> expiry.pointsToCheck(point))
        .then(checked -> {
          oldest = Optional.of(checked.getLast());
          Sweep sweep = sweepOf(new Sweep.Points(bounds, checked, loans), deletions);
          return damage.review(deletions).then(_ -> sweep.run()).map(_ -> sweep);
        })
        .accept(sweep -> {
          checkedMs = Optional.of(wallMs);

          unfinishedPurges = sweep.unfinishedPurges();
          long pauseMs = sweep.pages() / PAGES_PER_POINT * services.settings().intervalMs();
          long maxPauseMs = Math.min(MAX_SWEEP_INTERVAL_MS, services.retentionMs() / 10);
          sweepDueMs = startedMs + Math.min(pauseMs, maxPauseMs);
        })
        .onFailure(e -> checkFailures.add(e, wallMs))
        .then(_ ->
            checkOtherLocations()
                .accept(_ -> checkFailures.clear())
                .orElse(Unit.UNIT, e -> checkFailures.add(e, wallMs)))
        .then(_ -> expiry.deleteClaims());
  }

  /** The leaders find the gaps there, but damage is unknown while a location does not respond. */
  private Async<Unit> checkOtherLocations() {
    Set<String> urls =
        NeededLocations.ofSpans(services.image().backup(), services.ownUrl().orElseThrow());
    return Async.each(
        urls.stream().map(services::reader).toList(),
        1,
        it -> services.work(Workers.Lane.CONTROL, () -> Keys.newestClaim(it)));
  }

  /** Confirms and records offsets that a reader has not found. */
  public Async<Unit> report(Gap gap) {
    return onReport(gap, () -> damage.suspect(gap));
  }

  /** Checks the findings among offsets that a reader has found intact, perhaps in a copy. */
  public Async<Unit> reportIntact(Gap offsets) {
    return damage.overlaps(offsets) ? onReport(offsets, () -> damage.recheck(offsets)) : Async.DONE;
  }

  private Async<Unit> onReport(Gap gap, Supplier<Async<Unit>> check) {
    if (reports >= MAX_REPORTS || newest.isEmpty() || gap.from() < 0) {
      return Async.failure(
          BackupException.retriable("The controller cannot check the damage yet."));
    }
    reports++;
    long dueMs = services.nowMs() + REPORT_MS;
    boolean[] isDone = {false};
    check
        .get()
        .andAlways(() -> {
          reports--;
          isDone[0] = true;
        });
    return services.until(() -> isDone[0] || services.nowMs() >= dueMs, "the check of the damage");
  }

  public Async<BackupRequest.Accept.Response> accept(BackupRequest.Accept request) {
    Async<Long> offsets =
        checkedMs.isEmpty() && damage.findings().isEmpty()
            ? Async.failure(
                BackupException.retriable("The controller has not checked the backup yet."))
            : damage.accept(request.partition(), request.from(), request.end());
    return offsets
        .map(it -> new BackupRequest.Accept.Response(Optional.empty(), false, it))
        .recover(e ->
            Async.of(
                new BackupRequest.Accept.Response(
                    Optional.of(e.text()), BackupException.of(e).isPermanent(), 0)));
  }

  public Optional<BackupStatus.Problem> deletionProblem() {
    return deletionFailures.problem();
  }

  /**
   * @param listed the newest point that the backup is known to have
   */
  public BackupHealth health(Optional<RestorePoint> listed, int missingPoints) {
    return HealthReport.of(
        services.image(),
        NeededLocations.of(services, listed),
        checkedMs,
        checkFailures.problem(),
        damage.findings(),
        unfinishedPurges,
        watchedPurge.map(WatchedPurge::sinceMs),
        missingPoints);
  }

  public void close() {
    isClosed = true;
  }
}
