package io.dure.controller.api;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.JoinTokenEvent;
import io.dure.metadata.JoinTokenImage;
import io.dure.metadata.QuotaEntity;
import io.dure.security.Acl;
import io.dure.security.AclFilter;
import io.dure.security.ScramCredential;
import io.dure.security.ScramMechanism;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A request that only the controller can decide. */
public sealed interface Command {
  /**
   * Creates topics; each succeeds or fails by itself. With {@code validateOnly} none is created.
   */
  record CreateTopics(List<NewTopic> topics, boolean validateOnly) implements Command {
    public CreateTopics {
      topics = List.copyOf(topics);
    }
  }

  /**
   * A topic to create.
   *
   * @param id a new random id
   * @param partitions number of partitions; -1 stands for the default, or for as many as {@code
   *     assignments} has
   * @param replicationFactor replicas of each partition; -1 stands for the default, or for as many
   *     as {@code assignments} has
   * @param assignments replicas by partition, in preference order; if empty, the controller places
   *     them
   * @param configs the topic's own settings; an empty value stands for a null of the client
   * @param internal whether the cluster creates the topic for itself
   */
  record NewTopic(
      TopicId id,
      String name,
      int partitions,
      int replicationFactor,
      List<Assignment> assignments,
      Map<String, Optional<String>> configs,
      boolean internal) {
    public NewTopic {
      assignments = List.copyOf(assignments);
      configs = Map.copyOf(configs);
    }

    /** A topic with defaults only, as auto-creation makes it. */
    public static NewTopic withDefaults(TopicId id, String name) {
      return new NewTopic(id, name, -1, -1, List.of(), Map.of(), false);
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

  /** A reference to a topic, by name or id. */
  sealed interface TopicRef {
    record ByName(String name) implements TopicRef {}

    record ById(TopicId id) implements TopicRef {}
  }

  /** Adds partitions to topics; each succeeds or fails by itself. */
  record CreatePartitions(List<Growth> topics, boolean validateOnly) implements Command {
    public CreatePartitions {
      topics = List.copyOf(topics);
    }
  }

  /**
   * @param totalPartitions number of partitions that the topic has afterwards
   * @param assignments replicas of the added partitions, in order; if empty, the controller places
   *     them
   */
  record Growth(String topic, int totalPartitions, Optional<List<List<NodeId>>> assignments) {
    public Growth {
      assignments = assignments.map(List::copyOf);
    }
  }

  /** A reference to a partition by its topic's name. */
  record PartitionRef(String topic, int partition) {}

  /** Reassigns partitions to other replicas; each partition succeeds or fails by itself. */
  record AlterReassignments(List<Reassignment> partitions, boolean allowReplicationFactorChange)
      implements Command {
    public AlterReassignments {
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * @param replicas the new replicas in preference order; if empty, the reassignment in progress is
   *     cancelled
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

  /** Asks which moves the balancer would make, and why. */
  record DescribeBalance() implements Command {}

  /** Unregisters a broker that will not return. */
  record UnregisterBroker(NodeId node) implements Command {}

  /** Changes settings; each resource succeeds or fails as a whole and by itself. */
  record AlterConfigs(List<Alteration> alterations, boolean validateOnly) implements Command {
    public AlterConfigs {
      alterations = List.copyOf(alterations);
    }
  }

  /**
   * Changes to the settings of one resource.
   *
   * @param replace whether own settings of the resource that no change names are removed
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

  /** Changes the levels of features; either all of them or none. */
  record UpdateFeatures(List<FeatureUpdate> updates, boolean validateOnly) implements Command {
    public UpdateFeatures {
      updates = List.copyOf(updates);
    }
  }

  /**
   * @param level the new level; 0 turns the feature off
   * @param mayFall whether the level may become lower
   */
  record FeatureUpdate(String feature, int level, boolean mayFall) {}

  /** Allocates a block of producer ids for one broker. */
  record AllocateProducerIds() implements Command {}

  /** Creates ACLs, either all of them or none. Those that exist already stay as they are. */
  record CreateAcls(List<Acl> acls) implements Command {
    public CreateAcls {
      acls = List.copyOf(acls);
    }
  }

  /** Deletes the ACLs that any of the filters selects, either all of them or none. */
  record DeleteAcls(List<AclFilter> filters) implements Command {
    public DeleteAcls {
      filters = List.copyOf(filters);
    }
  }

  /** Changes SCRAM credentials; each user succeeds or fails by itself. */
  record AlterCredentials(List<CredentialChange> changes) implements Command {
    public AlterCredentials {
      changes = List.copyOf(changes);
    }
  }

  /**
   * @param mechanism empty if the client has named none that exists
   * @param credential empty: it is removed
   */
  record CredentialChange(
      String user, Optional<ScramMechanism> mechanism, Optional<ScramCredential> credential) {}

  /** Changes client quotas, either all of them or none. */
  record AlterQuotas(List<QuotaChange> changes, boolean validateOnly) implements Command {
    public AlterQuotas {
      changes = List.copyOf(changes);
    }
  }

  /**
   * @param values the new quotas by Kafka's keys; an empty one is removed
   */
  record QuotaChange(QuotaEntity entity, Map<String, Optional<Double>> values) {
    public QuotaChange {
      values = Map.copyOf(values);
    }
  }

  /**
   * Records what happens to a join token whose signature and expiry a broker has verified.
   *
   * @param token its state if the cluster has no record of it yet
   * @param wallMs the broker's wall clock time
   */
  record ChangeJoinToken(JoinTokenEvent event, JoinTokenImage token, long wallMs)
      implements Command {}
}
