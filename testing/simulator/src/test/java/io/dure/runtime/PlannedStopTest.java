package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.config.BalanceKeys;
import io.dure.controller.api.Command;
import io.dure.metadata.ConfigResource;
import io.dure.rpc.PeerRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Tests that the controller hands over its role before it shuts down on a signal or stops being a
 * voter.
 */
class PlannedStopTest {
  private static final long WITHIN_MS = 5_000;

  private static final class Stopped {
    private boolean ended;
  }

  private final SimCluster cluster = new SimCluster(11, 3, 1);
  private final SimClient client = new SimClient(cluster);

  /** Hands over the node's roles and then terminates it. */
  private Stopped stop(NodeId node) {
    Stopped stopped = new Stopped();
    cluster
        .node(node)
        .handOver(
            WITHIN_MS,
            () ->
                cluster
                    .scheduler()
                    .afterUs(
                        1,
                        () -> {
                          stopped.ended = true;
                          cluster.kill(node);
                        }));
    return stopped;
  }

  private Optional<NodeId> controller() {
    return cluster.alive().stream()
        .filter(node -> node.node().metadata().controllerHere())
        .map(SimNode::id)
        .findFirst();
  }

  @Test
  void controllerHandoverTakesMilliseconds() {
    cluster.startAll();
    client.awaitServing();
    client.createTopic("t", 6, 3);
    for (int round = 0; round < 6; round++) {
      NodeId old = controller().orElseThrow();
      Stopped stopped = stop(old);

      cluster.runUntil("the controller resigns", WITHIN_MS, () -> controller().isEmpty());
      assertThat(stopped.ended).isFalse();
      assertThat(
              cluster.runUntil(
                  "another controller is elected", 1_000, () -> controller().isPresent()))
          .as("milliseconds without a controller")
          .isLessThan(40);

      cluster.runUntil("the shutdown of " + old, WITHIN_MS, () -> stopped.ended);
      cluster.runForMs(50);
      assertThat(controller()).isPresent();
      cluster.start(old);
      client.awaitServing();
      cluster.runForMs(500);
    }
  }

  @Test
  void controllerRequestDuringHandoverCompletesPromptly() {
    cluster.startAll();
    client.awaitServing();
    cluster
        .alive()
        .forEach(node ->
            node.onControllerRequest((request, response) -> response.accept(Optional.of(request))));
    cluster.runForMs(500);
    NodeId old = controller().orElseThrow();
    NodeId other =
        cluster.voters().stream().filter(id -> !id.equals(old)).findFirst().orElseThrow();
    stop(old);

    while (controller().isEmpty() || controller().equals(Optional.of(old))) {
      Pending<Optional<ByteBuffer>> response = new Pending<>();
      cluster
          .sim(other)
          .cluster()
          .requestController(
              new PeerRequest.Kafka(ByteBuffer.allocate(4)),
              cluster.scheduler().nowMs() + 2_000,
              Runnable::run,
              response);
      assertThat(cluster.runUntil("the response arrives", 2_000, response::isDone)).isLessThan(150);
      assertThat(response.get()).isPresent();
    }
  }

  @Test
  void controllerRemovedFromVotersHandsOver() {
    cluster.startAll();
    cluster.start(new NodeId(4));
    client.awaitServing();
    cluster.runForMs(500);
    NodeId old = controller().orElseThrow();
    decommission(old);

    cluster.runUntil("the controller resigns", 60_000, () -> controller().isEmpty());
    assertThat(cluster.node(old).metadata().voters()).doesNotContain(old);
    assertThat(
            cluster.runUntil(
                "another controller is elected", 1_000, () -> controller().isPresent()))
        .as("milliseconds without a controller")
        .isLessThan(40);
  }

  private void decommission(NodeId node) {
    var change =
        new Command.ConfigChange(
            BalanceKeys.DECOMMISSIONED.key(), Command.Change.SET, Integer.toString(node.value()));
    var all = new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS);
    var alteration = new Command.Alteration(all, false, List.of(change));
    client
        .controller()
        .command(new Command.AlterConfigs(List.of(alteration), false), Runnable::run, _ -> {});
  }

  @Test
  void singleNodeStopsImmediately() {
    SimCluster alone = new SimCluster(5, 1, 1).startAll();
    alone.runUntil("the node is serving", 5_000, () -> alone.node(new NodeId(1)).isServing());
    Stopped stopped = new Stopped();
    alone.node(new NodeId(1)).handOver(WITHIN_MS, () -> stopped.ended = true);

    assertThat(alone.runUntil("the node shuts down", WITHIN_MS, () -> stopped.ended))
        .isLessThan(10);
  }

  @Test
  void isolatedControllerStopsWithoutHandover() {
    cluster.startAll();
    client.awaitServing();
    cluster.runForMs(500);
    NodeId old = controller().orElseThrow();
    cluster.voters().stream()
        .filter(id -> !id.equals(old))
        .forEach(id -> cluster.disconnect(old, id));

    Stopped stopped = stop(old);
    assertThat(cluster.runUntil("the node shuts down", WITHIN_MS, () -> stopped.ended))
        .isLessThan(1_000);
  }
}
