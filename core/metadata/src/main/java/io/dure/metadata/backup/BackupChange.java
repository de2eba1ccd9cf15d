package io.dure.metadata.backup;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.codec.Tag;
import io.dure.model.PointRef;
import io.dure.model.RestoreGap;
import io.dure.model.RestoreOptions;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * A change of the {@link BackupImage} that the controller decides. A change may arrive late or more
 * than once; repeating one that has taken effect succeeds.
 */
public sealed interface BackupChange {
  /**
   * Replaces the claim.
   *
   * @param expected the token of the current claim
   */
  @Id(1)
  record Claim(Optional<UUID> expected, BackupClaim claim) implements BackupChange {}

  /** Records that purged topics have left the backup. */
  @Id(2)
  record ForgetPurged(List<TopicId> topics) implements BackupChange {}

  /** Removes a topic that the cluster no longer has from the backup. */
  @Id(12)
  record Purge(TopicId topic) implements BackupChange {}

  /**
   * Starts a restore.
   *
   * @param previous the ID of the cluster's most recent restore
   * @param source the cluster that has written the point
   */
  @Id(3)
  record BeginRestore(
      UUID id,
      Optional<UUID> previous,
      PointRef from,
      RestoreOptions options,
      Source source,
      List<String> notices)
      implements BackupChange {}

  /**
   * The producer IDs of a cluster.
   *
   * @param hasIdRange whether it had a mirror, so that its logs may have the IDs of other clusters
   */
  record Source(String clusterId, long nextProducerId, boolean hasIdRange) {}

  /** Adds the encoded settings, ACLs, users and quotas that the cluster does not have yet. */
  @Id(4)
  record RestoreRecords(UUID id, List<ByteBuffer> records) implements BackupChange {}

  @Id(5)
  record RestoreTopics(UUID id, List<TopicCopy> topics) implements BackupChange {}

  /**
   * A topic that a restore creates.
   *
   * @param id derived from the IDs of the restore and the source, so that a repetition is detected
   * @param replicationFactor -1 for the default
   * @param borrowed the tiered records that are not copied, by partition. They become the remote
   *     ranges, in new series
   * @param ends see {@link RestoredTopic#ends}
   */
  record TopicCopy(
      TopicId id,
      TopicId sourceId,
      String name,
      int partitions,
      int replicationFactor,
      Map<String, String> settings,
      @Tag(0) Map<Integer, List<RemoteRange.Span>> borrowed,
      @Tag(1) List<Long> ends) {}

  /** Makes all topics of the restore available at once, or erases them. */
  @Id(6)
  record EndRestore(UUID id, boolean cancel) implements BackupChange {}

  /**
   * Replaces the previous version of a range, on behalf of the partition's current leader.
   *
   * @param claim the token that must still be the cluster's
   */
  @Id(7)
  record SetRange(PartitionId partition, int leaderEpoch, RemoteRange range, Optional<UUID> claim)
      implements BackupChange {}

  /** Lets the running restore omit these offsets, and adds to its notices. */
  @Id(8)
  record AcceptGaps(UUID id, List<RestoreGap> gaps, List<String> notices) implements BackupChange {}
}
