package io.dure.backup.point;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.Bucket;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Content;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.BackupChange;
import io.dure.model.BackupFloor;
import io.dure.model.Chunk;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Deletes the expired restore points, then the chunks below their floors, and those of purged
 * topics. Confined to the home event loop.
 */
final class Expiry {
  /** The deletions of one task, which must fit into its deadline. */
  private static final int DELETIONS_PER_TASK = 20;

  private final BackupServices services;
  private final Bucket bucket;
  private final BooleanSupplier mayContinue;
  private final List<Function<PartitionId, BackupFloor>> floors = new ArrayList<>();
  private final Set<String> purged = new HashSet<>();

  Expiry(BackupServices services, BooleanSupplier mayContinue) {
    this.services = services;
    this.bucket = services.own();
    this.mayContinue = mayContinue;
  }

  /** Deletes the points with these times, from the oldest. */
  Async<Unit> deletePoints(List<Long> expired) {
    return delete(expired.stream().map(ms -> Keys.POINTS + Keys.pointName(ms)).toList());
  }

  /** Marks the purged topics in the backup, and deletes their chunks. */
  Async<Unit> purge(List<TopicId> topics) {
    Async<Unit> forgotten = services.change(new BackupChange.ForgetPurged(topics));
    return topics.isEmpty() ? Async.DONE : Async.each(topics, 1, this::purge).then(_ -> forgotten);
  }

  private Async<Unit> purge(TopicId topic) {
    return perform(() -> bucket.put(Keys.ofPurged(topic), Content.EMPTY))
        .then(_ -> sweep(Keys.ofTopic(topic), "", _ -> false));
  }

  /**
   * Reads the floors, beginning with those of the last expired point, because a point whose request
   * timed out may still arrive after it. Without them, only purged topics are swept.
   *
   * @param points the times of all points, as listed before the newest was stored
   * @param expired the number of them that have expired
   */
  Async<Unit> chooseFloors(List<Long> points, int expired) {
    return expired == 0
        ? Async.DONE
        : readFloors(points.subList(expired - 1, points.size()), 0)
            .orElse(Unit.UNIT, _ -> floors.clear());
  }

  /** Deletes the chunks that neither a point nor a tiered partition needs, and old claims. */
  Async<Unit> sweep() {
    return work(() -> Keys.purged(bucket))
        .accept(purged::addAll)
        .then(_ -> sweep(Keys.LOGS, "", this::isNeeded))
        .then(_ -> deleteOldClaims());
  }

  /** The newest claim is listed first. */
  private Async<Unit> deleteOldClaims() {
    return work(() -> bucket.list(Keys.CLAIMS, "", BucketReader.PAGE))
        .then(page ->
            delete(
                page.stream()
                    .map(BucketReader.Entry::key)
                    .filter(it -> Keys.claim(it).isPresent())
                    .skip(1)
                    .toList()));
  }

  /**
   * A point whose request timed out may have arrived after its successor began, which then has not
   * respected its floors. All points after the first that has seen the oldest one have.
   */
  private Async<Unit> readFloors(List<Long> points, int index) {
    return work(() -> RestorePoint.read(bucket, points.get(index)))
        .then(point -> {
          floors.add(point.floors());
          boolean isLast = index + 1 == points.size() || point.previousMs() >= points.getFirst();
          return isLast ? Async.DONE : readFloors(points, index + 1);
        });
  }

  /** After a rollback of the data directories, old points and markers do not know all spans. */
  private boolean isNeeded(Keys.ChunkKey key) {
    Chunk chunk = key.chunk();
    Predicate<BackupFloor> admits = it -> it.admits(chunk.series(), chunk.end() - 1);
    if (services.image().backup().remoteOf(key.partition()).floor().filter(admits).isPresent()) {
      return true;
    }
    return !purged.contains(Keys.ofPurged(key.partition().topic()))
        && (floors.isEmpty()
            || floors.stream().map(it -> it.apply(key.partition())).anyMatch(admits));
  }

  private Async<Unit> sweep(String prefix, String after, Predicate<Keys.ChunkKey> isNeeded) {
    return work(() -> bucket.list(prefix, after, BucketReader.PAGE))
        .then(page -> {
          Async<Unit> deleted =
              delete(
                  page.stream()
                      .map(BucketReader.Entry::key)
                      .filter(it -> Keys.chunk(it).filter(isNeeded.negate()).isPresent())
                      .toList());
          if (page.size() < BucketReader.PAGE) {
            return deleted;
          }
          // The rest of a series is needed if one of its chunks is.
          String last = page.getLast().key();
          String next =
              Keys.chunk(last)
                  .filter(isNeeded)
                  .map(it -> Keys.ofSeries(it.partition(), it.chunk().series()) + Keys.LAST)
                  .orElse(last);
          return deleted.then(_ -> sweep(prefix, next, isNeeded));
        });
  }

  private Async<Unit> delete(List<String> keys) {
    return Async.inGroups(
        keys, DELETIONS_PER_TASK, 2, it -> perform(() -> it.forEach(bucket::delete)));
  }

  private Async<Unit> perform(Runnable task) {
    return work(() -> {
      task.run();
      return Unit.UNIT;
    });
  }

  private <T> Async<T> work(Supplier<T> task) {
    return Async.defer(() -> {
      if (!mayContinue.getAsBoolean()) {
        throw BackupException.retriable(
            "The deletion was interrupted by a restore or a change of the controller.");
      }
      return services.work(Workers.Lane.CONTROL, task);
    });
  }
}
