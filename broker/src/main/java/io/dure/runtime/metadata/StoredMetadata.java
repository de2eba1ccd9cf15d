package io.dure.runtime.metadata;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterImage;
import io.dure.quorum.QuorumState;
import io.dure.quorum.VoterSets;
import io.dure.replication.ReplicaState;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.StrayFolders;
import java.util.List;

/**
 * The metadata found in the data folder when the process starts.
 *
 * @param snapshot the image of the newest snapshot; empty if there is none
 * @param voters the voter sets that snapshot and log name, committed or not
 */
record StoredMetadata(OpenedLog opened, ClusterImage snapshot, VoterSets voters) {
  /**
   * Opens the metadata log. A log that cannot be read, or whose beginning is covered by no
   * snapshot, is set aside for people to look at, and everything is copied from the other nodes.
   */
  static StoredMetadata open(
      LoopContext context, MetadataSnapshots snapshots, PreviousIncarnations previousIncarnations) {
    long leastEnd = context.states().leastEnd(PartitionId.METADATA);
    ClusterImage snapshot = snapshots.newest().orElse(ClusterImage.EMPTY);
    List<NodeId> founders = context.settings().voters();
    OpenedLog opened = openLog(context, leastEnd);
    PartitionLog log = opened.log();
    try {
      if (snapshot.endOffset() < log.startOffset()) {
        throw new DiskException(
            "the metadata log starts at %d, and the snapshot of what was before is missing or damaged"
                .formatted(log.startOffset()));
      }
      mark(context);
      return new StoredMetadata(
          opened,
          snapshot,
          VoterRecordReader.recovered(founders, snapshot, log, previousIncarnations::found));
    } catch (DiskException e) {
      log.closeAsItIs();
      if (e.passes() || e.unreadable().isPresent()) {
        throw e;
      }
      StrayFolders.setAside(
          context.disk(),
          PartitionFolders.METADATA,
          context.clock().plausibleWallMs(),
          String.valueOf(e.getMessage()));
    }
    OpenedLog empty = openLog(context, Math.max(1, leastEnd));
    mark(context);
    return new StoredMetadata(empty, ClusterImage.EMPTY, new VoterSets(founders, 0));
  }

  private static OpenedLog openLog(LoopContext context, long leastEnd) {
    QuorumState stored = context.states().quorum();
    return context
        .logOpener()
        .open(
            PartitionId.METADATA,
            PartitionFolders.METADATA,
            LogSettings.DEFAULT,
            new ReplicaState(stored.epoch(), stored.joinedEpoch()),
            leastEnd);
  }

  private static void mark(LoopContext context) {
    PartitionFolders.mark(context.disk(), PartitionFolders.METADATA, PartitionId.METADATA.topic());
  }
}
