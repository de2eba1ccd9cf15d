package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.metadata.backup.BackupClaim;
import io.dure.metadata.backup.BackupImage;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RestoreImage;
import io.dure.metadata.backup.RestoredTopic;
import io.dure.metadata.team.Team;
import io.dure.metadata.team.TeamMember;
import io.dure.security.Acl;
import io.dure.security.PreviousPassword;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * One change of the cluster metadata, as stored in the metadata log. Applied by {@link
 * ClusterImage#apply}.
 */
public sealed interface MetadataRecord {
  /**
   * Returns the feature level at which this record may be written. The switch has no default, so
   * that a new record does not compile until it declares its level.
   */
  default FeatureLevel requiredLevel() {
    return switch (this) {
      case ClusterFormed _,
          BrokerRegistered _,
          BrokerFenced _,
          BrokerUnfenced _,
          BrokerRemoved _,
          VotersChanged _,
          TopicCreated _,
          TopicDeleted _,
          PartitionCreated _,
          EpochOpened _,
          TargetSet _,
          ManuallyAssigned _,
          DefaultReplicationFactorSet _,
          ReplicationFactorRequested _,
          LeaderLost _,
          InSyncChanged _,
          FeatureLevelSet _,
          ProducerIdsAllocated _,
          LeaderAppointed _,
          BothReplicasRequired _,
          AclCreated _,
          AclDeleted _,
          ScramCredentialChanged _,
          QuotaChanged _,
          JoinTokenChanged _,
          JoinTokenRemoved _,
          TopicRetained _,
          TopicRestored _,
          StorageNameSet _,
          OfMirror _,
          OfBackup _,
          TeamChanged _,
          TeamRemoved _,
          TeamMemberRemoved _,
          RetentionPaused _,
          PreviousPasswordChanged _ ->
          FeatureLevel.BASE;
      case CredentialsLinked _, TeamPrefixReleased _ -> FeatureLevel.RELEASE_0_6;
      case TeamMemberChanged r -> r.member().role().level();
      case TopicConfigured r -> FeatureLevel.ofSetting(r.key(), r.value());
      case ConfigChanged r -> FeatureLevel.ofSetting(r.key(), r.value());
    };
  }

  /** The first record of every cluster. */
  record ClusterFormed(UUID clusterId) implements MetadataRecord {}

  /**
   * A broker process has registered. The broker is live from this record until it is fenced.
   *
   * @param process an ID that the process generates at startup and uses to recognize its own
   *     registration
   * @param features the features that its release supports; empty in version 0 records
   * @param controllerOnly see {@link BrokerImage}, also for {@code recordedInDirectory}
   */
  record BrokerRegistered(
      NodeId node,
      UUID process,
      Incarnation incarnation,
      Endpoint endpoint,
      Optional<String> rack,
      List<FeatureRange> features,
      boolean controllerOnly,
      boolean recordedInDirectory)
      implements MetadataRecord {
    public BrokerRegistered {
      features = List.copyOf(features);
    }
  }

  /** The broker is down or unreachable, and does not lead any partition until it is live again. */
  record BrokerFenced(NodeId node, Incarnation incarnation) implements MetadataRecord {}

  /** The same process is reachable again. */
  record BrokerUnfenced(NodeId node, Incarnation incarnation) implements MetadataRecord {}

  record BrokerRemoved(NodeId node) implements MetadataRecord {}

  /**
   * All voters of the metadata log, which elect its leader and commit its records. Unlike every
   * other record, this one takes effect as soon as it is in the log, committed or not: the set
   * differs from the previous set by one node, so every majority of one set intersects every
   * majority of the other.
   */
  record VotersChanged(List<NodeId> voters) implements MetadataRecord {
    public VotersChanged {
      voters = List.copyOf(voters);
    }
  }

  record TopicCreated(TopicId topic, String name, boolean internal) implements MetadataRecord {}

  /** The topic, whether live or retained, is erased with its records. */
  record TopicDeleted(TopicId topic) implements MetadataRecord {}

  /** A new partition with its replicas in preference order, without a leader yet (epoch -1). */
  record PartitionCreated(PartitionId partition, List<NodeId> replicas) implements MetadataRecord {
    public PartitionCreated {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * {@code leader} leads {@code epoch}, in this incarnation only.
   *
   * @param replicas the replicas of the epoch, including the leader, in preference order; empty in
   *     version 0 records, meaning the partition's current replicas
   * @param commitQuorum the number of voters required to commit a record; 0 in version 0 records,
   *     meaning that it follows from the topic's settings
   * @param logStart records before this offset are deleted, even if replicas still have them; 0 in
   *     version 0 and 1 records, which lack the field
   */
  record LeaderAppointed(
      PartitionId partition,
      int epoch,
      NodeId leader,
      Incarnation incarnation,
      List<NodeId> replicas,
      int commitQuorum,
      long logStart)
      implements MetadataRecord {
    public LeaderAppointed {
      replicas = List.copyOf(replicas);
    }

    /** Creates a version 1 record. */
    public LeaderAppointed(
        PartitionId partition,
        int epoch,
        NodeId leader,
        Incarnation incarnation,
        List<NodeId> replicas,
        int commitQuorum) {
      this(partition, epoch, leader, incarnation, replicas, commitQuorum, 0);
    }

    /** Creates a version 0 record. */
    public LeaderAppointed(
        PartitionId partition, int epoch, NodeId leader, Incarnation incarnation) {
      this(partition, epoch, leader, incarnation, List.of(), 0, 0);
    }

    /** Returns whether the leader is the {@linkplain VotingSet#soleVoter sole voter}. */
    boolean isAlone() {
      return replicas.size() == 2 && commitQuorum == 1;
    }
  }

  /** {@code epoch} is open: elections no longer need the voting sets of earlier epochs. */
  record EpochOpened(PartitionId partition, int epoch) implements MetadataRecord {}

  /**
   * The target replicas of the partition, in preference order; empty if it keeps its current
   * replicas. They become its replicas with a later appointment.
   */
  record TargetSet(PartitionId partition, List<NodeId> replicas) implements MetadataRecord {
    public TargetSet {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * Records whether an operator assigned the partition's replicas, so that the balancer does not
   * move them.
   */
  record ManuallyAssigned(PartitionId partition, boolean manual) implements MetadataRecord {}

  /**
   * Records whether the topic uses the default replication factor, limited by the number of
   * brokers, or one chosen by a client.
   */
  record DefaultReplicationFactorSet(TopicId topic, boolean byDefault) implements MetadataRecord {}

  /**
   * The requested replication factor of a partition that has fewer replicas, because a broker left
   * and no other broker could replace it. The missing replicas are added when brokers become
   * available. 0 means that no replica is missing.
   */
  record ReplicationFactorRequested(PartitionId partition, int replicationFactor)
      implements MetadataRecord {}

  /** The partition's leader has failed and no successor could be appointed yet. */
  record LeaderLost(PartitionId partition, int epoch) implements MetadataRecord {}

  /**
   * The replicas that are in sync with the leader of {@code epoch}; informational only, no rule
   * depends on it.
   */
  record InSyncChanged(PartitionId partition, int epoch, Set<NodeId> inSync)
      implements MetadataRecord {
    public InSyncChanged {
      inSync = Set.copyOf(inSync);
    }
  }

  /** A topic override; an empty value restores the default. */
  record TopicConfigured(TopicId topic, String key, Optional<String> value)
      implements MetadataRecord {}

  /** A setting of a resource other than a topic; an empty value removes the setting. */
  record ConfigChanged(ConfigResource resource, String key, Optional<String> value)
      implements MetadataRecord {}

  /** The new finalized level of a feature; 0 means disabled. */
  record FeatureLevelSet(String feature, int level) implements MetadataRecord {}

  /** Producer IDs below {@code end} (exclusive) have been allocated in blocks. */
  record ProducerIdsAllocated(long end) implements MetadataRecord {}

  /** An ACL was created. */
  record AclCreated(Acl acl) implements MetadataRecord {}

  /** An ACL was deleted. */
  record AclDeleted(Acl acl) implements MetadataRecord {}

  /** Follows the user's new credentials in the same batch; an empty password ends the overlap. */
  @Id(78)
  record PreviousPasswordChanged(String user, Optional<PreviousPassword> password)
      implements Tagged {}

  /**
   * States whether a user's two credentials are one password. It follows their last change in the
   * same batch, and only if {@link CredentialsImage#isLinkedByDefault} gives the other result.
   */
  @Id(79)
  record CredentialsLinked(String user, boolean linked) implements Tagged {}

  /**
   * A user's credential for one mechanism; an empty credential removes it. Either removes the
   * user's previous password.
   */
  record ScramCredentialChanged(
      String user, ScramMechanism mechanism, Optional<ScramCredential> credential)
      implements MetadataRecord {}

  /** A client quota, by Kafka's key; an empty value removes the quota. */
  record QuotaChanged(QuotaEntity entity, String key, Optional<Double> value)
      implements MetadataRecord {}

  /**
   * A record whose stored format is derived from its declaration ({@link io.dure.codec.Schema}).
   * Its {@link Id} is its kind, up to 255. All new record types must be tagged.
   */
  sealed interface Tagged extends MetadataRecord {}

  /** The current state of a join token. */
  @Id(54)
  record JoinTokenChanged(JoinTokenImage token) implements Tagged {}

  /** An expired join token was removed. */
  @Id(55)
  record JoinTokenRemoved(String id) implements Tagged {}

  /**
   * The topic is deleted for clients and its name is free, but its partitions are still replicated.
   *
   * @param deletedMs the wall-clock time of the deletion
   */
  @Id(56)
  record TopicRetained(TopicId topic, long deletedMs) implements Tagged {}

  /** A retained topic is available to clients again, under {@code name}. */
  @Id(57)
  record TopicRestored(TopicId topic, String name) implements Tagged {}

  /** Sets {@link TopicImage#retentionPause}. */
  @Id(73)
  record RetentionPaused(TopicId topic, RetentionPause pause) implements Tagged {}

  /**
   * Directly follows the {@link TopicCreated} of a topic whose {@linkplain TopicImage#storageName
   * storage name} differs from its name.
   */
  @Id(58)
  record StorageNameSet(TopicId topic, String storageName) implements Tagged {}

  /** Has no effect. The logs and snapshots of earlier releases contain it. */
  @Id(72)
  record BothReplicasRequired(TopicId topic, boolean required) implements Tagged {}

  /** A record that changes {@link io.dure.metadata.team.TeamsImage}. */
  sealed interface OfTeam {}

  /** The current definition of a team. */
  @Id(74)
  record TeamChanged(Team team) implements Tagged, OfTeam {}

  /** The team is deleted. It has no members. */
  @Id(75)
  record TeamRemoved(String name) implements Tagged, OfTeam {}

  /** The current team and role of a principal. Its ACLs have records of their own. */
  @Id(76)
  record TeamMemberChanged(TeamMember member) implements Tagged, OfTeam {}

  @Id(77)
  record TeamMemberRemoved(String principal) implements Tagged, OfTeam {}

  /**
   * The records that were under a prefix until {@code untilMs} belong to a former team. The longest
   * matching prefix decides, and 0 means that there was none.
   */
  @Id(80)
  record TeamPrefixReleased(String prefix, long untilMs) implements Tagged, OfTeam {}

  /** A record that changes {@link MirrorsImage}. */
  sealed interface OfMirror {}

  /** The current state of a mirror. */
  @Id(59)
  record MirrorChanged(MirrorImage mirror) implements Tagged, OfMirror {}

  /** The mirror is deleted. None of its topics is read-only. */
  @Id(60)
  record MirrorRemoved(String name) implements Tagged, OfMirror {}

  /** The current state of a topic that a mirror has created. */
  @Id(61)
  record MirroredTopicChanged(MirroredTopic topic) implements Tagged, OfMirror {}

  /** The current state of a mirrored partition. */
  @Id(62)
  record MirroredPartitionChanged(PartitionId partition, MirroredPartition state)
      implements Tagged, OfMirror {}

  /** Records whether the mirror has created the ACL, and may therefore delete it. */
  @Id(63)
  record MirroredAclChanged(UUID mirror, Acl acl, boolean owned) implements Tagged, OfMirror {}

  /** Producer IDs are allocated from this range. */
  @Id(64)
  record ProducerIdRangeSet(ProducerIdRange range) implements Tagged, OfMirror {}

  /** The mirror forgets a topic that has been erased, and may therefore create it again. */
  @Id(65)
  record MirroredTopicRemoved(TopicId topic) implements Tagged, OfMirror {}

  /** The ID belonged to a deleted mirror, which a delayed request must not create again. */
  @Id(66)
  record MirrorIdRetired(UUID mirror) implements Tagged, OfMirror {}

  /** A record that changes {@link BackupImage}. */
  sealed interface OfBackup {}

  @Id(67)
  record BackupClaimed(BackupClaim claim) implements Tagged, OfBackup {}

  /** Records whether the objects of a purged topic have yet to be deleted from the backup. */
  @Id(68)
  record BackupPurgeChanged(TopicId topic, boolean isPending) implements Tagged, OfBackup {}

  /** The current state of the most recent restore. */
  @Id(69)
  record RestoreChanged(RestoreImage restore) implements Tagged, OfBackup {}

  /** Follows the creation of a topic by a restore, in the same batch. */
  @Id(70)
  record TopicRestoredFromBackup(RestoredTopic topic) implements Tagged, OfBackup {}

  @Id(71)
  record RemoteRangeChanged(PartitionId partition, RemoteRange range) implements Tagged, OfBackup {}
}
