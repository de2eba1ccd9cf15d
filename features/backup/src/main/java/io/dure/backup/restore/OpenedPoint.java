package io.dure.backup.restore;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.PartitionBackup;
import io.dure.model.PartitionBackup.Part;
import io.dure.model.PointRef;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A restore point with read access to its backup.
 *
 * @param purged the markers of the topics that have been purged from the backup
 */
public record OpenedPoint(BucketReader bucket, RestorePoint point, Set<String> purged) {
  /**
   * Returns the records of each partition in both tiers.
   *
   * @param url the location of this backup
   */
  public Map<PartitionId, List<Part>> parts(String url) {
    Map<PartitionId, RemoteRange> ranges = point.ranges();
    Map<PartitionId, List<Part>> all = new HashMap<>();
    point
        .partitions()
        .forEach((id, local) -> {
          List<Part> parts = new ArrayList<>();
          for (RemoteRange.Span it :
              ranges.getOrDefault(id, RemoteRange.NONE).below(local.start())) {
            if (it.from() < it.end()) {
              parts.add(
                  new Part(
                      it.url().isEmpty() ? url : it.url(),
                      new PartitionBackup(it.from(), it.end(), Optional.of(it.last()))));
            }
          }
          parts.add(new Part(url, local));
          all.put(id, parts);
        });
    return all;
  }

  /** Reads a point. Blocks. */
  public static OpenedPoint open(BackupServices services, PointRef ref) {
    String invalid =
        "'%.100s' is not the name of a restore point. See: %s backup list"
            .formatted(PrintableText.escape(ref.name()), ProgramName.DURE);
    long timeMs =
        Keys.pointTimeMs(ref.name()).orElseThrow(() -> BackupException.permanent(invalid));
    BucketReader bucket = services.reader(ref.url());
    RestorePoint point = RestorePoint.read(bucket, timeMs);
    return new OpenedPoint(bucket, point, Keys.purged(bucket));
  }

  /** Returns the topics of a kind that can be restored. */
  public List<RestorePoint.Topic> topics(RestorePoint.Kind kind) {
    return point.topics().stream()
        .filter(it -> it.kind() == kind && !purged.contains(Keys.ofPurged(it.id())))
        .toList();
  }

  /** Returns what a restore of the whole point would omit. */
  public List<String> notices() {
    List<String> names =
        point.topics().stream()
            .filter(it ->
                it.kind() == RestorePoint.Kind.USER && purged.contains(Keys.ofPurged(it.id())))
            .map(RestorePoint.Topic::name)
            .toList();
    List<String> all = new ArrayList<>(point.notices());
    if (!names.isEmpty()) {
      all.add("Purged since the point was taken: " + RestorePoint.listed(names) + ".");
    }
    return all;
  }
}
