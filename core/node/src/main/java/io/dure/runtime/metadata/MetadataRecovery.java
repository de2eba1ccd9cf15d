package io.dure.runtime.metadata;

import io.dure.base.Disk;
import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.durability.Completeness;
import io.dure.durability.Evidence;
import io.dure.log.PartitionLog;
import io.dure.log.index.LogFiles;
import io.dure.log.segment.TimedOffset;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.RecoveredMirrors;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaState;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.states.StoredQuorumState;
import io.dure.runtime.storage.PartitionDirectories;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Modifies the data directory of a stopped node after a majority of the metadata voters is
 * permanently lost. One surviving voter continues alone, and the other nodes follow it. They form a
 * new cluster, so that lost voters are rejected if they return. All methods block; the caller must
 * have exclusive use of the directory.
 */
public final class MetadataRecovery {
  /**
   * The lost voters may have committed records beyond the end of the recovered log, and may
   * therefore have used subsequent epochs, offsets, incarnations (which are offsets) and producer
   * IDs. Recovery skips this many of each.
   */
  private static final int EPOCHS_SKIPPED = 1_000;

  private static final long OFFSETS_SKIPPED = 1_000_000;
  private static final long PRODUCER_IDS_SKIPPED = 1_000_000;

  private MetadataRecovery() {}

  /**
   * The metadata in a data directory, committed or not.
   *
   * @param epoch the last epoch that the node joined, or -1 if none; if the log is corrupt, at most
   *     that of the last usable record
   * @param end the end offset (exclusive) of the records that precede any corruption
   * @param lastChangeMs the timestamp of the last record, by its leader's clock; empty if only a
   *     snapshot remains, or if corrupt records prevent the lookup
   * @param voters the voters according to the log
   * @param log the contents of the log, excluding snapshots
   */
  public record Found(
      int epoch,
      long end,
      Optional<Long> lastChangeMs,
      List<NodeId> voters,
      ClusterImage image,
      LogSummary log)
      implements Comparable<Found> {
    private static final Comparator<Found> ORDER =
        Comparator.comparingInt(Found::epoch).thenComparingLong(Found::end);

    public Found {
      voters = List.copyOf(voters);
    }

    /**
     * Compares two directories by how up to date they are. The greatest of the surviving
     * directories contains every record that any of them knew to be committed, because logs are
     * replicated from leaders and each leader has all records committed before its epoch.
     */
    @Override
    public int compareTo(Found other) {
      return ORDER.compare(this, other);
    }
  }

  /**
   * The metadata log, excluding its snapshots.
   *
   * @param end the log end offset (exclusive)
   * @param lastEpoch the epoch of the last record, or -1 if the log is empty
   * @param flaw the reason why the log may be missing acknowledged records; empty if it is complete
   */
  public record LogSummary(
      long start, long end, int lastEpoch, long sizeBytes, Optional<String> flaw) {}

  /**
   * Inspects the metadata in the directory. The only change is the recovery of the log that a
   * startup would also perform.
   */
  public static Found inspect(Disk disk, List<NodeId> founders) {
    StoredQuorumState states = StoredQuorumState.read(disk);
    PartitionLog log =
        PartitionLog.open(
            LogFiles.standalone(disk, PartitionDirectories.METADATA),
            LogSettings.DEFAULT,
            states.minEnd(),
            states.quorum().epoch());
    try {
      return inspect(log, states, snapshots(disk), founders);
    } finally {
      log.close();
    }
  }

  private static Found inspect(
      PartitionLog log,
      StoredQuorumState states,
      MetadataSnapshots snapshots,
      List<NodeId> founders) {
    ClusterImage snapshot = snapshots.newest().orElse(ClusterImage.EMPTY);
    MetadataReplay.Replayed replayed = MetadataReplay.replay(log, snapshot);
    ClusterImage image = replayed.image();
    boolean isWhole = replayed.obstacle().isEmpty();
    int joined = states.quorum().joinedEpoch();
    return new Found(
        isWhole ? joined : Math.min(joined, log.history().epochAt(image.endOffset() - 1)),
        image.endOffset(),
        isWhole ? lastChangeMs(log) : Optional.empty(),
        VoterRecordReader.named(image, founders),
        image,
        new LogSummary(
            log.startOffset(),
            log.endOffset(),
            log.history().lastEpoch(),
            log.sizeBytes(),
            replayed.obstacle().or(() -> flaw(log, states))));
  }

  /** The lookup also reads records that a snapshot covers, which a recovery does not need. */
  private static Optional<Long> lastChangeMs(PartitionLog log) {
    try {
      return log.lookup(log.endOffset()).largest().map(TimedOffset::timestampMs);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private static Optional<String> flaw(PartitionLog log, StoredQuorumState states) {
    var evidence =
        new Evidence(
            new ReplicaState(states.quorum().epoch(), states.quorum().joinedEpoch()),
            states.minEnd(),
            states.stoppedCleanly(),
            log.incompleteReason(),
            Evidence.Unflushed.NONE,
            log.endOffset());
    return Completeness.loss(evidence);
  }

  /**
   * Makes the node the only voter of the cluster {@code recovered}, effective at its next startup.
   * All records in its log that precede any corruption are treated as committed. Idempotent.
   */
  public static void becomeSoleVoter(
      Disk disk, NodeId self, List<NodeId> founders, UUID recovered) {
    MetadataSnapshots snapshots = snapshots(disk);
    ReplicaStates states = states(disk);
    try {
      var stored =
          new StoredQuorumState(
              states.quorum(), states.minEnd(PartitionId.METADATA), states.stoppedCleanly());
      change(
          disk,
          log -> {
            Found found = inspect(log, stored, snapshots, founders);
            becomeSoleVoter(log, states, snapshots, self, found, recovered);
          });
    } finally {
      states.close();
    }
  }

  private static void becomeSoleVoter(
      PartitionLog log,
      ReplicaStates states,
      MetadataSnapshots snapshots,
      NodeId self,
      Found found,
      UUID recovered) {
    QuorumState state = states.quorum();
    ClusterImage image = recovered(found.image(), self, recovered);
    snapshots.write(
        new MetadataSnapshots.Stored(image.endOffset(), Math.max(0, found.epoch())),
        ImageSnapshot.write(image));
    int epoch = Math.max(state.epoch(), log.history().lastEpoch()) + EPOCHS_SKIPPED;
    log.resetTo(image.endOffset());
    log.markComplete(); // the other replicas are lost, so this log is now authoritative
    states.persist(
        new QuorumState(epoch, Math.max(-1, state.joinedEpoch()), Optional.empty()),
        Runnable::run,
        () -> {});
  }

  /**
   * Modifies the metadata log. After a disk error the log is closed without a flush, because a
   * retried flush can succeed without having written everything.
   */
  private static void change(Disk disk, Consumer<PartitionLog> change) {
    PartitionLog log = open(disk);
    try {
      change.accept(log);
    } catch (DiskException e) {
      log.closeWithoutFlush();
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
          if (partition.replicas().size() == 2 && !topic.internal()) {
            requireBothResponses(partition, records);
          }
          skipEpochs(partition, records);
        }
      }
    }
    records.addAll(RecoveredMirrors.records(image));
    return image.apply(records, image.endOffset() + OFFSETS_SKIPPED);
  }

  /** The lost metadata may have let either replica continue alone, so the election needs both. */
  private static void requireBothResponses(PartitionImage partition, List<MetadataRecord> records) {
    int epoch = partition.epoch();
    for (NodeId replica : partition.replicas()) {
      records.add(
          new MetadataRecord.LeaderAppointed(
              partition.id(), ++epoch, replica, Incarnation.NONE, partition.replicas(), 1));
    }
  }

  /** Leaves the partition leaderless in a later epoch, so that an election queries its replicas. */
  private static void skipEpochs(PartitionImage partition, List<MetadataRecord> records) {
    int epoch = partition.epoch() + EPOCHS_SKIPPED;
    records.add(
        new MetadataRecord.LeaderAppointed(
            partition.id(),
            epoch,
            partition.firstReplica(),
            Incarnation.NONE,
            partition.replicas(),
            VotingSet.quorumOf(partition.replicas().size(), partition.commitQuorum()),
            partition.logStart()));
    records.add(
        new MetadataRecord.InSyncChanged(partition.id(), epoch, partition.reportedInSync()));
    records.add(new MetadataRecord.LeaderLost(partition.id(), epoch));
  }

  /**
   * Deletes the node's metadata, so that it is replicated from the other nodes after the next
   * startup. The state of the node's partitions is kept. Idempotent.
   */
  public static void deleteMetadata(Disk disk) {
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
    return PartitionLog.open(disk, PartitionDirectories.METADATA, LogSettings.DEFAULT);
  }

  private static MetadataSnapshots snapshots(Disk disk) {
    return new MetadataSnapshots(disk, PartitionDirectories.METADATA);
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
