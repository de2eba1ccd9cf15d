package io.dure.backup.restore;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.host.BackupServices;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.text.PrintableText;
import io.dure.text.ProgramName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A restore point with read access to its backup.
 *
 * @param purged the markers of the topics that have been purged from the backup
 */
public record OpenedPoint(String url, BucketReader bucket, RestorePoint point, Set<String> purged) {
  /** Returns the partitions of each topic. */
  Map<TopicId, List<SourcePartition>> partitions() {
    Map<PartitionId, RemoteRange> ranges = point.ranges();
    Map<TopicId, List<SourcePartition>> all = new HashMap<>();
    for (RestorePoint.Topic topic : point.topics()) {
      List<SourcePartition> partitions = new ArrayList<>();
      for (PartitionBackup local : topic.partitions()) {
        var id = new PartitionId(topic.id(), partitions.size());
        RemoteRange range = ranges.getOrDefault(id, RemoteRange.NONE);
        partitions.add(
            new SourcePartition(id, topic.name(), url, range.below(local.start()), local));
      }
      all.put(topic.id(), partitions);
    }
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
    return new OpenedPoint(ref.url(), bucket, point, Keys.purged(bucket));
  }

  /** Returns the topics of a kind that can be restored. */
  public List<RestorePoint.Topic> topics(RestorePoint.Kind kind) {
    return point.topics().stream()
        .filter(it -> it.kind() == kind && !purged.contains(Keys.ofPurged(it.id())))
        .toList();
  }

  /** Returns the topics that make the point incomplete, unless they have been purged since. */
  public List<RestorePoint.Omission> omissions() {
    return point.omissions().stream()
        .filter(it -> !purged.contains(Keys.ofPurged(it.id())))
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
