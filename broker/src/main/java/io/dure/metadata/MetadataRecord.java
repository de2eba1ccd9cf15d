package io.dure.metadata;

import io.dure.base.Endpoint;
import io.dure.base.FeatureRange;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.codec.Id;
import io.dure.security.Acl;
import io.dure.security.IpNetwork;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * One change of the cluster's metadata, as it stands in the metadata log. Applied by {@link
 * ClusterImage#apply}.
 */
public sealed interface MetadataRecord {
  /**
   * The feature level at which this record may be written. The switch has no default, so that a new
   * record does not compile until it names its level.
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
          LeaderAppointed _,
          EpochOpened _,
          TargetSet _,
          PlacedByHand _,
          CopiesByDefault _,
          ReplicationFactorRequested _,
          LeaderLost _,
          InSyncChanged _,
          FeatureLevelSet _,
          ProducerIdsAllocated _ ->
          FeatureLevel.BASE;
      case TopicConfigured r -> FeatureLevel.ofSetting(r.key(), r.value());
      case ConfigChanged r -> FeatureLevel.ofSetting(r.key(), r.value());
      case AclCreated r ->
          IpNetwork.isCidr(r.acl().host()) ? FeatureLevel.EXTENDED_SECURITY : FeatureLevel.SECURITY;
      case AclDeleted _, ScramCredentialChanged _, QuotaChanged _ -> FeatureLevel.SECURITY;
      case JoinTokenChanged _, JoinTokenRemoved _ -> FeatureLevel.EXTENDED_SECURITY;
    };
  }

  /** The first record of every cluster. */
  record ClusterFormed(UUID clusterId) implements MetadataRecord {}

  /**
   * A broker's process has registered. The broker is live from here on, until it is fenced.
   *
   * @param process an id that the process has made at its start; by it the process recognizes its
   *     own registration
   * @param features the features that its program supports; empty in records of version 0, which do
   *     not have them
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

    /** A record of version 0. */
    public BrokerRegistered(
        NodeId node,
        UUID process,
        Incarnation incarnation,
        Endpoint endpoint,
        Optional<String> rack) {
      this(node, process, incarnation, endpoint, rack, List.of(), false, false);
    }
  }

  /** The broker is dead or out of reach: it leads nothing until it is live again. */
  record BrokerFenced(NodeId node, Incarnation incarnation) implements MetadataRecord {}

  /** The same process can be reached again. */
  record BrokerUnfenced(NodeId node, Incarnation incarnation) implements MetadataRecord {}

  record BrokerRemoved(NodeId node) implements MetadataRecord {}

  /**
   * All voters of the metadata log; they elect its leader and commit its records. Unlike every
   * other record, this one holds as soon as it is in the log, committed or not: the set differs
   * from the one before in one node, so each majority of one meets every majority of the other.
   */
  record VotersChanged(List<NodeId> voters) implements MetadataRecord {
    public VotersChanged {
      voters = List.copyOf(voters);
    }
  }

  record TopicCreated(TopicId topic, String name, boolean internal) implements MetadataRecord {}

  record TopicDeleted(TopicId topic) implements MetadataRecord {}

  /** A new partition with its replicas in preference order, without a leader yet (epoch -1). */
  record PartitionCreated(PartitionId partition, List<NodeId> replicas) implements MetadataRecord {
    public PartitionCreated {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * {@code leader} leads {@code epoch}, in this one run of its process.
   *
   * @param replicas the voters of the epoch, including the leader, in preference order; empty in
   *     records of version 0: the partition's present replicas
   * @param commitQuorum how many of them commit a record; 0 in records of version 0: as the topic's
   *     settings say
   * @param logStart records before this offset are deleted, even if replicas still have them; 0 in
   *     records of versions 0 and 1, which do not have it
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

    /** A record of version 1. */
    public LeaderAppointed(
        PartitionId partition,
        int epoch,
        NodeId leader,
        Incarnation incarnation,
        List<NodeId> replicas,
        int commitQuorum) {
      this(partition, epoch, leader, incarnation, replicas, commitQuorum, 0);
    }

    /** A record of version 0. */
    public LeaderAppointed(
        PartitionId partition, int epoch, NodeId leader, Incarnation incarnation) {
      this(partition, epoch, leader, incarnation, List.of(), 0, 0);
    }
  }

  /** {@code epoch} is open: elections no longer need the voting sets of earlier epochs. */
  record EpochOpened(PartitionId partition, int epoch) implements MetadataRecord {}

  /**
   * The replicas that the partition is to get, in preference order; empty: it keeps the present
   * ones. They become its replicas with a later appointment.
   */
  record TargetSet(PartitionId partition, List<NodeId> replicas) implements MetadataRecord {
    public TargetSet {
      replicas = List.copyOf(replicas);
    }
  }

  /**
   * Whether an operator chose the partition's replicas, so that the balancer does not move them.
   */
  record PlacedByHand(PartitionId partition, boolean byHand) implements MetadataRecord {}

  /**
   * Whether the topic has the default replication factor, as far as there are brokers, or one that
   * a client chose.
   */
  record CopiesByDefault(TopicId topic, boolean byDefault) implements MetadataRecord {}

  /**
   * The requested replication factor of a partition that has fewer replicas, because a broker left
   * and no other one could replace it. The missing replicas are added when there are brokers. 0:
   * none is missing.
   */
  record ReplicationFactorRequested(PartitionId partition, int copies) implements MetadataRecord {}

  /** The partition's leader died and no other could be appointed yet. */
  record LeaderLost(PartitionId partition, int epoch) implements MetadataRecord {}

  /**
   * The replicas that are in sync with the leader of {@code epoch}; only shown to users, no rule
   * depends on it.
   */
  record InSyncChanged(PartitionId partition, int epoch, Set<NodeId> inSync)
      implements MetadataRecord {
    public InSyncChanged {
      inSync = Set.copyOf(inSync);
    }
  }

  /** A topic's own setting; empty value: back to the default. */
  record TopicConfigured(TopicId topic, String key, Optional<String> value)
      implements MetadataRecord {}

  /** A setting of something other than a topic; empty value: the setting is removed. */
  record ConfigChanged(ConfigResource resource, String key, Optional<String> value)
      implements MetadataRecord {}

  /** The level of a feature that is in force from here on; 0: off. */
  record FeatureLevelSet(String feature, int level) implements MetadataRecord {}

  /** Producer ids below {@code end} (exclusive) have been handed out in blocks. */
  record ProducerIdsAllocated(long end) implements MetadataRecord {}

  /** An ACL is in force from here on. */
  record AclCreated(Acl acl) implements MetadataRecord {}

  /** An ACL is no longer in force. */
  record AclDeleted(Acl acl) implements MetadataRecord {}

  /** A user's credential for one mechanism; empty credential: it is removed. */
  record ScramCredentialChanged(
      String user, ScramMechanism mechanism, Optional<ScramCredential> credential)
      implements MetadataRecord {}

  /** A client quota, by Kafka's key; empty value: the quota is removed. */
  record QuotaChanged(QuotaEntity entity, String key, Optional<Double> value)
      implements MetadataRecord {}

  /**
   * A record whose stored format follows from its declaration ({@link io.dure.codec.Schema}). Its
   * {@link Id} is its kind, up to 255. Every new record is one of these.
   */
  sealed interface Tagged extends MetadataRecord {}

  /** The current state of a join token. */
  @Id(54)
  record JoinTokenChanged(JoinTokenImage token) implements Tagged {}

  /** An expired join token is forgotten. */
  @Id(55)
  record JoinTokenRemoved(String id) implements Tagged {}
}
