package io.dure.controller.election;

import io.dure.base.NodeId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.CommandJob;
import io.dure.controller.state.ControllerContext;
import io.dure.controller.state.PartitionScan;
import io.dure.controller.state.Work;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Elections requested by a client: preferred leader elections, and unclean elections, in which the
 * remaining replicas of a partition continue without the lost replicas. The controller never
 * automatically elects a replica that may lack committed records, because only an operator can know
 * that the other replicas will not return.
 */
public final class RequestedElections {
  private final ControllerContext context;
  private final PartitionElections partitionElections;

  public RequestedElections(ControllerContext context, PartitionElections partitionElections) {
    this.context = context;
    this.partitionElections = partitionElections;
  }

  /**
   * Runs the requested elections. If no partitions are specified, the result contains only the
   * partitions that needed an election.
   */
  public CommandJob elect(Command.ElectLeaders command) {
    if (command.partitions().isPresent()) {
      return CommandJob.forEach(
          context,
          command.partitions().get(),
          each ->
              new CommandResult.PartitionDecision(
                  each.topic(), each.partition(), elect(each, command.unclean())),
          CommandResult.PartitionsDecided::new);
    }
    List<CommandResult.PartitionDecision> decided = new ArrayList<>();
    var scan =
        new PartitionScan(
            context,
            (topic, partition) -> {
              if (topic.isDeleted()) {
                return;
              }
              context.backlog().spend(Work.LOOKUP);
              CommandResult.Result result = elect(partition, command.unclean());
              if (result.error() != WireError.ELECTION_NOT_NEEDED) {
                decided.add(
                    new CommandResult.PartitionDecision(
                        topic.name(), partition.id().index(), result));
              }
            });
    return new CommandJob(scan, () -> new CommandResult.PartitionsDecided(decided));
  }

  private CommandResult.Result elect(Command.PartitionRef ref, boolean unclean) {
    Optional<TopicImage> topic = context.image().topic(ref.topic());
    if (topic.isEmpty()) {
      return CommandResult.Result.rejected(
          WireError.UNKNOWN_TOPIC_OR_PARTITION, "No such topic as " + ref.topic());
    }
    List<PartitionImage> partitions = topic.get().partitions();
    if (ref.partition() < 0 || ref.partition() >= partitions.size()) {
      return CommandResult.Result.rejected(
          WireError.UNKNOWN_TOPIC_OR_PARTITION,
          "No such partition as " + ref.topic() + "-" + ref.partition());
    }
    return elect(partitions.get(ref.partition()), unclean);
  }

  private CommandResult.Result elect(PartitionImage partition, boolean unclean) {
    boolean led = partition.leader().filter(context.image()::isLive).isPresent();
    if (unclean) {
      return led ? notNeeded("The partition already has a leader.") : recover(partition);
    }
    NodeId preferred = context.preferredLeader(partition);
    if (partition.leader().filter(preferred::equals).isPresent() && led) {
      return notNeeded("Leader election not needed for topic partition.");
    }
    if (!led
        || !context.image().isLive(preferred)
        || !partition.inSync().contains(preferred)
        || context.isStopping(preferred)) {
      return notAvailable("The preferred leader was not available.");
    }
    if (context.image().isDrained(preferred)) {
      return notAvailable(
          "The preferred leader, broker "
              + preferred.value()
              + ", is drained or is being decommissioned.");
    }
    if (context.hasFullDisk(preferred)) {
      return notAvailable(
          "The disk of the preferred leader, broker " + preferred.value() + ", is nearly full.");
    }
    if (!partitionElections.isOpen(partition.id())) {
      partitionElections.startPlanned(partition);
    }
    return CommandResult.Result.DONE;
  }

  private CommandResult.Result recover(PartitionImage partition) {
    return partitionElections
        .recover(partition)
        .map(why -> CommandResult.Result.rejected(WireError.ELIGIBLE_LEADERS_NOT_AVAILABLE, why))
        .orElse(CommandResult.Result.DONE);
  }

  private static CommandResult.Result notAvailable(String why) {
    return CommandResult.Result.rejected(WireError.PREFERRED_LEADER_NOT_AVAILABLE, why);
  }

  private static CommandResult.Result notNeeded(String why) {
    return CommandResult.Result.rejected(WireError.ELECTION_NOT_NEEDED, why);
  }
}
