package io.dure.controller.api;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.QuotaEntity;
import io.dure.metadata.backup.BackupChange;
import io.dure.metadata.password.PasswordChange;
import io.dure.metadata.team.TeamChange;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.Author;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A request that only the controller can process. */
public sealed interface Command {
  /** Returns this command with the client that requested it, if its effects depend on that. */
  default Command by(Optional<Author> author) {
    return switch (this) {
      case CreateTopics c -> new CreateTopics(c.topics(), c.validateOnly(), author);
      case CreatePartitions c -> new CreatePartitions(c.topics(), c.validateOnly(), author);
      case AlterConfigs c -> new AlterConfigs(c.alterations(), c.validateOnly(), author);
      default -> this;
    };
  }

  /**
   * Creates topics; each succeeds or fails independently. With {@code validateOnly}, no topic is
   * created.
   */
  record CreateTopics(List<NewTopic> topics, boolean validateOnly, Optional<Author> author)
      implements Command {
    public CreateTopics {
      topics = List.copyOf(topics);
    }

    public CreateTopics(List<NewTopic> topics, boolean validateOnly) {
      this(topics, validateOnly, Optional.empty());
    }
  }

  /**
   * A topic to create.
   *
   * @param id a new random ID
   * @param partitions the number of partitions; -1 means the default, or the number given by {@code
   *     assignments}
   * @param replicationFactor the number of replicas of each partition; -1 means the default, or the
   *     number given by {@code assignments}
   * @param assignments the replicas by partition, in preference order; if empty, the controller
   *     places them
   * @param configs the topic's overrides; an empty value represents a null sent by the client
   */
  record NewTopic(
      TopicId id,
      String name,
      int partitions,
      int replicationFactor,
      List<Assignment> assignments,
      Map<String, Optional<String>> configs) {
    public NewTopic {
      assignments = List.copyOf(assignments);
      configs = Map.copyOf(configs);
    }
  }

  /** The replicas that a client assigns to one partition. */
  record Assignment(int partition, List<NodeId> replicas) {
    public Assignment {
      replicas = List.copyOf(replicas);
    }
  }

  record DeleteTopics(List<TopicRef> topics) implements Command {
    public DeleteTopics {
      topics = List.copyOf(topics);
    }
  }

  /**
   * One deletion of a topic. The time distinguishes it from a later deletion, so that a delayed
   * command cannot affect a topic that was restored in the meantime.
   */
  record Deletion(TopicId topic, long deletedMs) {}

  /** Makes a deleted topic available to clients again, under {@code name}. */
  record RestoreTopic(Deletion deletion, String name) implements Command {}

  /**
   * Erases deleted topics. Those that have already been erased or restored are skipped.
   *
   * @param cause the cause for the audit log; empty if the topics also leave the backup
   */
  record PurgeTopics(List<Deletion> deletions, Optional<String> cause) implements Command {
    public PurgeTopics {
      deletions = List.copyOf(deletions);
    }
  }

  /** A reference to a topic, by name or ID. */
  sealed interface TopicRef {
    record ByName(String name) implements TopicRef {}

    record ById(TopicId id) implements TopicRef {}
  }

  /** Adds partitions to topics; each succeeds or fails independently. */
  record CreatePartitions(List<Growth> topics, boolean validateOnly, Optional<Author> author)
      implements Command {
    public CreatePartitions {
      topics = List.copyOf(topics);
    }

    public CreatePartitions(List<Growth> topics, boolean validateOnly) {
      this(topics, validateOnly, Optional.empty());
    }
  }

  /**
   * @param totalPartitions the new total number of partitions
   * @param assignments the replicas of the added partitions, in order; if empty, the controller
   *     places them
   */
  record Growth(String topic, int totalPartitions, Optional<List<List<NodeId>>> assignments) {
    public Growth {
      assignments = assignments.map(List::copyOf);
    }
  }

  /** A reference to a partition by its topic's name. */
  record PartitionRef(String topic, int partition) {}

  /** Reassigns partitions to other replicas; each partition succeeds or fails independently. */
  record AlterReassignments(List<Reassignment> partitions, boolean allowReplicationFactorChange)
      implements Command {
    public AlterReassignments {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * @param replicas the new replicas in preference order; if empty, the reassignment in progress is
   *     canceled
   */
  record Reassignment(String topic, int partition, Optional<List<NodeId>> replicas) {
    public Reassignment {
      replicas = replicas.map(List::copyOf);
    }
  }

  /**
   * Elects the preferred replicas as leaders. An unclean election instead lets partitions without a
   * leader continue with their remaining replicas.
   *
   * @param partitions if empty, all partitions
   */
  record ElectLeaders(boolean unclean, Optional<List<PartitionRef>> partitions) implements Command {
    public ElectLeaders {
      partitions = partitions.map(List::copyOf);
    }
  }

  /** Requests the moves that the balancer would make, with their reasons. */
  record DescribeBalance() implements Command {}

  /** Unregisters a broker that will not return. */
  record UnregisterBroker(NodeId node) implements Command {}

  /** Changes settings; each resource is changed atomically and independently of the others. */
  record AlterConfigs(List<Alteration> alterations, boolean validateOnly, Optional<Author> author)
      implements Command {
    public AlterConfigs {
      alterations = List.copyOf(alterations);
    }

    public AlterConfigs(List<Alteration> alterations, boolean validateOnly) {
      this(alterations, validateOnly, Optional.empty());
    }
  }

  /**
   * Changes to the settings of one resource.
   *
   * @param replace whether to remove the resource's overrides that are not listed in the changes
   */
  record Alteration(ConfigTarget target, boolean replace, List<ConfigChange> changes) {
    public Alteration {
      changes = List.copyOf(changes);
    }
  }

  /** A resource that has settings. */
  sealed interface ConfigTarget {
    record Topic(String name) implements ConfigTarget {}

    record Of(ConfigResource resource) implements ConfigTarget {}
  }

  /**
   * @param value ignored for {@link Change#DELETE}
   */
  record ConfigChange(String key, Change change, String value) {}

  enum Change {
    SET,
    DELETE,
    APPEND,
    SUBTRACT
  }

  /** Changes feature levels atomically. */
  record UpdateFeatures(List<FeatureUpdate> updates, boolean validateOnly) implements Command {
    public UpdateFeatures {
      updates = List.copyOf(updates);
    }
  }

  /**
   * @param level the new level; 0 disables the feature
   * @param allowDowngrade whether a downgrade is allowed
   */
  record FeatureUpdate(String feature, int level, boolean allowDowngrade) {}

  /** Allocates a block of producer IDs for one broker. */
  record AllocateProducerIds() implements Command {}

  /** Creates ACLs atomically. ACLs that already exist are left unchanged. */
  record CreateAcls(List<Acl> acls) implements Command {
    public CreateAcls {
      acls = List.copyOf(acls);
    }
  }

  /** Atomically deletes the ACLs that match any of the filters. */
  record DeleteAcls(List<AclFilter> filters) implements Command {
    public DeleteAcls {
      filters = List.copyOf(filters);
    }
  }

  record ChangePassword(PasswordChange change) implements Command {}

  /** Changes SCRAM credentials; each user succeeds or fails independently. */
  record AlterCredentials(List<CredentialChange> changes) implements Command {
    public AlterCredentials {
      changes = List.copyOf(changes);
    }
  }

  /**
   * @param mechanism empty if the client specified an unknown mechanism
   * @param credential empty to remove the credential
   */
  record CredentialChange(
      String user, Optional<ScramMechanism> mechanism, Optional<ScramCredential> credential) {}

  /** Changes client quotas atomically. */
  record AlterQuotas(List<QuotaChange> changes, boolean validateOnly) implements Command {
    public AlterQuotas {
      changes = List.copyOf(changes);
    }
  }

  /**
   * @param values the new quotas by Kafka's keys; an empty value removes the quota
   */
  record QuotaChange(QuotaEntity entity, Map<String, Optional<Double>> values) {
    public QuotaChange {
      values = Map.copyOf(values);
    }
  }

  /**
   * Records an event for a join token whose signature and expiry a broker has verified.
   *
   * @param token the token's state if the cluster has no record of it yet
   * @param wallMs the broker's wall clock time
   */
  record ChangeJoinToken(JoinTokenEvent event, JoinTokenImage token, long wallMs)
      implements Command {}

  record ChangeTeam(TeamChange change) implements Command {}

  record ChangeMirror(MirrorChange change, boolean validateOnly) implements Command {}

  record ChangeBackup(BackupChange change) implements Command {}

  /**
   * Records the states of mirrored partitions; each update is accepted or ignored independently.
   */
  record UpdateMirroredPartitions(List<MirrorChange.PartitionUpdate> updates) implements Command {
    public UpdateMirroredPartitions {
      updates = List.copyOf(updates);
    }
  }
}
