package io.dure.backup.sweep;

import io.dure.backup.core.ExpiryRules;
import io.dure.backup.core.PointNeeds;
import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Deletes the restore points that {@link ExpiryRules} expires, and the old claims, and reads the
 * points that a sweep needs. Confined to the home event loop.
 *
 * <p>If the store rejects the deletion of a point, the floors of that point apply, and all other
 * work continues. A retention lock would otherwise stop points or checks, or a listed point would
 * lose its chunks.
 *
 * <p>The last point that has an unavailable topic, and all later ones, stay until the points that
 * name it are older than the retention. The topic would otherwise lose its backup just when its
 * replicas may be lost, or when an operator deletes it in order to restore it.
 */
final class Expiry {
  private final BackupServices services;
  private final Bucket bucket;
  private final Deletions deletions;
  private final List<Long> points;
  private final int expired;
  private int deleted;

  Expiry(BackupServices services, Maintenance.State state, Deletions deletions) {
    this.services = services;
    this.bucket = services.own();
    this.deletions = deletions;
    this.points = state.points();
    Optional<Long> wallMs =
        Optional.of(services.wallMs()).filter(_ -> services.clock().wallIsPlausible());
    this.expired =
        (int)
            points.stream()
                .limit(ExpiryRules.expired(points, wallMs, state.retentionMs()))
                .filter(ms -> ms < state.keptFromMs())
                .count();
  }

  /** Returns the time of the oldest point that has not been deleted. */
  long oldestMs() {
    return points.get(deleted);
  }

  /**
   * Deletes the expired points, from the oldest. Never fails.
   *
   * @return the bounds of a sweep; empty if they are not wanted or cannot be read
   */
  Async<List<PointNeeds>> deletePoints(boolean wantsBounds) {
    if (expired == 0 || !deletions.areAllowed()) {
      return Async.of(List.of());
    }
    return deleteUpTo(expired - 1)
        .then(_ ->
            wantsBounds
                ? readBounds(ExpiryRules.firstBound(expired, deleted), new ArrayList<>())
                    .orElse(List.of(), _ -> {})
                : Async.of(List.<PointNeeds>of()))
        .then(
            bounds -> (deleted == expired - 1 ? deleteUpTo(expired) : Async.DONE).map(_ -> bounds));
  }

  private Async<Unit> deleteUpTo(int end) {
    return deletions
        .inOrder(
            points.subList(deleted, end).stream()
                .map(ms -> Keys.POINTS + Keys.pointName(ms))
                .toList())
        .accept(count -> deleted += count);
  }

  private Async<List<PointNeeds>> readBounds(int index, List<PointNeeds> bounds) {
    return read(index)
        .then(point -> {
          bounds.add(point);
          return index + 1 == points.size() || ExpiryRules.boundAllLater(bounds)
              ? Async.of(bounds)
              : readBounds(index + 1, bounds);
        });
  }

  private Async<PointNeeds> read(int index) {
    long timeMs = points.get(index);
    return services.work(Workers.Lane.CONTROL, () -> RestorePoint.read(bucket, timeMs).needs());
  }

  /**
   * Returns the newest point, a random one, and the oldest that has not expired. They have most
   * chunks between them, and reading all points would take too many requests.
   */
  Async<List<PointNeeds>> pointsToCheck(PointNeeds newest) {
    int last = points.size() - 1;
    int random = expired + Math.floorMod(services.rng().nextLong(), last - expired + 1);
    List<PointNeeds> checked = new ArrayList<>(List.of(newest));
    return Async.each(
            Stream.of(random, expired).distinct().filter(it -> it != last).toList(),
            1,
            index ->
                read(index)
                    .accept(checked::add)
                    .recover(e -> BackupException.of(e).isDamage() ? Async.DONE : Async.failure(e)))
        .map(_ -> checked);
  }

  /**
   * Deletes all claims but the newest, which is listed first. They are empty, so it does no harm if
   * the store protects the recent ones.
   */
  Async<Unit> deleteClaims() {
    return deleteClaimsAfter("", true);
  }

  private Async<Unit> deleteClaimsAfter(String after, boolean hasNewest) {
    if (!deletions.areAllowed()) {
      return Async.DONE;
    }
    return services
        .work(Workers.Lane.CONTROL, () -> bucket.list(Keys.CLAIMS, after, BucketReader.PAGE))
        .then(page -> {
          List<String> claims =
              page.stream()
                  .map(BucketReader.Entry::key)
                  .filter(it -> Keys.claim(it).isPresent())
                  .toList();
          List<String> old = claims.stream().skip(hasNewest ? 1 : 0).toList();
          return deletions
              .inOrder(old.reversed(), _ -> {})
              .then(_ ->
                  page.size() < BucketReader.PAGE
                      ? Async.DONE
                      : deleteClaimsAfter(page.getLast().key(), hasNewest && claims.isEmpty()));
        });
  }
}
