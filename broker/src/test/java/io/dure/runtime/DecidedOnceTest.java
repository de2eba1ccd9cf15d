package io.dure.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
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
 * A controller is replaced after it decided and before it knows that its decision is committed.
 * Whoever asked is told what became of it, and does not have it decided a second time.
 */
class DecidedOnceTest {
  private final SimCluster cluster = new SimCluster(3, 3, 1).paced(SimNode.Pace.IMPATIENT);
  private final SimClient client = new SimClient(cluster);

  @BeforeEach
  void start() {
    cluster.startAll();
    client.awaitServing();
    for (SimNode node : cluster.alive()) {
      node.onControllerRequest((_, answer) -> createTopic(node.node(), answer));
    }
    cluster.runForMs(300);
  }

  /** Answers with the error, or with "made". */
  private void createTopic(Node controller, Consumer<Optional<ByteBuffer>> answer) {
    TopicId id = new TopicId(new UUID(cluster.rng().nextLong(), cluster.rng().nextLong()));
    var topic = new Command.NewTopic(id, "t", 1, 3, List.of(), Map.of(), false);
    controller.command(
        new Command.CreateTopics(List.of(topic), false),
        Runnable::run,
        decided -> answer.accept(decided.map(DecidedOnceTest::bytes)));
  }

  private static ByteBuffer bytes(CommandResult commandResult) {
    String said = commandResult.toString().contains("ALREADY_EXISTS") ? "there already" : "made";
    return ByteBuffer.wrap(said.getBytes(StandardCharsets.UTF_8));
  }

  private NodeId controller() {
    Node controller = client.controller();
    return cluster.alive().stream()
        .filter(node -> node.node() == controller)
        .map(SimNode::id)
        .findFirst()
        .orElseThrow();
  }

  private Pending<Optional<ByteBuffer>> ask(NodeId asker) {
    Pending<Optional<ByteBuffer>> answer = new Pending<>();
    long deadlineMs = cluster.scheduler().nowMs() + 5_000;
    cluster
        .sim(asker)
        .cluster()
        .requestController(ByteBuffer.allocate(1), deadlineMs, Runnable::run, answer);
    return answer;
  }

  private String answered(Pending<Optional<ByteBuffer>> answer) {
    cluster.runUntil("an answer", 6_000, answer::isThere);
    return StandardCharsets.UTF_8.decode(answer.get().orElseThrow()).toString();
  }

  private long logEnd(NodeId node) {
    return cluster.node(node).metadataHost().end();
  }

  @Test
  void whatWentToTheOthersIsAnsweredByTheControllerThatWas() {
    NodeId old = controller();
    NodeId asker = cluster.voters().stream().filter(id -> !id.equals(old)).findAny().orElseThrow();
    long before = logEnd(asker);
    Pending<Optional<ByteBuffer>> answer = ask(asker);
    cluster.runUntil("the decision is with another", 1_000, () -> logEnd(asker) > before);
    assertThat(answer.isThere()).isFalse();

    cluster.sim(old).freeze();
    cluster.runUntil(
        "another controller",
        900,
        () ->
            cluster.alive().stream()
                .anyMatch(
                    node -> !node.id().equals(old) && node.node().metadata().controllerHere()));
    cluster.sim(old).thaw();

    assertThat(answered(answer)).isEqualTo("made");
  }

  @Test
  void whatNobodyElseSawIsDecidedByTheNextController() {
    NodeId old = controller();
    cluster.voters().stream().filter(id -> !id.equals(old)).forEach(id -> cluster.cut(old, id));
    Pending<Optional<ByteBuffer>> answer = ask(old);
    cluster.runUntil(
        "another controller",
        3_000,
        () ->
            cluster.alive().stream()
                .anyMatch(
                    node -> !node.id().equals(old) && node.node().metadata().controllerHere()));
    assertThat(answer.isThere()).isFalse();
    cluster.mendAll();

    assertThat(answered(answer)).isEqualTo("made");
  }
}
