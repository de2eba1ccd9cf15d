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
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.runtime.storage.StrayDirectories;
import java.util.List;

/**
 * The metadata found in the data directory at startup.
 *
 * @param snapshot the image of the newest snapshot, or an empty image if there is no snapshot
 * @param voters the voter sets in the snapshot and the log, committed or not
 */
record StoredMetadata(OpenedLog opened, ClusterImage snapshot, VoterSets voters) {
  /**
   * Opens the metadata log. A log that is unreadable, or whose start is not covered by a snapshot,
   * is set aside for inspection, and all metadata is replicated from the other nodes.
   */
  static StoredMetadata open(
      LoopContext context, MetadataSnapshots snapshots, PreviousIncarnations previousIncarnations) {
    long leastEnd = context.states().minEnd(PartitionId.METADATA);
    ClusterImage snapshot = snapshots.newest().orElse(ClusterImage.EMPTY);
    List<NodeId> founders = context.settings().voters();
    OpenedLog opened = openLog(context, leastEnd);
    PartitionLog log = opened.log();
    try {
      if (snapshot.endOffset() < log.startOffset()) {
        throw new DiskException(
            ("the metadata log starts at offset %d, but the snapshot of the earlier records is"
                    + " missing or corrupt")
                .formatted(log.startOffset()));
      }
      if (snapshot.endOffset() >= log.endOffset()) {
        rollIfEndIsCorrupt(log);
      }
      return new StoredMetadata(
          opened,
          snapshot,
          VoterRecordReader.recovered(founders, snapshot, log, previousIncarnations::found));
    } catch (DiskException e) {
      log.closeWithoutFlush();
      if (e.isTransient() || e.unreadable().isPresent()) {
        throw e;
      }
      StrayDirectories.setAside(
          context.disk(),
          PartitionDirectories.METADATA,
          context.clock().plausibleWallMs(),
          String.valueOf(e.getMessage()));
    }
    OpenedLog empty = openLog(context, Math.max(1, leastEnd));

    return new StoredMetadata(empty, ClusterImage.EMPTY, new VoterSets(founders, 0));
  }

  /**
   * A startup reads no records that the snapshot has. A read of the next ones would pass over their
   * headers, unless a new segment begins.
   */
  private static void rollIfEndIsCorrupt(PartitionLog log) {
    long last = log.endOffset() - 1;
    try {
      if (last >= log.startOffset()) {
        log.readSpan(last, 1, log.endOffset());
      }
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      log.rollIfActive(last);
    }
  }

  private static OpenedLog openLog(LoopContext context, long leastEnd) {
    QuorumState stored = context.states().quorum();
    return context
        .logOpener()
        .open(
            PartitionId.METADATA,
            PartitionDirectories.METADATA,
            LogSettings.DEFAULT,
            new ReplicaState(stored.epoch(), stored.joinedEpoch()),
            leastEnd);
  }
}
