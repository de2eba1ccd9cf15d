package io.dure.sim.backup;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.SteppedDownloads;
import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.backup.read.Series;
import io.dure.backup.store.BackupException;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.request.InternalTopics;
import io.dure.model.PartitionBackup;
import io.dure.model.PointRef;
import io.dure.sim.Violation;
import io.dure.sim.broker.RecordLog;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A restore point in a store, read with the production readers. */
record StoredPoint(MemoryBuckets objects, String url, RestorePoint point) {
  static StoredPoint read(MemoryBuckets objects, String url, long timeMs) {
    return new StoredPoint(objects, url, RestorePoint.read(objects.open(url), timeMs));
  }

  boolean exists() {
    return has(Keys.POINTS + point.name());
  }

  boolean isPurged(TopicId topic) {
    return has(Keys.ofPurged(topic));
  }

  private boolean has(String key) {
    return objects.objects.containsKey(url + "/" + key);
  }

  /** Returns this point in a copy of the store. */
  StoredPoint copy() {
    var copy = new MemoryBuckets();
    copy.objects.putAll(objects.objects);
    return new StoredPoint(copy, url, point);
  }

  PointRef ref() {
    return new PointRef(url, point.name());
  }

  Optional<RestorePoint.Topic> topic(String name) {
    return point.topics().stream()
        .filter(it -> it.name().equals(name) && it.kind() != RestorePoint.Kind.HIDDEN)
        .findFirst();
  }

  PartitionBackup range(String topic, int partition) {
    return topic(topic).orElseThrow().partitions().get(partition);
  }

  /** Returns the first offset in both tiers, or empty if the point lacks the partition. */
  Optional<Long> logStart(PartitionId id) {
    return point.topics().stream()
        .filter(it -> it.id().equals(id.topic()) && it.kind() != RestorePoint.Kind.HIDDEN)
        .findFirst()
        .map(it -> point.needs().rangeOf(id).logStart(it.partitions().get(id.index()).start()));
  }

  RecordLog records(String topic, int partition) {
    return records(topic(topic).orElseThrow(), partition);
  }

  RecordLog records(RestorePoint.Topic topic, int partition) {
    PartitionBackup range = topic.partitions().get(partition);
    var log = new RecordLog();
    if (range.start() == range.end()) {
      return log;
    }
    try {
      var id = new PartitionId(topic.id(), partition);
      Series series = Series.of(objects.open(url), id, range.last().orElseThrow(), false);
      new SteppedDownloads().read(series, range.start(), range.end()).forEach(log::append);
    } catch (BackupException e) {
      throw new Violation(
          "every point is readable: %s-%d of %s: %s"
              .formatted(topic.name(), partition, point.name(), e.text()));
    }
    Deployment.requireEqual(range.end(), log.end(), "the chunks end at the cut", point.name());
    return log;
  }

  Map<Applications.Source, Long> offsets() {
    return ApplicationState.offsetsIn(
        List.of(records(InternalTopics.OFFSETS, 0), records(InternalTopics.OFFSETS, 1)));
  }
}
