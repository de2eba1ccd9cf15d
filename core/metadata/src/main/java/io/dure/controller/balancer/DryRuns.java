package io.dure.controller.balancer;

import io.dure.balance.ExplainedPlan;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Move;
import io.dure.base.NodeId;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.ControllerContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.model.BalanceOutlook;
import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.BalanceOutlook.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Responds to DescribeBalance with the moves that the balancer would make, even if it is disabled,
 * and the reassignments in progress. Commands that arrive during a dry run share the next one, so
 * each response reflects all changes before its command.
 *
 * <p>A response lists at most 2,000 planned moves with their reasons, and counts all of them.
 */
final class DryRuns {
  /** The maximum number of planned moves, and of reassignments in progress, in a response. */
  private static final int MAX_REPORTED = 2_000;

  private final ControllerContext context;
  private final LoadBalancingTrigger trigger;
  private final Supplier<PlanInput> inputs;

  /** The IDs of the commands for the next dry run. The host limits the pending commands. */
  private final List<Long> waiting = new ArrayList<>();

  private final MoveForecast forecast = new MoveForecast();
  private boolean running;

  private record Result(
      Map<NodeId, CommandResult.BrokerLoad> loads,
      List<Move> moves,
      List<CommandResult.OngoingReassignment> ongoing,
      Map<Integer, BalanceOutlook.Broker> brokers,
      List<Problem> problems,
      RemainingMoves remaining) {}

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
    ImbalanceTolerance tolerance = trigger.expectedTolerance();
    long nowMs = context.nowMs();
    NodeId self = context.self();
    Map<String, String> defaults = context.settings().staticDefaults();
    context.compute(
        () ->
            run(
                input,
                tolerance,
                topic -> TopicSettings.effective(topic, input.image(), self, defaults)),
        result -> {
          var balance =
              new CommandResult.Balance(
                  input.settings().enabled(),
                  input.duties(),
                  result.loads,
                  result.moves,
                  result.ongoing,
                  new BalanceOutlook(
                      result.brokers,
                      result.problems,
                      trigger.delayMs(result.moves),
                      Optional.of(forecast.observe(result.remaining, nowMs))));
          running = false;
          commandIds.forEach(id -> context.reply(id, balance));
          runNext();
        });
  }

  private static Result run(
      PlanInput input,
      ImbalanceTolerance tolerance,
      Function<TopicImage, TopicSettings> settingsOf) {
    ReportedLoads loads = input.loads().latest();
    boolean isKnown = loads.covers(input.image());
    var plan =
        ExplainedPlan.of(
            input.layout(new BrokerBytes(input)),
            input.ifReported(tolerance),
            input.ifReported(input.settings().imbalanceTolerance()),
            Integer.MAX_VALUE);
    List<Problem> problems = new ArrayList<>(plan.problems());
    boolean lacksDisk =
        input.duties().keySet().stream()
            .anyMatch(node -> input.image().isLive(node) && input.disks().report(node).isEmpty());
    if (input.disks().hasSeparateDisks() && (!isKnown || lacksDisk)) {
      problems.add(Problem.of(Kind.BALANCE_UNKNOWN, List.of(), List.of()));
    }
    RemainingMoves remaining = RemainingMoves.of(input, plan.moves());
    if (!remaining.pausedLeaders().isEmpty()) {
      problems.add(Problem.of(Kind.COPIES_PAUSED, remaining.pausedLeaders(), List.of()));
    }
    return new Result(
        isKnown ? loads.brokerLoads(input.image()) : Map.of(),
        plan.moves().stream().limit(MAX_REPORTED).toList(),
        ongoing(input.image()),
        BrokerOutlooks.of(input, plan.moves(), new DiskForecast(input, settingsOf)),
        problems,
        remaining);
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
