package io.dure.controller.topic;

import io.dure.base.NodeId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.BrokerImage;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Assigns the replicas of new partitions: places them, or checks those that a client assigned. */
public final class Assignments {
  private final ControllerContext context;

  public Assignments(ControllerContext context) {
    this.context = context;
  }

  /** The replicas by partition, or the reason for the refusal. */
  sealed interface Outcome {
    record Placed(List<List<NodeId>> replicas) implements Outcome {
      public Placed {
        replicas = List.copyOf(replicas);
      }
    }

    record Refused(CommandResult.Result result) implements Outcome {}
  }

  private static Outcome refused(WireError error, String message) {
    return new Outcome.Refused(CommandResult.Result.refused(error, message));
  }

  /**
   * Places the replicas of {@code partitions} new partitions of a topic that has the {@code
   * existing} ones.
   */
  Outcome place(int partitions, int copies, List<PartitionImage> existing) {
    List<NodeId> known = context.knownBrokers();
    ClusterImage image = context.image();
    List<NodeId> live = known.stream().filter(image::isLive).toList();
    List<NodeId> open = live.stream().filter(context::mayLead).toList();
    if (live.isEmpty()) {
      return refused(
          WireError.INVALID_REPLICATION_FACTOR,
          "Unable to replicate the partition "
              + copies
              + " time(s): All brokers are currently fenced.");
    }
    if (copies > known.size()) {
      return refused(
          WireError.INVALID_REPLICATION_FACTOR,
          "Unable to replicate the partition "
              + copies
              + " time(s): The target replication factor of "
              + copies
              + " cannot be reached because only "
              + known.size()
              + " broker(s) are registered.");
    }
    // A drained, stopping or dead broker gets a replica only if there are not enough others.
    List<NodeId> ring = open.size() >= copies ? open : live.size() >= copies ? live : known;
    List<List<NodeId>> replicas = existing.stream().map(PartitionImage::replicas).toList();
    return new Outcome.Placed(
        new Placement(ring, context.loads(), replicas, racks()).place(partitions, copies));
  }

  private Map<NodeId, String> racks() {
    Map<NodeId, String> racks = new HashMap<>();
    for (BrokerImage broker : context.image().brokers()) {
      broker.rack().ifPresent(rack -> racks.put(broker.node(), rack));
    }
    return racks;
  }

  /**
   * Checks the replicas that a client assigned.
   *
   * @param copies number of replicas that each partition must have; 0 stands for as many as the
   *     first has
   */
  Outcome check(List<List<NodeId>> assigned, int copies) {
    int expected = copies;
    Set<NodeId> known = new HashSet<>(context.knownBrokers());
    for (List<NodeId> replicas : assigned) {
      Optional<String> wrong = fault(replicas, expected, known);
      if (wrong.isPresent()) {
        return refused(WireError.INVALID_REPLICA_ASSIGNMENT, wrong.get());
      }
      expected = replicas.size();
    }
    for (int i = 0; i < assigned.size(); i++) {
      if (assigned.get(i).stream().noneMatch(context.image()::isLive)) {
        return refused(
            WireError.INVALID_REPLICA_ASSIGNMENT,
            "All brokers specified in the manual partition assignment for partition "
                + i
                + " are fenced or in controlled shutdown.");
      }
    }
    return new Outcome.Placed(assigned);
  }

  private static Optional<String> fault(List<NodeId> replicas, int expected, Set<NodeId> known) {
    if (replicas.isEmpty()) {
      return Optional.of("The manual partition assignment includes an empty replica list.");
    }
    Set<NodeId> seen = new HashSet<>();
    for (NodeId node : replicas.stream().sorted().toList()) {
      if (!known.contains(node)) {
        return Optional.of(
            "The manual partition assignment includes broker "
                + node.value()
                + ", but no such broker is registered.");
      }
      if (!seen.add(node)) {
        return Optional.of(
            "The manual partition assignment includes the broker "
                + node.value()
                + " more than once.");
      }
    }
    return expected != 0 && replicas.size() != expected
        ? Optional.of(
            "The manual partition assignment includes a partition with "
                + replicas.size()
                + " replica(s), but this is not consistent with previous partitions, which have "
                + expected
                + " replica(s).")
        : Optional.empty();
  }

  /** The reason why the cluster cannot have that many more partitions; empty if it can. */
  Optional<CommandResult.Result> refusalOfMore(int partitions) {
    int bound = context.settings().maxPartitions();
    return (long) context.image().partitionCount() + partitions > bound
        ? Optional.of(
            CommandResult.Result.refused(
                WireError.POLICY_VIOLATION,
                "The cluster has "
                    + context.image().partitionCount()
                    + " partitions and takes no more than "
                    + bound
                    + "."))
        : Optional.empty();
  }

  /** The replication factor of the topic, taken from its first partition. */
  static int copiesOf(TopicImage topic) {
    return topic.partitions().getFirst().replicas().size();
  }
}
