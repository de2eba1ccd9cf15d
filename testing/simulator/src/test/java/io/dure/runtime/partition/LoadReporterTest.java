package io.dure.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.BatchBuilder;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which partition loads are reported to the controller, and how quickly. */
class LoadReporterTest {
  private static final int PARTITIONS = 9;

  /** The time for two rounds of sampling and one controller check. */
  private static final long SOON_MS = 60_000;

  private static final long MB = 1L << 20;

  private final SimCluster cluster = new SimCluster(7, 3, 2).startAll();
  private final SimClient client = new SimClient(cluster);

  private Map<NodeId, CommandResult.BrokerLoad> loads() {
    Pending<Optional<CommandResult>> response = new Pending<>();
    client.controller().command(new Command.DescribeBalance(), Runnable::run, response);
    client.awaitResponse(response);
    return ((CommandResult.Balance) response.get().orElseThrow()).loads();
  }

  private static ByteBuffer megabytes(int count) {
    return new BatchBuilder()
        .add(Optional.empty(), Optional.of(new byte[(int) (count * MB)]), 1_700_000_000_000L)
        .build();
  }

  private PartitionId topic() {
    client.awaitServing();
    TopicId topic = client.createTopic("t", PARTITIONS, 3);
    // Traffic before the first sample is not counted.
    cluster.runForMs(15_000);
    return new PartitionId(topic, 0);
  }

  private NodeId write(PartitionId partition, int megabytes) {
    NodeId leader = client.leader(partition).orElseThrow();
    var response = client.send(leader, partition, megabytes(megabytes), 10_000);
    client.awaitResponse(response);
    assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);
    return leader;
  }

  private void awaitReported(NodeId leader, long atLeast) {
    cluster.runUntil(
        "the controller has the load",
        SOON_MS,
        () -> {
          cluster.runForMs(1_000);
          var loads = loads();
          return loads.size() == 3
              && loads.values().stream().allMatch(each -> each.bytes() >= atLeast)
              && loads.get(leader).bytesPerSecond() > 0;
        });
  }

  @Test
  void loadIsReportedToControllerPromptly() {
    PartitionId partition = topic();
    NodeId leader = write(partition, 10);

    awaitReported(leader, 10 * MB);
    write(partition, 8);
    awaitReported(leader, 18 * MB);

    // No other broker received writes from clients.
    assertThat(loads())
        .allSatisfy((node, load) -> {
          if (!node.equals(leader)) {
            assertThat(load.bytesPerSecond()).isZero();
          }
          assertThat(load.bytes()).isLessThan(19 * MB);
        });
  }

  @Test
  @Tag("slow")
  void newControllerReceivesFullLoadReports() {
    PartitionId partition = topic();
    NodeId leader = write(partition, 10);
    awaitReported(leader, 10 * MB);
    NodeId old =
        cluster.alive().stream()
            .filter(node -> node.node().metadata().controllerHere())
            .findFirst()
            .orElseThrow()
            .id();

    cluster.kill(old);
    cluster.runUntil(
        "another controller is elected",
        5_000,
        () -> cluster.alive().stream().anyMatch(n -> n.node().metadata().controllerHere()));
    assertThat(loads()).isEmpty();
    cluster.start(old);

    client.awaitServing();
    cluster.runUntil(
        "the controller has the load",
        SOON_MS,
        () -> {
          cluster.runForMs(1_000);
          return loads().size() == 3
              && loads().values().stream().allMatch(each -> each.bytes() >= 10 * MB);
        });
  }

  /** As a follower, the new leader has already observed the same traffic. */
  @Test
  @Tag("slow")
  void newLeaderReportsTrafficImmediately() {
    TopicId topic = topic().topic();
    PartitionId partition =
        IntStream.range(0, PARTITIONS)
            .mapToObj(i -> new PartitionId(topic, i))
            .filter(each ->
                !cluster.node(client.leader(each).orElseThrow()).metadata().controllerHere())
            .findFirst()
            .orElseThrow();
    NodeId leader = client.leader(partition).orElseThrow();
    for (int i = 0; i < 90; i++) {
      write(partition, 1);
      cluster.runForMs(1_000);
    }
    assertThat(loads().get(leader).bytesPerSecond()).isGreaterThan(MB / 2);

    cluster.kill(leader);
    cluster.runForMs(20_000);

    NodeId next = client.leader(partition).orElseThrow();
    assertThat(next).isNotEqualTo(leader);
    assertThat(loads().get(next).bytesPerSecond()).isGreaterThan(MB / 3);
  }

  /** The sender is not notified of a lost report, so reports are repeated. */
  @Test
  @Tag("slow")
  void lostReportIsResent() {
    PartitionId partition = topic();
    NodeId leader = write(partition, 10);
    NodeId controller =
        client.controller().image().brokers().stream()
            .map(broker -> broker.node())
            .filter(node -> cluster.node(node).metadata().controllerHere())
            .findFirst()
            .orElseThrow();
    for (int i = 0; i < 5; i++) {
      // The disconnect is too short for failure detection.
      for (NodeId node : cluster.voters()) {
        if (!node.equals(controller)) {
          cluster.disconnect(controller, node);
        }
      }
      cluster.runForMs(300);
      cluster.reconnectAll();
      cluster.runForMs(1_500);
    }

    awaitReported(leader, 10 * MB);
  }
}
