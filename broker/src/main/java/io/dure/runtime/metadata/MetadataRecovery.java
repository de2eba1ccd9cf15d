package io.dure.runtime.metadata;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.log.PartitionLog;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ImageSnapshot;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.ReplicaStates;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Changes the data folder of a stopped node when a majority of the metadata voters is lost for
 * good. One remaining voter goes on alone, and the other nodes follow it. They form another
 * cluster, so that lost voters that return are refused. Blocks; the caller must be the only user of
 * the folder.
 */
public final class MetadataRecovery {
  /**
   * The lost voters may have decided more after the end of the recovered log, and so have used the
   * next epochs, offsets, incarnations (which are offsets) and producer ids. Recovery skips that
   * many of each.
   */
  private static final int EPOCHS_SKIPPED = 1_000;

  private static final long OFFSETS_SKIPPED = 1_000_000;
  private static final long PRODUCER_IDS_SKIPPED = 1_000_000;

  private MetadataRecovery() {}

  /**
   * The metadata in a data folder, committed or not.
   *
   * @param epoch the last one that the node joined; -1 if none
   * @param end end (exclusive) of the log
   * @param lastChangeMs time of the last record, by its leader's clock; empty if only a snapshot is
   *     left
   * @param voters as the log says
   * @param log what the log holds, without the snapshots
   */
  public record Found(
      int epoch,
      long end,
      Optional<Long> lastChangeMs,
      List<NodeId> voters,
      ClusterImage image,
      LogHeld log)
      implements Comparable<Found> {
    private static final Comparator<Found> ORDER =
        Comparator.comparingInt(Found::epoch).thenComparingLong(Found::end);

    public Found {
      voters = List.copyOf(voters);
    }

    /**
     * Compares how much two folders hold. The largest of all remaining folders has every record
     * that any of them knew to be committed: logs are copied from leaders, and each leader has all
     * records that were committed before its epoch.
     */
    @Override
    public int compareTo(Found other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The metadata log without its snapshots.
   *
   * @param end exclusive
   * @param lastEpoch of its last record; -1 if it has none
   * @param flaw why the log may lack records that the node acknowledged; empty if it is complete
   */
  public record LogHeld(
      long start, long end, int lastEpoch, long sizeBytes, Optional<String> flaw) {}

  /** Reads what the folder holds. It changes only what every start of the node would. */
  public static Found look(Disk disk, List<NodeId> founders) {
    ReplicaStates states = states(disk);
    PartitionLog log =
        PartitionLog.open(
            disk,
            PartitionFolders.METADATA,
            LogSettings.DEFAULT,
            states.leastEnd(PartitionId.METADATA),
            states.quorum().epoch());
    try {
      return look(log, states, snapshots(disk), founders);
    } finally {
      log.close();
      states.close();
    }
  }

  private static Found look(
      PartitionLog log, ReplicaStates states, MetadataSnapshots snapshots, List<NodeId> founders) {
    ClusterImage snapshot = snapshots.newest().orElse(ClusterImage.EMPTY);
    ClusterImage image = MetadataReplay.through(log, snapshot, log.endOffset());
    return new Found(
        states.quorum().joinedEpoch(),
        image.endOffset(),
        log.maxTimestamp(log.endOffset()).map(TimedOffset::timestampMs),
        VoterRecordReader.recovered(founders, snapshot, log).newest(),
        image,
        new LogHeld(
            log.startOffset(),
            log.endOffset(),
            log.history().lastEpoch(),
            log.sizeBytes(),
            flaw(log, states)));
  }

  private static Optional<String> flaw(PartitionLog log, ReplicaStates states) {
    var evidence =
        new Evidence(
            new ReplicaState(states.quorum().epoch(), states.quorum().joinedEpoch()),
            states.leastEnd(PartitionId.METADATA),
            states.stoppedCleanly(),
            log.lacks(),
            Evidence.Unflushed.NONE,
            log.endOffset());
    return Completeness.loss(evidence);
  }

  /**
   * Makes the node the only voter of the cluster {@code recovered} from its next start on.
   * Everything in its log counts as committed. Safe to repeat.
   */
  public static void goOnAlone(Disk disk, NodeId self, List<NodeId> founders, UUID recovered) {
    MetadataSnapshots snapshots = snapshots(disk);
    ReplicaStates states = states(disk);
    try {
      change(disk, log -> goOnAlone(log, states, snapshots, self, founders, recovered));
    } finally {
      states.close();
    }
  }

  private static void goOnAlone(
      PartitionLog log,
      ReplicaStates states,
      MetadataSnapshots snapshots,
      NodeId self,
      List<NodeId> founders,
      UUID recovered) {
    QuorumState state = states.quorum();
    Found found = look(log, states, snapshots, founders);
    ClusterImage image = recovered(found.image(), self, recovered);
    snapshots.write(
        new MetadataSnapshots.Stored(image.endOffset(), Math.max(0, found.epoch())),
        ImageSnapshot.write(image));
    int epoch = Math.max(state.epoch(), log.history().lastEpoch()) + EPOCHS_SKIPPED;
    log.resetTo(image.endOffset());
    log.markComplete(); // the other copies are lost, so nothing is missing any more
    states.persist(
        new QuorumState(epoch, Math.max(-1, state.joinedEpoch()), Optional.empty()),
        Runnable::run,
        () -> {});
  }

  /**
   * Changes the metadata log. After a disk error the log is closed without a flush, because a flush
   * that failed once can succeed later without having written everything.
   */
  private static void change(Disk disk, Consumer<PartitionLog> change) {
    PartitionLog log = open(disk);
    try {
      change.accept(log);
    } catch (DiskException e) {
      log.closeAsItIs();
      throw e;
    }
    log.close();
  }

  private static ClusterImage recovered(ClusterImage image, NodeId self, UUID cluster) {
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.ClusterFormed(cluster));
    records.add(new MetadataRecord.VotersChanged(List.of(self)));
    records.add(
        new MetadataRecord.ProducerIdsAllocated(image.nextProducerId() + PRODUCER_IDS_SKIPPED));
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.epoch() >= 0) {
          skipEpochs(partition, records);
        }
      }
    }
    return image.apply(records, image.endOffset() + OFFSETS_SKIPPED);
  }

  /**
   * Leaves the partition without a leader, in a later epoch, so that an election asks its replicas.
   */
  private static void skipEpochs(PartitionImage partition, List<MetadataRecord> records) {
    int epoch = partition.epoch() + EPOCHS_SKIPPED;
    records.add(
        new MetadataRecord.LeaderAppointed(
            partition.id(),
            epoch,
            partition.preferredLeader(),
            Incarnation.NONE,
            partition.replicas(),
            partition.commitQuorum(),
            partition.logStart()));
    records.add(new MetadataRecord.InSyncChanged(partition.id(), epoch, partition.inSync()));
    records.add(new MetadataRecord.LeaderLost(partition.id(), epoch));
  }

  /**
   * Deletes the node's metadata, so that it copies them from the other nodes after its next start.
   * It keeps the state of its partitions. Safe to repeat.
   */
  public static void startAnew(Disk disk) {
    MetadataSnapshots snapshots = snapshots(disk);
    for (MetadataSnapshots.Stored stored : snapshots.list()) {
      snapshots.delete(stored);
    }
    change(disk, log -> log.resetTo(0));
    ReplicaStates states = states(disk);
    states.forget(PartitionId.METADATA, Runnable::run, () -> {});
    states.close();
  }

  private static PartitionLog open(Disk disk) {
    return PartitionLog.open(disk, PartitionFolders.METADATA, LogSettings.DEFAULT);
  }

  private static MetadataSnapshots snapshots(Disk disk) {
    return new MetadataSnapshots(disk, PartitionFolders.METADATA);
  }

  private static ReplicaStates states(Disk disk) {
    return ReplicaStates.open(
        disk,
        (work, owner, done) -> {
          work.run();
          owner.execute(done);
        });
  }
}
