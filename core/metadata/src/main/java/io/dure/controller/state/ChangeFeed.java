package io.dure.controller.state;

import io.dure.base.PartitionId;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Tells the parts of a controller what has changed, so that they need not read all partitions to
 * find out. A change either concerns one partition, or may concern all of them.
 */
public final class ChangeFeed {
  private final List<Consumer<PartitionId>> partitionListeners = new ArrayList<>();
  private final List<Runnable> clusterListeners = new ArrayList<>();

  ChangeFeed() {}

  /** The listeners run when the image has the change. They must not append records. */
  public void listen(Consumer<PartitionId> onPartitionChanged, Runnable onClusterChanged) {
    partitionListeners.add(onPartitionChanged);
    clusterListeners.add(onClusterChanged);
  }

  /** A record that is not listed here may concern all partitions. */
  void onApplied(MetadataRecord record) {
    switch (record) {
      case MetadataRecord.PartitionCreated it -> onPartitionChanged(it.partition());
      case MetadataRecord.LeaderAppointed it -> onPartitionChanged(it.partition());
      case MetadataRecord.LeaderLost it -> onPartitionChanged(it.partition());
      case MetadataRecord.EpochOpened it -> onPartitionChanged(it.partition());
      case MetadataRecord.InSyncChanged it -> onPartitionChanged(it.partition());
      case MetadataRecord.TargetSet it -> onPartitionChanged(it.partition());
      case MetadataRecord.ManuallyAssigned it -> onPartitionChanged(it.partition());
      case MetadataRecord.ReplicationFactorRequested it -> onPartitionChanged(it.partition());
      case MetadataRecord.TopicCreated _,
          MetadataRecord.ProducerIdsAllocated _,
          MetadataRecord.MirroredPartitionChanged _,
          MetadataRecord.RemoteRangeChanged _ -> {}
      default -> onClusterChanged();
    }
  }

  private void onPartitionChanged(PartitionId partition) {
    partitionListeners.forEach(listener -> listener.accept(partition));
  }

  void onClusterChanged() {
    clusterListeners.forEach(Runnable::run);
  }
}
