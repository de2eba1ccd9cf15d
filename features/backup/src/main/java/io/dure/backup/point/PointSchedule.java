package io.dure.backup.point;

import static java.util.Comparator.naturalOrder;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.host.Failures;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BackupSettings;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers.Lane;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureLevel;
import io.dure.metadata.backup.BackupClaim;
import io.dure.model.BackupStatus;
import io.dure.model.ChunkSeries;
import io.dure.rpc.BackupAdminRequest.CreateRestorePoint;
import io.dure.rpc.BackupRequest;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes and expires the restore points during one term of this node as the active controller.
 * Confined to the home event loop.
 */
public final class PointSchedule {
  private static final Logger LOG = LoggerFactory.getLogger(PointSchedule.class);
  private static final long MAX_BACKOFF_MS = 60_000;

  /** A sweep lists all chunks, so it runs less often than points are taken. */
  private static final long MAX_SWEEP_INTERVAL_MS = 3_600_000;

  private final BackupServices services;
  private final Claims claims;
  private final Failures failures;
  private final Failures expiryFailures = new Failures("delete expired objects", 0);

  /** The lowest series that may be used by each partition in which damage was found. */
  private final Map<PartitionId, ChunkSeries> firstSeries = new HashMap<>();

  /** The times of the points in the backup; empty until it has been listed. */
  private Optional<List<Long>> points = Optional.empty();

  private Optional<RestorePoint> newest = Optional.empty();
  private Optional<Cut> cut = Optional.empty();
  private long attemptMs;
  private long requestedMs;
  private long dueMs;
  private long sweepDueMs;
  private boolean wantsFull;
  private boolean wantsTakeOver;
  private boolean isAttempting;
  private boolean isExpiring;
  private boolean isClosed;

  private record Listing(
      Optional<Keys.ClaimKey> claim, List<Long> points, Optional<RestorePoint> newest) {}

  public PointSchedule(BackupServices services) {
    this.services = services;
    this.claims = new Claims(services);
    this.failures =
        new Failures(
            "take a restore point", Math.min(MAX_BACKOFF_MS, services.settings().intervalMs()));
    this.dueMs = services.nowMs();
    this.sweepDueMs = dueMs;
  }

  /** Makes the next point begin now, and returns a time that it will not precede. */
  public CreateRestorePoint.Response request(CreateRestorePoint request) {
    wantsFull |= request.full();
    wantsTakeOver |= request.takeOver();
    requestedMs = Math.max(services.wallMs(), attemptMs + 1);
    dueMs = services.nowMs();
    services.home().execute(this::onTick);
    return new CreateRestorePoint.Response(services.self(), requestedMs);
  }

  /** Makes the next point begin now, and upload a partition again. */
  public BackupRequest.Step replace(BackupRequest.Damaged damaged) {
    if (services.image().partition(damaged.partition()).isPresent()) {
      var next = new ChunkSeries(damaged.series().number() + 1, 0);
      firstSeries.merge(damaged.partition(), next, BinaryOperator.maxBy(naturalOrder()));
      request(new CreateRestorePoint(false, false));
    }
    return BackupRequest.Step.DONE;
  }

  public void onTick() {
    boolean hasPurges =
        services.image().backup().purged().size() > 0
            && !isExpiring
            && mayDelete()
            && failures.problem().or(expiryFailures::problem).isEmpty();
    if (isClosed || isAttempting || (services.nowMs() < dueMs && !hasPurges)) {
      return;
    }
    isAttempting = true;
    long startedMs = services.nowMs();
    attemptMs = Math.max(services.wallMs(), Math.max(requestedMs, attemptMs + 1));
    long wallMs = attemptMs;
    Async.defer(this::attempt)
        .always(this::endAttempt)
        .run(
            _ -> {
              failures.clear();
              scheduleAt(startedMs + services.settings().intervalMs(), wallMs);
              expire();
            },
            e -> scheduleAt(services.nowMs() + failures.add(e, wallMs), wallMs));
  }

  private void scheduleAt(long nextMs, long lastAttemptMs) {
    dueMs = requestedMs > lastAttemptMs ? dueMs : nextMs;
  }

  private void endAttempt() {
    isAttempting = false;
    cut.ifPresent(Cut::abandon);
    cut = Optional.empty();
  }

  private Async<Unit> attempt() {
    ClusterImage image = services.image();
    Optional<String> unfinalized = FeatureLevel.RELEASE_0_2.rejection(image);
    if (unfinalized.isPresent()) {
      throw BackupException.permanent(unfinalized.get());
    }
    Bucket bucket = services.own();
    Optional<RestorePoint> known = newest;
    boolean full = wantsFull;
    boolean takeOver = wantsTakeOver;
    return services
        .work(Lane.CONTROL, () -> list(bucket, known))
        .then(listing -> {
          points = Optional.of(listing.points());
          newest = listing.newest();
          // The objects of a point that has disappeared may have disappeared too.
          boolean isErased = known.isPresent() && listing.points().isEmpty();
          return claims
              .next(image, listing.claim(), full || isErased, takeOver)
              .then(claim -> claims.advance(image, claim).map(_ -> claim))
              .then(claim -> {
                wantsFull &= !full;
                wantsTakeOver &= !takeOver;
                return take(bucket, claim, listing);
              });
        });
  }

  private static Listing list(Bucket bucket, Optional<RestorePoint> known) {
    Optional<Keys.ClaimKey> claim = Keys.newestClaim(bucket);
    List<Long> times = Keys.points(bucket);
    for (long timeMs : times.reversed()) {
      try {
        RestorePoint point =
            known
                .filter(it -> it.timeMs() == timeMs)
                .orElseGet(() -> RestorePoint.read(bucket, timeMs));
        return new Listing(claim, times, Optional.of(point));
      } catch (BackupException e) {
        if (!e.isDamage()) {
          throw e;
        }
        LOG.warn("ignoring a restore point: {}", e.text());
      }
    }
    return new Listing(claim, times, Optional.empty());
  }

  private Async<Unit> take(Bucket bucket, BackupClaim claim, Listing listing) {
    if (isClosed) {
      throw BackupException.retriable("The controller has changed.");
    }
    var current = new Cut(services);
    cut = Optional.of(current);
    ClusterImage before = services.image();
    long timeMs = listing.points().stream().map(ms -> ms + 1).reduce(attemptMs, Math::max);
    long previousMs = listing.newest().map(RestorePoint::timeMs).orElse(-1L);
    return current
        .take(before)
        .then(_ -> claims.confirm(claim))
        .map(_ -> services.image())
        .then(after ->
            current
                .upload(after, listing.newest(), claim.firstSeries(), firstSeries)
                .map(partitions -> new PointContents(services, before, after, partitions)))
        .then(contents -> {
          long holdMs = current.holdMs();
          return services.work(
              Lane.CONTROL, () -> contents.of(timeMs, previousMs, holdMs).write(bucket));
        })
        .accept(point -> {
          newest = Optional.of(point);
          points =
              Optional.of(Stream.concat(listing.points().stream(), Stream.of(timeMs)).toList());
        });
  }

  /** A running restore may be reading from this backup, by any URL. */
  private boolean mayDelete() {
    return !isClosed && services.image().backup().runningRestore().isEmpty();
  }

  /** Follows a successful attempt, which has just shown that no other cluster writes here. */
  private void expire() {
    if (isExpiring || !mayDelete()) {
      return;
    }
    long wallMs = services.wallMs();
    long retentionMs = claims.retentionMs().orElse(Long.MAX_VALUE);
    List<Long> all = points.orElseThrow();
    List<Long> expired =
        all.subList(0, all.size() - 1).stream()
            .filter(ms -> services.clock().wallIsPlausible() && wallMs - ms > retentionMs)
            .toList();
    long oldestMs = all.get(expired.size());
    List<TopicId> purged =
        services.image().backup().purged().values().stream().limit(BucketReader.PAGE).toList();
    var expiry = new Expiry(services, this::mayDelete);
    long nowMs = services.nowMs();
    isExpiring = true;
    expiry
        .purge(purged)
        .then(_ -> nowMs < sweepDueMs ? Async.DONE : expiry.chooseFloors(all, expired.size()))
        .then(_ -> expiry.deletePoints(expired))
        .then(_ -> {
          points = points.map(times -> times.stream().filter(ms -> ms >= oldestMs).toList());
          long nextMs = nowMs + Math.min(MAX_SWEEP_INTERVAL_MS, services.retentionMs() / 10);
          return nowMs < sweepDueMs ? Async.DONE : expiry.sweep().accept(_ -> sweepDueMs = nextMs);
        })
        .always(() -> isExpiring = false)
        .run(_ -> expiryFailures.clear(), e -> expiryFailures.add(e, wallMs));
  }

  public void close() {
    isClosed = true;
    cut.ifPresent(Cut::abandon);
  }

  public BackupStatus status(Optional<BackupStatus.Restore> restore) {
    BackupSettings settings = services.settings();
    return new BackupStatus(
        services.self(),
        services.wallMs(),
        requestedMs,
        services.ownUrl(),
        settings.intervalMs(),
        claims.retentionMs().orElse(services.retentionMs()),
        points.isPresent(),
        points.map(List::size).orElse(0),
        points.flatMap(it -> it.stream().findFirst()),
        newest.map(it -> new BackupStatus.Point(it.name(), it.timeMs(), it.holdMs(), it.notices())),
        Optional.of(
                cut.map(it -> it.progress(attemptMs))
                    .orElse(new BackupStatus.Attempt(attemptMs, 0, 0)))
            .filter(_ -> isAttempting),
        failures.problem(),
        expiryFailures.problem(),
        restore,
        services.ownUrl().map(_ -> claims.notices()).orElse(List.of()),
        Optional.empty());
  }
}
