package io.dure.controller.api;

import io.dure.balance.BrokerDuty;
import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.metadata.MirrorChange;
import io.dure.metadata.MirroredPartition;
import io.dure.metadata.TopicSettings;
import io.dure.model.BalanceOutlook;
import io.dure.security.Acl;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The controller's response to a {@link Command}: one result per item, in the order of the request.
 */
public sealed interface CommandResult {
  record TopicsCreated(List<TopicCreation> topics) implements CommandResult {
    public TopicsCreated {
      topics = List.copyOf(topics);
    }
  }

  /**
   * The result for one topic. The fields after {@code result} are valid only if it is {@linkplain
   * Result#isDone done}.
   *
   * @param configs the effective settings of the topic
   */
  record TopicCreation(
      String name,
      Result result,
      TopicId id,
      int partitions,
      int replicationFactor,
      TopicSettings configs) {
    public static TopicCreation rejected(String name, Result result) {
      return new TopicCreation(name, result, TopicId.ZERO, -1, -1, TopicSettings.of(Map.of()));
    }
  }

  record TopicsDeleted(List<TopicDeletion> topics) implements CommandResult {
    public TopicsDeleted {
      topics = List.copyOf(topics);
    }
  }

  /**
   * @param name empty if the request specified an unknown topic ID
   */
  record TopicDeletion(Optional<String> name, TopicId id, Result result) {}

  /** The deleted topics are now restored or erased, as requested. */
  record DeletedTopicsChanged() implements CommandResult {}

  record PartitionsCreated(List<TopicGrowth> topics) implements CommandResult {
    public PartitionsCreated {
      topics = List.copyOf(topics);
    }
  }

  record TopicGrowth(String name, Result result) {}

  /** One result per partition. */
  record PartitionsDecided(List<PartitionDecision> partitions) implements CommandResult {
    public PartitionsDecided {
      partitions = List.copyOf(partitions);
    }
  }

  record PartitionDecision(String topic, int partition, Result result) {}

  /**
   * The moves that the balancer would make, and the reassignments in progress.
   *
   * @param enabled whether the balancer is enabled
   * @param loads the load of each broker; empty while it is unknown
   * @param moves the planned moves, most urgent first; reassignments in progress are treated as
   *     complete
   */
  record Balance(
      boolean enabled,
      Map<NodeId, BrokerDuty> brokers,
      Map<NodeId, BrokerLoad> loads,
      List<Move> moves,
      List<OngoingReassignment> ongoing,
      BalanceOutlook outlook)
      implements CommandResult {
    public Balance {
      brokers = Map.copyOf(brokers);
      loads = Map.copyOf(loads);
      moves = List.copyOf(moves);
      ongoing = List.copyOf(ongoing);
    }
  }

  /**
   * The load of one broker, as reported by the leaders.
   *
   * @param bytes the total size of its replicas
   * @param bytesPerSecond the rate at which producers write to the partitions that it leads
   */
  record BrokerLoad(long bytes, long bytesPerSecond) {}

  /** A reassignment in progress. */
  record OngoingReassignment(
      String topic, int partition, List<NodeId> from, List<NodeId> to, boolean byHand) {
    public OngoingReassignment {
      from = List.copyOf(from);
      to = List.copyOf(to);
    }
  }

  record BrokerUnregistered(Result result) implements CommandResult {}

  /** One result per resource. */
  record ConfigsAltered(List<Result> resources) implements CommandResult {
    public ConfigsAltered {
      resources = List.copyOf(resources);
    }
  }

  /** One result per feature; if one of them is an error, no level was changed. */
  record FeaturesUpdated(List<Result> features) implements CommandResult {
    public FeaturesUpdated {
      features = List.copyOf(features);
    }
  }

  /** The IDs {@code first} to {@code first + count - 1}, reserved for the requesting broker. */
  record ProducerIds(long first, int count) implements CommandResult {}

  /** The ACLs, quotas or join tokens are now in the requested state. */
  record SecurityChanged() implements CommandResult {}

  /** The team is now in the requested state. */
  record TeamDecided(boolean hasChanged) implements CommandResult {}

  /** The deleted ACLs, grouped by the filter that matched them. */
  record AclsDeleted(List<List<Acl>> byFilter) implements CommandResult {
    public AclsDeleted {
      byFilter = List.copyOf(byFilter);
    }
  }

  /** One result per user. */
  record CredentialsAltered(Map<String, Result> users) implements CommandResult {
    public CredentialsAltered {
      users = Map.copyOf(users);
    }
  }

  /** The mirror is now in the requested state, except for the problems. */
  record MirrorChanged(List<MirrorChange.Problem> problems) implements CommandResult {
    public MirrorChanged {
      problems = List.copyOf(problems);
    }
  }

  /** The state of each partition after the command, whether or not its update was accepted. */
  record MirroredPartitions(List<MirroredPartition> states) implements CommandResult {
    public MirroredPartitions {
      states = List.copyOf(states);
    }
  }

  /** The backup or the restore is now in the requested state. */
  record BackupChanged() implements CommandResult {}

  /** The entire command was rejected. */
  record Rejected(Result result) implements CommandResult {}

  /** An error with a human-readable message, or {@link #DONE}. */
  record Result(WireError error, Optional<String> message) {
    public static final Result DONE = new Result(WireError.NONE, Optional.empty());

    /** Returns a success whose message says how the outcome differs from the request. */
    public static Result doneWith(String notice) {
      return new Result(WireError.NONE, Optional.of(notice));
    }

    public static Result rejected(WireError error, String message) {
      return new Result(error, Optional.of(message));
    }

    public boolean isDone() {
      return error == WireError.NONE;
    }
  }
}
