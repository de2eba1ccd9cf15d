package io.dure.controller.topic;

import io.dure.base.NodeId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.election.PartitionElections;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.MetadataRecord;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Begins and cancels reassignments. {@code VotingSetChanges} completes them once the new replicas
 * are in sync.
 */
public final class Reassignments {
  private final ControllerContext context;
  private final PartitionElections partitionElections;

  public Reassignments(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
  }

  public CommandResult.PartitionsDecided alter(Command.AlterReassignments command) {
    return new CommandResult.PartitionsDecided(
        command.partitions().stream()
            .map(each ->
                new CommandResult.PartitionDecision(
                    each.topic(),
                    each.partition(),
                    alter(each, command.allowReplicationFactorChange())))
            .toList());
  }

  private CommandResult.Result alter(Command.Reassignment wish, boolean mayChangeCopies) {
    Optional<TopicImage> topic = context.image().topic(wish.topic());
    if (topic.isEmpty()) {
      return CommandResult.Result.refused(
          WireError.UNKNOWN_TOPIC_OR_PARTITION,
          "Unable to find a topic named " + wish.topic() + ".");
    }
    List<PartitionImage> partitions = topic.get().partitions();
    if (wish.partition() < 0 || wish.partition() >= partitions.size()) {
      return CommandResult.Result.refused(
          WireError.UNKNOWN_TOPIC_OR_PARTITION,
          "Unable to find partition " + wish.topic() + ":" + wish.partition() + ".");
    }
    PartitionImage partition = partitions.get(wish.partition());
    return wish.replicas()
        .map(replicas -> move(partition, replicas, mayChangeCopies))
        .orElseGet(() -> cancel(partition));
  }

  private CommandResult.Result move(
      PartitionImage partition, List<NodeId> replicas, boolean mayChangeCopies) {
    switch (new Assignments(context).check(List.of(replicas), 0)) {
      case Assignments.Outcome.Refused(CommandResult.Result result) -> {
        return result;
      }
      case Assignments.Outcome.Placed _ -> {}
    }
    int copies = partition.replicas().size();
    if (!mayChangeCopies && replicas.size() != copies) {
      return CommandResult.Result.refused(
          WireError.INVALID_REPLICATION_FACTOR,
          "The replication factor is changed from " + copies + " to " + replicas.size());
    }
    noteByHand(partition, replicas);
    setTarget(partition, replicas.equals(partition.replicas()) ? List.of() : replicas);
    return CommandResult.Result.DONE;
  }

  /**
   * Cancels a reassignment and removes its learners. Once the new replicas vote it cannot be
   * cancelled, as they may have committed records that the old ones do not hold.
   */
  private CommandResult.Result cancel(PartitionImage partition) {
    if (partition.target().isEmpty()) {
      return CommandResult.Result.refused(
          WireError.NO_REASSIGNMENT_IN_PROGRESS, "No partition reassignment is in progress.");
    }
    setTarget(partition, List.of());
    return CommandResult.Result.DONE;
  }

  /** Marks the replicas as placed by an operator, so that the balancer does not move them. */
  private void noteByHand(PartitionImage partition, List<NodeId> replicas) {
    List<MetadataRecord> records = new ArrayList<>();
    if (!partition.placedByHand()) {
      records.add(new MetadataRecord.PlacedByHand(partition.id(), true));
    }
    if (partition.askedCopies() > 0) {
      records.add(new MetadataRecord.ReplicationFactorRequested(partition.id(), 0));
    }
    boolean byDefault =
        context
            .image()
            .topic(partition.id().topic())
            .filter(TopicImage::copiesByDefault)
            .isPresent();
    if (byDefault && replicas.size() != partition.replicas().size()) {
      records.add(new MetadataRecord.CopiesByDefault(partition.id().topic(), false));
    }
    context.append(records);
  }

  /** Sets the wanted replicas, in preference order; an empty list stands for the current ones. */
  public void setTarget(PartitionImage partition, List<NodeId> replicas) {
    if (replicas.equals(partition.target())) {
      return;
    }
    context.append(List.of(new MetadataRecord.TargetSet(partition.id(), replicas)));
    context
        .image()
        .partition(partition.id())
        .ifPresent(now ->
            partitionElections.onNewMembers(
                now, now.members().stream().filter(node -> !partition.hasMember(node)).toList()));
  }
}
