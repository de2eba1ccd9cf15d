package io.dure.sim;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.runtime.Node;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** A client of a simulated cluster. Waits in virtual time for each response. */
public final class SimClient {
  private static final Executor DIRECT = Runnable::run;

  private final SimCluster cluster;

  public SimClient(SimCluster cluster) {
    this.cluster = cluster;
  }

  /** A response that may not have arrived yet. */
  public static final class Pending<T> implements Consumer<T> {
    private final List<T> responses = new ArrayList<>(1);

    @Override
    public void accept(T response) {
      if (!responses.isEmpty()) {
        throw new AssertionError(
            "received two responses: " + responses.getFirst() + " and " + response);
      }
      responses.add(response);
    }

    public boolean isDone() {
      return !responses.isEmpty();
    }

    public T get() {
      return responses.getFirst();
    }
  }

  /** Returns the node that is the controller. Waits until there is one. */
  public Node controller() {
    cluster.runUntil("a controller", 5_000, () -> findController().isPresent());
    return findController().orElseThrow();
  }

  private Optional<Node> findController() {
    return cluster.alive().stream()
        .map(SimNode::node)
        .filter(node -> node.metadata().controllerHere())
        .findFirst();
  }

  public void awaitResponse(Pending<?> response) {
    cluster.runUntil("a response", 2_000, response::isDone);
  }

  /** Executes a command on the controller and returns its result. */
  public CommandResult execute(Command command) {
    Pending<Optional<CommandResult>> response = new Pending<>();
    controller().command(command, Runnable::run, response);
    awaitResponse(response);
    return response.get().orElseThrow();
  }

  /** Waits until the controller has committed the deletion of the topic, and returns it. */
  public Command.Deletion awaitDeletion(TopicId topic) {
    Node controller = controller();
    cluster.runUntil(
        "the topic is deleted", 5_000, () -> controller.image().deletedTopic(topic).isPresent());
    return new Command.Deletion(
        topic, controller.image().deletedTopic(topic).orElseThrow().deletedMs().orElseThrow());
  }

  public void purge(TopicId topic) {
    execute(new Command.PurgeTopics(List.of(awaitDeletion(topic)), Optional.empty()));
  }

  public void awaitServing() {
    cluster.runUntil(
        "all live brokers are serving",
        5_000,
        () -> cluster.alive().stream().allMatch(node -> node.node().isServing()));
  }

  /**
   * Creates a topic and waits until all its partitions have leaders. The topic is internal if
   * Kafka's topic of that name is.
   */
  public TopicId createTopic(String name, int partitions, int replicas) {
    return createTopic(name, partitions, replicas, Map.of());
  }

  public TopicId createTopic(
      String name, int partitions, int replicas, Map<String, Optional<String>> settings) {
    TopicId id = new TopicId(new UUID(cluster.rng().nextLong(), cluster.rng().nextLong()));
    Pending<Optional<CommandResult>> response = new Pending<>();
    var topic = new Command.NewTopic(id, name, partitions, replicas, List.of(), settings);
    controller().command(new Command.CreateTopics(List.of(topic), false), DIRECT, response);
    cluster.runUntil("topic creation", 2_000, response::isDone);
    for (int i = 0; i < partitions; i++) {
      PartitionId partition = new PartitionId(id, i);
      cluster.runUntil("leader of " + partition, 2_000, () -> leader(partition).isPresent());
    }
    return id;
  }

  public NodeId awaitLeader(PartitionId partition) {
    for (int i = 0; i < 200; i++) {
      Optional<NodeId> leader = leader(partition);
      if (leader.isPresent()) {
        return leader.get(); // do not query again: another leader may be taking over
      }
      cluster.runForMs(10);
    }
    throw new AssertionError("no leader" + state(partition));
  }

  /** Returns the node that leads a partition and serves clients. */
  public Optional<NodeId> leader(PartitionId partition) {
    for (SimNode node : cluster.alive()) {
      var leader = node.node().image().partition(partition).flatMap(p -> p.leader());
      if (leader.equals(Optional.of(node.id())) && isOpen(node.node(), partition)) {
        return leader;
      }
    }
    return Optional.empty();
  }

  private boolean isOpen(Node node, PartitionId partition) {
    Pending<LocateOutcome> response = new Pending<>();
    node.partitions()
        .locate(partition, new Locate.Latest(Isolation.READ_UNCOMMITTED), -1, DIRECT, response);
    cluster.runUntil("offset lookup response", 3_000, response::isDone);
    return response.get() instanceof LocateOutcome.Found;
  }

  public Pending<AppendOutcome> send(NodeId to, PartitionId partition, String value) {
    return send(to, partition, batch(value), 5_000);
  }

  public Pending<AppendOutcome> send(
      NodeId to, PartitionId partition, ByteBuffer batch, long timeoutMs) {
    Pending<AppendOutcome> response = new Pending<>();
    cluster
        .node(to)
        .partitions()
        .append(partition, batch, -1, cluster.scheduler().nowMs() + timeoutMs, DIRECT, response);
    return response;
  }

  public AppendOutcome produce(NodeId to, PartitionId partition, String value) {
    Pending<AppendOutcome> response = send(to, partition, value);
    cluster.runUntil("append response", 10_000, response::isDone);
    return response.get();
  }

  /** Sends a record to the leader until it is committed. Returns its offset. */
  public long produceUntilCommitted(PartitionId partition, String value) {
    long untilMs = cluster.scheduler().nowMs() + 10_000;
    while (cluster.scheduler().nowMs() < untilMs) {
      Optional<NodeId> leader = leader(partition);
      if (leader.isPresent()
          && produce(leader.get(), partition, value) instanceof AppendOutcome.Committed c) {
        return c.baseOffset();
      }
      cluster.runForMs(10);
    }
    throw new AssertionError("never committed: " + value + state(partition));
  }

  /** Describes the state of a partition on all nodes, for failure messages. */
  public String state(PartitionId partition) {
    var text = new StringBuilder();
    for (SimNode node : cluster.alive()) {
      text.append('\n')
          .append(node.id())
          .append(' ')
          .append(NodeProbe.describe(node.node(), partition));
      text.append('\n').append("   ").append(node.node().image().partition(partition));
      text.append('\n').append("   ").append(node.node().image().brokers());
      text.append('\n').append("   ").append(node.node().metadata());
    }
    return text.toString();
  }

  public static ByteBuffer batch(String value) {
    return new BatchBuilder()
        .add(
            Optional.empty(),
            Optional.of(value.getBytes(StandardCharsets.UTF_8)),
            1_700_000_000_000L)
        .build();
  }

  public ReadOutcome read(NodeId from, PartitionId partition, long offset) {
    return read(
        from, partition, new ReadRequest(offset, 1 << 20, -1, -1, Isolation.READ_UNCOMMITTED));
  }

  public ReadOutcome read(NodeId from, PartitionId partition, ReadRequest request) {
    Pending<ReadOutcome> response = new Pending<>();
    cluster.node(from).partitions().read(partition, request, DIRECT, response);
    cluster.runUntil("read response", 3_000, response::isDone);
    return response.get();
  }

  /** Returns all committed values that a node returns to a consumer, from the start. */
  public List<String> values(NodeId from, PartitionId partition) {
    var values = new ArrayList<String>();
    long offset = 0;
    while (true) {
      if (!(read(from, partition, offset) instanceof ReadOutcome.Found found)) {
        throw new AssertionError("rejected: " + read(from, partition, offset));
      }
      if (found.slice().sizeBytes() == 0) {
        return values;
      }
      ByteBuffer bytes = ByteBuffer.allocate(found.slice().sizeBytes());
      found.slice().file().read(found.slice().position(), bytes);
      for (LogRecord record : LogRecord.in(bytes.flip())) {
        values.add(StandardCharsets.UTF_8.decode(record.value().orElseThrow()).toString());
      }
      offset = found.slice().end();
    }
  }
}
