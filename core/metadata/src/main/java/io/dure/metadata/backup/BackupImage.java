package io.dure.metadata.backup;

import io.dure.base.PartitionId;
import io.dure.base.SortedTree;
import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.MetadataRecord.RemoteRangeChanged;
import io.dure.metadata.MirrorsImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The state of the cluster's backup, and of the restores into it. Immutable.
 *
 * @param purged the topics that have been purged, but may still have objects in the backup
 * @param restore the current or most recent restore
 */
public record BackupImage(
    Optional<BackupClaim> claim,
    SortedTree<TopicId, TopicId> purged,
    Optional<RestoreImage> restore,
    SortedTree<TopicId, RestoredTopic> restored,
    SortedTree<PartitionId, RemoteRangeChanged> remote) {
  public static final BackupImage EMPTY =
      new BackupImage(
          Optional.empty(),
          SortedTree.empty(Comparator.<TopicId>naturalOrder()),
          Optional.empty(),
          SortedTree.empty(Comparator.<TopicId>naturalOrder()),
          SortedTree.empty(
              Comparator.comparing(PartitionId::topic).thenComparingInt(PartitionId::index)));

  /** Returns the lowest number of a series that begins now. It grows with the metadata log. */
  public static long seriesNumber(ClusterImage image) {
    return image.backup().claim().map(it -> it.firstSeries().number()).orElse(0L)
        + image.endOffset();
  }

  /**
   * Returns the names of the topics that a running or new restore must not change. They include the
   * deleted ones, which can return, but no internal ones.
   */
  public static NavigableSet<String> topicsOutsideRestore(ClusterImage image) {
    return Stream.concat(image.forClients().topics().stream(), image.deletedTopics().stream())
        .filter(it -> !it.internal() && image.backup().restoring(it.id()).isEmpty())
        .map(TopicImage::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  public RemoteRange remoteOf(PartitionId id) {
    return remote.size() == 0
        ? RemoteRange.NONE
        : remote.get(id).map(RemoteRangeChanged::range).orElse(RemoteRange.NONE);
  }

  public BackupClaim.History history() {
    return claim.flatMap(BackupClaim::history).orElse(BackupClaim.History.NONE);
  }

  public Optional<RestoreImage> runningRestore() {
    return restore.filter(RestoreImage::isRunning);
  }

  /** Returns the topic if its restore is still running, so that clients must not use it. */
  public Optional<RestoredTopic> restoring(TopicId id) {
    return runningRestore()
        .flatMap(it -> restored.get(id).filter(t -> t.restore().equals(it.id())));
  }

  /** Returns the topics of the running restore, in linear time. */
  public List<RestoredTopic> restoringTopics() {
    return restored.values().stream().filter(it -> restoring(it.id()).isPresent()).toList();
  }

  /** See {@link MirrorsImage#mayClash}. */
  public boolean mayClash(TopicId id, long producerId) {
    return producerId >= 0
        && producerId < restored.get(id).map(RestoredTopic::minProducerId).orElse(0L);
  }

  /** Returns the lowest producer ID that all restored topics accept. */
  public long minProducerId() {
    return restore.map(RestoreImage::minProducerId).orElse(0L);
  }

  public BackupImage apply(MetadataRecord.OfBackup record) {
    return switch (record) {
      case MetadataRecord.BackupClaimed r ->
          new BackupImage(Optional.of(r.claim()), purged, restore, restored, remote);
      case MetadataRecord.BackupPurgeChanged(TopicId id, boolean isPending) ->
          new BackupImage(
              claim,
              isPending ? purged.with(id, id) : purged.without(id),
              restore,
              restored,
              remote);
      case MetadataRecord.RestoreChanged r ->
          new BackupImage(claim, purged, Optional.of(r.restore()), restored, remote);
      case MetadataRecord.TopicRestoredFromBackup(RestoredTopic topic) ->
          new BackupImage(claim, purged, restore, restored.with(topic.id(), topic), remote);
      case RemoteRangeChanged r ->
          new BackupImage(claim, purged, restore, restored, remote.with(r.partition(), r));
    };
  }

  /** Drops the state of an erased topic. */
  public BackupImage without(TopicImage erased) {
    var ranges = remote;
    for (PartitionImage partition : erased.partitions()) {
      ranges = ranges.without(partition.id());
    }
    return restored.get(erased.id()).isEmpty() && ranges.size() == remote.size()
        ? this
        : new BackupImage(claim, purged, restore, restored.without(erased.id()), ranges);
  }

  /** Appends the records that rebuild this image. */
  public void addRecords(List<MetadataRecord> records) {
    claim.ifPresent(it -> records.add(new MetadataRecord.BackupClaimed(it)));
    purged.values().forEach(id -> records.add(new MetadataRecord.BackupPurgeChanged(id, true)));
    restore.ifPresent(it -> records.add(new MetadataRecord.RestoreChanged(it)));
    restored.values().forEach(it -> records.add(new MetadataRecord.TopicRestoredFromBackup(it)));
    records.addAll(remote.values());
  }
}
