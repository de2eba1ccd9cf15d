package io.dure.sim.backup;

import static io.dure.sim.backup.Deployment.requireEqual;

import io.dure.base.PartitionId;
import io.dure.metadata.TopicImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.BackupStatus;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Restores a tiered topic under another name, into its own cluster or into another. */
final class TierRestore implements Incident {
  private static final String COPY = "copy";
  private static final long STEP_MS = 50;
  private static final long LIMIT_MS = 20_000;

  private final Deployment site;
  private final TieredPartition original;
  private final Supplier<Optional<StoredPoint>> candidate;
  private final Consumer<TieredPartition> onRestored;
  private final Map<PointRef, StoredPoint> requested = new HashMap<>();
  private Optional<PartitionId> created = Optional.empty();
  private boolean hasEnded;

  /**
   * @param candidate returns the point for the next request
   * @param onRestored receives the new partition when clients may use it
   */
  TierRestore(
      Deployment site,
      TieredPartition original,
      Supplier<Optional<StoredPoint>> candidate,
      Consumer<TieredPartition> onRestored) {
    this.site = site;
    this.original = original;
    this.candidate = candidate;
    this.onRestored = onRestored;
  }

  @Override
  public void begin(long withinMs) {
    site.onImage(this::onImage);
    site.scheduler.afterMs(site.rng.between(withinMs / 3, withinMs), this::step);
  }

  private void onImage() {
    Optional<TopicImage> topic = site.image().topic(COPY);
    if (created.isEmpty() && topic.isPresent()) {
      created = Optional.of(new PartitionId(topic.get().id(), 0));
      site.committed(created.get())
          .borrowFrom(
              original.log, startOf(pointOf(site.image().backup().restore().orElseThrow())));
      RemoteRange range = site.image().backup().remoteOf(created.get());
      if (range.hasRecords()) {
        site.committed(created.get()).skipTo(range.end());
        site.count("histories borrowed");
      }
    }
  }

  private void step() {
    Optional<RestoreImage> restore = site.image().backup().restore();
    if (restore.isEmpty()) {
      candidate.get().filter(it -> it.topic(original.topic).isPresent()).ifPresent(this::request);
    } else if (restore.get().isRunning()) {
      cancelIfExpired(restore.get());
    } else {
      hasEnded = true;
      if (restore.get().phase() == BackupStatus.Phase.FINISHED) {
        onFinished(pointOf(restore.get()));
      } else {
        site.count("restores of expired points canceled");
      }
      return;
    }
    site.scheduler.afterMs(STEP_MS, this::step);
  }

  private void request(StoredPoint point) {
    requested.put(point.ref(), point);
    RestoreOptions options = RestoreOptions.of(List.of(original.topic)).as(COPY).withoutGroups();
    site.brokers
        .call(new BackupAdminRequest.RestoreBackup(point.ref(), options, false))
        .run(_ -> {}, e -> site.log(() -> "the restore is rejected: " + e.text()));
  }

  private StoredPoint pointOf(RestoreImage restore) {
    return Objects.requireNonNull(requested.get(restore.from()));
  }

  /** Another cluster expires its points at any time, and this one until the restore has begun. */
  private void cancelIfExpired(RestoreImage restore) {
    Optional<BackupStatus.Problem> problem =
        site.health.status().flatMap(BackupStatus::restore).flatMap(BackupStatus.Restore::problem);
    if (problem.filter(BackupStatus.Problem::isPermanent).isPresent()
        && !pointOf(restore).exists()) {
      site.brokers.call(new BackupAdminRequest.CancelRestore(restore.id())).run(_ -> {}, _ -> {});
    }
  }

  private long startOf(StoredPoint point) {
    RemoteRange range = point.point().ranges().getOrDefault(original.id, RemoteRange.NONE);
    return range.logStart(point.range(original.topic, 0).start());
  }

  private void onFinished(StoredPoint point) {
    PartitionBackup local = point.range(original.topic, 0);
    long start = startOf(point);
    var copy = new TieredPartition(site, COPY, 0, Long.MAX_VALUE);
    requireEqual(
        original.log.all(start, local.end()),
        original.log.withoutSkipped(copy.log.all(start, local.end())),
        "a restore keeps the records and their offsets",
        copy);
    copy.onDeletionRequested(start);
    copy.onDeletionAcknowledged(start);
    site.count("tiered topics restored");
    onRestored.accept(copy);
  }

  /** Waits until the restore has ended. */
  void awaitEnd() {
    site.await("the restore ends", LIMIT_MS, () -> hasEnded);
  }

  @Override
  public void finish() {
    awaitEnd();
    site.await(
        "the borrowed records are copied, or reported as lost",
        LIMIT_MS,
        () -> Need.ofRanges(site).stream().allMatch(it -> it.span().isCompleteAt(site.url())));
  }
}
