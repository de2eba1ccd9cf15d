package io.dure.controller.balancer;

import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.PartitionWeights;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Responds to DescribeBalance with the moves that the balancer would make, even if it is disabled,
 * and the reassignments in progress. Commands that arrive during a dry run share the next one, so
 * each response reflects all changes before its command.
 */
final class DryRuns {
  /** The maximum number of planned moves, and of reassignments in progress, in a response. */
  private static final int MAX_REPORTED = 2_000;

  private final ControllerContext context;
  private final LoadBalancingTrigger trigger;
  private final Supplier<PlanInput> inputs;

  /** The IDs of the commands for the next dry run. The host limits the pending commands. */
  private final List<Long> waiting = new ArrayList<>();

  private boolean running;

  DryRuns(ControllerContext context, LoadBalancingTrigger trigger, Supplier<PlanInput> inputs) {
    this.context = context;
    this.trigger = trigger;
    this.inputs = inputs;
  }

  void request(long commandId) {
    waiting.add(commandId);
    runNext();
  }

  private void runNext() {
    if (running || waiting.isEmpty()) {
      return;
    }
    running = true;
    List<Long> commandIds = List.copyOf(waiting);
    waiting.clear();
    PlanInput input = inputs.get();
    Optional<ReportedLoads> loads = trigger.knownLoads();
    PartitionWeights weights = trigger.weights();
    ImbalanceTolerance tolerance = trigger.dryRunTolerance();
    context.compute(
        () ->
            new CommandResult.Balance(
                input.settings().enabled(),
                input.duties(),
                loads.map(known -> known.brokerLoads(input.image())).orElse(Map.of()),
                input.plan(weights, tolerance, MAX_REPORTED),
                ongoing(input.image())),
        balance -> {
          running = false;
          commandIds.forEach(id -> context.reply(id, balance));
          runNext();
        });
  }

  private static List<CommandResult.OngoingReassignment> ongoing(ClusterImage image) {
    List<CommandResult.OngoingReassignment> ongoing = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isChanging() && ongoing.size() < MAX_REPORTED) {
          ongoing.add(
              new CommandResult.OngoingReassignment(
                  topic.name(),
                  partition.id().index(),
                  partition.replicas(),
                  partition.target().isEmpty() ? partition.replicas() : partition.target(),
                  partition.manuallyAssigned()));
        }
      }
    }
    return ongoing;
  }
}
