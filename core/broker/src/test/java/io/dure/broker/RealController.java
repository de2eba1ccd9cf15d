package io.dure.broker;

import io.dure.controller.Controller;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The controller of a {@link FakeCluster}. It runs the real controller core and commits its records
 * immediately.
 */
public final class RealController {
  private final FakeCluster cluster;
  private final Controller controller;
  private final List<CommandResult> replies = new ArrayList<>();

  private RealController(FakeCluster cluster) {
    this.cluster = cluster;
    controller =
        new Controller(
            cluster.self(), ControllerSettings.DEFAULTS, MemoryBudgets.ofHeap(Long.MAX_VALUE));
    step(
        new ControllerEvent.Activated(
            1,
            cluster.fullImage(),
            Set.of(cluster.self()),
            FakeCluster.CLUSTER_ID,
            cluster.nowMs()));
  }

  public static void attach(FakeCluster cluster) {
    var controller = new RealController(cluster);
    cluster.controllerRequests =
        new ControllerRequestHandler(
            (command, response) -> response.accept(Optional.of(controller.decide(command))),
            new FakeRng());
  }

  private CommandResult decide(Command command) {
    step(new ControllerEvent.CommandReceived(0, command, 0));
    while (controller.hasBacklog()) {
      step(new ControllerEvent.Resumed());
    }
    return replies.getLast();
  }

  private void step(ControllerEvent event) {
    for (ControllerEffect effect : controller.step(event)) {
      if (effect instanceof ControllerEffect.Append append) {
        cluster.write(append.records().toArray(MetadataRecord[]::new));
      } else if (effect instanceof ControllerEffect.Reply reply) {
        replies.add(reply.commandResult());
      } else if (effect instanceof ControllerEffect.Compute compute) {
        step(compute.work().get());
      }
    }
  }
}
