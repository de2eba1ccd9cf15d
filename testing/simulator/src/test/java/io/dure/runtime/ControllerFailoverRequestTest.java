package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.rpc.PeerRequest;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests a controller that is replaced after it has made a decision but before it learns that the
 * decision is committed. The requester receives the outcome, and the command is not executed twice.
 */
class ControllerFailoverRequestTest {
  private final SimCluster cluster = new SimCluster(3, 3, 1).withTimeouts(SimNode.Timeouts.SHORT);
  private final SimClient client = new SimClient(cluster);

  @BeforeEach
  void start() {
    cluster.startAll();
    client.awaitServing();
    for (SimNode node : cluster.alive()) {
      node.onControllerRequest((_, response) -> createTopic(node.node(), response));
    }
    cluster.runForMs(300);
  }

  /** Creates a topic and responds with "already exists" or "created". */
  private void createTopic(Node controller, Consumer<Optional<ByteBuffer>> response) {
    TopicId id = new TopicId(new UUID(cluster.rng().nextLong(), cluster.rng().nextLong()));
    var topic = new Command.NewTopic(id, "t", 1, 3, List.of(), Map.of());
    controller.command(
        new Command.CreateTopics(List.of(topic), false),
        Runnable::run,
        decided -> response.accept(decided.map(ControllerFailoverRequestTest::bytes)));
  }

  private static ByteBuffer bytes(CommandResult commandResult) {
    String outcome =
        commandResult.toString().contains("ALREADY_EXISTS") ? "already exists" : "created";
    return ByteBuffer.wrap(outcome.getBytes(StandardCharsets.UTF_8));
  }

  private NodeId controller() {
    Node controller = client.controller();
    return cluster.alive().stream()
        .filter(node -> node.node() == controller)
        .map(SimNode::id)
        .findFirst()
        .orElseThrow();
  }

  private Pending<Optional<ByteBuffer>> sendRequest(NodeId requester) {
    Pending<Optional<ByteBuffer>> response = new Pending<>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .sim(requester)
        .cluster()
        .requestController(
            new PeerRequest.Kafka(ByteBuffer.allocate(1)), deadlineMs, Runnable::run, response);
    return response;
  }

  private String awaitResponse(Pending<Optional<ByteBuffer>> response) {
    cluster.runUntil("the response arrives", 6_000, response::isDone);
    return StandardCharsets.UTF_8.decode(response.get().orElseThrow()).toString();
  }

  private long logEnd(NodeId node) {
    return cluster.node(node).metadataHost().end();
  }

  @Test
  void replicatedDecisionIsReturnedByFormerController() {
    NodeId old = controller();
    NodeId requester =
        cluster.voters().stream().filter(id -> !id.equals(old)).findAny().orElseThrow();
    long before = logEnd(requester);
    Pending<Optional<ByteBuffer>> response = sendRequest(requester);
    cluster.runUntil(
        "the decision is replicated to another voter", 1_000, () -> logEnd(requester) > before);
    assertThat(response.isDone()).isFalse();

    cluster.sim(old).freeze();
    cluster.runUntil(
        "another controller is elected",
        900,
        () ->
            cluster.alive().stream()
                .anyMatch(
                    node -> !node.id().equals(old) && node.node().metadata().controllerHere()));
    cluster.sim(old).thaw();

    assertThat(awaitResponse(response)).isEqualTo("created");
  }

  @Test
  void unreplicatedCommandIsExecutedByNextController() {
    NodeId old = controller();
    cluster.voters().stream()
        .filter(id -> !id.equals(old))
        .forEach(id -> cluster.disconnect(old, id));
    Pending<Optional<ByteBuffer>> response = sendRequest(old);
    cluster.runUntil(
        "another controller is elected",
        3_000,
        () ->
            cluster.alive().stream()
                .anyMatch(
                    node -> !node.id().equals(old) && node.node().metadata().controllerHere()));
    assertThat(response.isDone()).isFalse();
    cluster.reconnectAll();

    assertThat(awaitResponse(response)).isEqualTo("created");
  }
}
