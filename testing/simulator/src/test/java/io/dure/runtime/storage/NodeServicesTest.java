package io.dure.runtime.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.LogRecord;
import io.dure.rpc.PeerRequest;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.KeyValue;
import io.dure.runtime.partition.api.Partitions.LeadershipListener;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.sim.SimClient;
import io.dure.sim.SimClient.Pending;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/**
 * Tests the services that a node provides to request handlers, other than plain appends and reads.
 */
class NodeServicesTest {
  private static final NodeId N1 = new NodeId(1);

  private final SimCluster cluster = new SimCluster(1, 3, 1);
  private final SimClient client = new SimClient(cluster);

  @Test
  void retriedBatchReturnsOriginalOffsetAfterFailover() {
    start();
    PartitionId partition = new PartitionId(client.createTopic("t", 1, 3), 0);
    NodeId leader = client.leader(partition).orElseThrow();
    client.produceUntilCommitted(partition, "before");
    Pending<AppendOutcome> first = client.send(leader, partition, idempotent("x", 77, 0), 5_000);
    cluster.runUntil("the first write completes", 2_000, first::isDone);

    cluster.kill(leader);
    client.awaitLeader(partition);
    NodeId next = client.leader(partition).orElseThrow();
    Pending<AppendOutcome> second = client.send(next, partition, idempotent("x", 77, 0), 5_000);
    cluster.runUntil("the retry completes", 2_000, second::isDone);

    assertThat(first.get()).isInstanceOf(AppendOutcome.Committed.class);
    assertThat(second.get())
        .isInstanceOfSatisfying(
            AppendOutcome.Committed.class, c -> assertThat(c.baseOffset()).isEqualTo(1));
    assertThat(client.values(next, partition)).containsExactly("before", "x");
  }

  /** Returns a batch with a producer ID, epoch 0, a base sequence and a valid checksum. */
  private static ByteBuffer idempotent(String value, long producerId, int sequence) {
    ByteBuffer batch = SimClient.batch(value);
    batch.putLong(43, producerId);
    batch.putShort(51, (short) 0);
    batch.putInt(53, sequence);
    var crc = new CRC32C();
    crc.update(batch.slice(21, batch.limit() - 21));
    batch.putInt(17, (int) crc.getValue());
    return batch;
  }

  @Test
  void listenerIsNotifiedOfLeadershipAndReplaysCommittedRecords() {
    Map<NodeId, Recorder> recorders = new HashMap<>();
    start();
    for (SimNode node : cluster.alive()) {
      Recorder recorder = new Recorder();
      recorders.put(node.id(), recorder);
      node.node().partitions().listen("state", recorder);
    }
    PartitionId partition = new PartitionId(client.createTopic("state", 1, 3), 0);
    NodeId leader = client.leader(partition).orElseThrow();
    cluster.runUntil("the partition is opened", 1_000, () -> recorders.get(leader).led.isPresent());
    Pending<AppendOutcome> response = new Pending<>();
    cluster
        .sim(leader)
        .loop()
        .execute(() ->
            recorders
                .get(leader)
                .led
                .orElseThrow()
                .append(
                    List.of(
                        new KeyValue(bytes("k"), Optional.of(bytes("v"))),
                        new KeyValue(bytes("k"), Optional.empty())),
                    response));
    cluster.runUntil("the append completes", 2_000, response::isDone);
    assertThat(response.get()).isInstanceOf(AppendOutcome.Committed.class);

    cluster.kill(leader);
    client.awaitLeader(partition);
    NodeId next = client.leader(partition).orElseThrow();
    cluster.runUntil("the partition is opened", 1_000, () -> recorders.get(next).led.isPresent());

    assertThat(recorders.get(next).replayed).containsExactly("k=v", "k deleted");
    assertThat(recorders.get(next).ticks).isNotNegative();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  /** A listener that records its notifications. */
  private static final class Recorder implements LeadershipListener {
    private final List<String> replayed = new ArrayList<>();
    private Optional<LedPartition> led = Optional.empty();
    private int ticks;

    @Override
    public void opened(PartitionId partition, int epoch, LedPartition log) {
      led = Optional.of(log);
      long offset = log.startOffset();
      for (Optional<ByteBuffer> bytes = log.readCommitted(offset, 1 << 20);
          bytes.isPresent();
          bytes = log.readCommitted(offset, 1 << 20)) {
        for (LogRecord record : LogRecord.in(bytes.get())) {
          String key = StandardCharsets.UTF_8.decode(record.key().orElseThrow()).toString();
          replayed.add(
              record.value().isPresent()
                  ? key + "=" + StandardCharsets.UTF_8.decode(record.value().get())
                  : key + " deleted");
          offset = record.offset() + 1;
        }
      }
    }

    @Override
    public void resigned(PartitionId partition, int epoch) {
      led = Optional.empty();
    }

    @Override
    public void tick(PartitionId partition, long nowMs) {
      ticks++;
    }
  }

  @Test
  void deletedTopicIsRemovedEvenFromOfflineNode() {
    start();
    TopicId topic = client.createTopic("t", 2, 3, Map.of("restore.window.ms", Optional.of("0")));
    client.produceUntilCommitted(new PartitionId(topic, 0), "a");
    client.produceUntilCommitted(new PartitionId(topic, 1), "b");
    cluster.runForMs(100);
    NodeId offline =
        cluster.voters().stream()
            .filter(node -> cluster.node(node) != client.controller())
            .findFirst()
            .orElseThrow();
    cluster.kill(offline);
    Pending<Optional<CommandResult>> response = new Pending<>();
    client
        .controller()
        .command(
            new Command.DeleteTopics(List.of(new Command.TopicRef.ById(topic))),
            Runnable::run,
            response);
    cluster.runUntil("the topic is deleted", 2_000, response::isDone);
    cluster.start(offline);
    client.awaitServing();
    cluster.runForMs(200);

    for (NodeId node : cluster.voters()) {
      List<String> left =
          cluster.disk(node).list("").stream().filter(name -> name.startsWith("t-")).toList();
      // The node that was offline cannot distinguish a deleted topic from one that is missing from
      // its metadata.
      assertThat(left)
          .as("%s", node)
          .hasSize(node.equals(offline) ? 2 : 0)
          .allMatch(name -> name.endsWith(".stray"));
    }
    cluster.disk(offline).outOfFiles(true);
    cluster.runForMs(61_000);
    cluster.disk(offline).outOfFiles(false);
    assertThat(StrayDirectories.list(cluster.disk(offline)))
        .as("a lack of file descriptors deletes nothing")
        .hasSize(2);
    long nowMs = 1_700_000_000_000L + cluster.scheduler().nowMs();
    StrayDirectories.expire(
        cluster.disk(offline), nowMs + StrayDirectories.RETENTION_MS - 120_000, false);
    assertThat(StrayDirectories.list(cluster.disk(offline))).hasSize(2);
    StrayDirectories.expire(cluster.disk(offline), nowMs + StrayDirectories.RETENTION_MS, false);
    assertThat(StrayDirectories.list(cluster.disk(offline))).isEmpty();
  }

  @Test
  void controllerRequestSucceedsAcrossControllerFailover() {
    start();
    for (SimNode node : cluster.alive()) {
      respondToControllerRequestsWithId(node);
    }
    Node controller = client.controller();
    NodeId requester =
        cluster.voters().stream()
            .filter(node -> cluster.node(node) != controller)
            .findFirst()
            .orElseThrow();

    assertThat(requestController(requester)).contains("n" + idOf(controller).value());
    cluster.kill(idOf(controller));
    assertThat(requestController(requester)).contains("n" + idOf(client.controller()).value());
  }

  private NodeId idOf(Node node) {
    return cluster.alive().stream()
        .filter(each -> each.node() == node)
        .map(SimNode::id)
        .findFirst()
        .orElseThrow();
  }

  private static void respondToControllerRequestsWithId(SimNode node) {
    node.onControllerRequest((_, response) ->
        response.accept(Optional.of(ByteBuffer.wrap(bytes(node.id().toString())))));
  }

  private Optional<String> requestController(NodeId requester) {
    Pending<Optional<ByteBuffer>> response = new Pending<>();
    cluster
        .sim(requester)
        .cluster()
        .requestController(
            new PeerRequest.Kafka(ByteBuffer.wrap(bytes("?"))),
            cluster.scheduler().nowMs() + 5_000,
            Runnable::run,
            response);
    cluster.runUntil("the response arrives", 6_000, response::isDone);
    return response.get().map(bytes -> StandardCharsets.UTF_8.decode(bytes.duplicate()).toString());
  }

  @Test
  void everyNodeCanSendRequestsToEveryNode() {
    start();
    cluster.alive().forEach(NodeServicesTest::respondToBrokerRequestsWithId);
    for (NodeId requester : cluster.voters()) {
      for (NodeId target : cluster.voters()) {
        assertThat(requestBroker(requester, target, 2_000).get()).contains("" + target);
      }
    }
  }

  @Test
  void requestToStoppedNodeReturnsEmpty() {
    start();
    cluster.alive().forEach(NodeServicesTest::respondToBrokerRequestsWithId);
    NodeId target = new NodeId(2);
    cluster.kill(target);

    assertThat(requestBroker(N1, target, 2_000).get()).isEmpty();
  }

  @Test
  void requestWithoutResponseTimesOut() {
    start();
    NodeId target = new NodeId(2);
    cluster.sim(target).onKafkaRequest((_, _) -> {});
    long began = cluster.scheduler().nowMs();

    assertThat(requestBroker(N1, target, 300).get()).isEmpty();
    assertThat(cluster.scheduler().nowMs() - began).isBetween(300L, 400L);
  }

  private static void respondToBrokerRequestsWithId(SimNode node) {
    node.onKafkaRequest((_, response) ->
        response.accept(Optional.of(ByteBuffer.wrap(bytes(node.id().toString())))));
  }

  private Pending<Optional<String>> requestBroker(NodeId requester, NodeId target, long withinMs) {
    Pending<Optional<String>> response = new Pending<>();
    cluster
        .sim(requester)
        .cluster()
        .requestBroker(
            target,
            ByteBuffer.wrap(bytes("?")),
            cluster.scheduler().nowMs() + withinMs,
            Runnable::run,
            bytes ->
                response.accept(
                    bytes.map(b -> StandardCharsets.UTF_8.decode(b.duplicate()).toString())));
    cluster.runUntil("the response arrives", withinMs + 1_000, response::isDone);
    return response;
  }

  @Test
  void nodeOfflineForLongReceivesSnapshot() {
    cluster.withTuning(
        settings -> Modified.of(settings).with(StorageKeys.SNAPSHOT_RECORDS, 20).get());
    start();
    NodeId offline =
        cluster.voters().stream()
            .filter(node -> cluster.node(node) != client.controller())
            .findFirst()
            .orElseThrow();
    cluster.kill(offline);
    cluster.disk(offline).list("").forEach(cluster.disk(offline)::delete);
    for (int i = 0; i < 40; i++) {
      client.createTopic("t" + i, 1, 3);
    }
    cluster.runForMs(500);

    cluster.start(offline);
    client.awaitServing();

    assertThat(cluster.node(offline).image().topics()).hasSize(40);
    assertThat(cluster.disk(offline).list("__cluster_metadata-0"))
        .anyMatch(name -> name.endsWith(".checkpoint"));
  }

  @Test
  void singleNodeServesAfterCleanRestart() {
    SimCluster alone = new SimCluster(5, 1, 2).startAll();
    SimClient aloneClient = new SimClient(alone);
    aloneClient.awaitServing();
    PartitionId partition = new PartitionId(aloneClient.createTopic("t", 1, 1), 0);
    aloneClient.produceUntilCommitted(partition, "a");
    var closed = new Pending<String>();

    alone.node(N1).close(() -> closed.accept("closed"));
    alone.runUntil("the node is closed", 2_000, closed::isDone);
    alone.sim(N1).die();
    alone.start(N1);
    aloneClient.awaitLeader(partition);

    assertThat(aloneClient.values(N1, partition)).containsExactly("a");
  }

  private void start() {
    cluster.startAll();
    client.awaitServing();
  }
}
