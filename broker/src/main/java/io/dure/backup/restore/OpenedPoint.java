package io.dure.backup.restore;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.Async;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.backup.store.Workers;
import io.dure.base.TopicId;
import io.dure.model.PointRef;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A restore point with read access to its backup.
 *
 * @param purged the topics of the point that have since been purged from the backup
 */
public record OpenedPoint(
    PointRef ref, BucketReader bucket, RestorePoint point, Set<TopicId> purged) {
  /** Keeps the point that was opened last. Confined to the home event loop. */
  public static final class Cache {
    /** A purge or an expiry is noticed, and the memory is released, after this time. */
    private static final long KEPT_MS = 10_000;

    private final BackupServices services;
    private Optional<OpenedPoint> last = Optional.empty();

    public Cache(BackupServices services) {
      this.services = services;
    }

    public Async<OpenedPoint> get(PointRef ref) {
      return Async.defer(
          () -> last.filter(it -> it.ref.equals(ref)).map(Async::of).orElseGet(() -> load(ref)));
    }

    public Async<OpenedPoint> load(PointRef ref) {
      return open(services, ref)
          .map(opened -> {
            last = Optional.of(opened);
            services.home().schedule(KEPT_MS, () -> last = Optional.empty());
            return opened;
          });
    }
  }

  static Async<OpenedPoint> open(BackupServices services, PointRef ref) {
    return services.work(
        Workers.Lane.CONTROL,
        () -> {
          long timeMs =
              Keys.pointTimeMs(ref.name())
                  .orElseThrow(() ->
                      BackupException.permanent(
                          "'%.100s' is not the name of a restore point. See: %s backup list"
                              .formatted(PrintableText.escape(ref.name()), ProgramName.DURE)));
          BucketReader bucket = services.reader(ref.url());
          RestorePoint point = RestorePoint.read(bucket, timeMs);
          Set<String> markers =
              bucket.listAll(Keys.PURGED).stream()
                  .map(BucketReader.Entry::key)
                  .collect(Collectors.toSet());
          return new OpenedPoint(
              ref,
              bucket,
              point,
              point.topics().stream()
                  .map(RestorePoint.Topic::id)
                  .filter(id -> markers.contains(Keys.ofPurged(id)))
                  .collect(Collectors.toSet()));
        });
  }

  /** Returns the topics of a kind that can be restored. */
  public List<RestorePoint.Topic> topics(RestorePoint.Kind kind) {
    return point.topics().stream()
        .filter(it -> it.kind() == kind && !purged.contains(it.id()))
        .toList();
  }

  /** Returns what a restore of the whole point would omit. */
  public List<String> notices() {
    List<String> names =
        point.topics().stream()
            .filter(it -> it.kind() == RestorePoint.Kind.USER && purged.contains(it.id()))
            .map(RestorePoint.Topic::name)
            .toList();
    List<String> all = new ArrayList<>(point.notices());
    if (!names.isEmpty()) {
      all.add("Purged since the point was taken: " + RestorePlan.listed(names) + ".");
    }
    return all;
  }
}
