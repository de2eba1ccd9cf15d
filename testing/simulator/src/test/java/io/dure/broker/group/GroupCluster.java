package io.dure.broker.group;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.BrokerParts;
import io.dure.broker.NodeCluster;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.partition.api.Partitions.LeadershipListener;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Three simulated nodes with their group coordinators. The nodes can crash, freeze, lose power and
 * lose their connections.
 */
final class GroupCluster {
  static final int OFFSETS_PARTITIONS = 2;

  private final SimCluster cluster;
  private final SimClient client;
  private final TopicId offsets;
  private final Map<NodeId, GroupShards> shards = new HashMap<>();
  private final Map<NodeId, Map<Integer, LedPartition>> led = new HashMap<>();

  /**
   * Creates the cluster, and a topic "t" with two partitions for which offsets can be committed.
   */
  GroupCluster(long seed) {
    cluster = new SimCluster(seed, 3, 1);
    cluster.voters().forEach(this::start);
    client = new SimClient(cluster);
    client.awaitServing();
    offsets = client.createTopic(InternalTopics.OFFSETS, OFFSETS_PARTITIONS, 3);
    client.createTopic("t", 2, 3);
  }

  private void start(NodeId id) {
    SimNode sim = cluster.start(id);
    Clock clock = clock();
    var hosted =
        new GroupShards(
            new NodeCluster(id, sim.node(), clock, BrokerParts.SINGLE_LISTENER),
            GroupSettings.DEFAULTS,
            sim.node().memory(),
            clock);
    shards.put(id, hosted);
    led.put(id, new HashMap<>());
    sim.node()
        .partitions()
        .listen(InternalTopics.OFFSETS, new RecordingListener(hosted, led.get(id)));
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public long nowMs() {
        return cluster.scheduler().nowMs();
      }

      @Override
      public long wallMs() {
        return 1_700_000_000_000L + cluster.scheduler().nowMs();
      }
    };
  }

  /** Forwards all calls, and keeps the logs so that the test can read them at the end. */
  private record RecordingListener(GroupShards to, Map<Integer, LedPartition> led)
      implements LeadershipListener {
    @Override
    public void opened(PartitionId partition, int epoch, LedPartition log) {
      led.put(partition.index(), log);
      to.opened(partition, epoch, log);
    }

    @Override
    public void resigned(PartitionId partition, int epoch) {
      led.remove(partition.index());
      to.resigned(partition, epoch);
    }

    @Override
    public void tick(PartitionId partition, long nowMs) {
      to.tick(partition, nowMs);
    }

    @Override
    public void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {
      to.markerCommitted(partition, marker, offset);
    }
  }

  SimScheduler scheduler() {
    return cluster.scheduler();
  }

  SimRng rng() {
    return cluster.rng();
  }

  long nowMs() {
    return cluster.scheduler().nowMs();
  }

  void runForMs(long ms) {
    cluster.runForMs(ms);
  }

  PartitionId offsets(int index) {
    return new PartitionId(offsets, index);
  }

  // ---- faults

  void injectRandomFault() {
    SimRng rng = cluster.rng();
    NodeId node = rng.pick(cluster.voters());
    NodeId other = rng.pick(cluster.voters());
    SimNode sim = cluster.sim(node);
    switch (rng.below(40)) {
      case 0 -> {
        if (!sim.isDead()) {
          cluster.kill(node);
        }
      }
      case 1 -> {
        if (!sim.isDead()) {
          cluster.powerOff(node);
        }
      }
      case 2, 3, 4, 5 -> {
        if (sim.isDead()) {
          start(node);
        }
      }
      case 6 -> sim.freeze();
      case 7, 8 -> sim.thaw();
      case 9 -> {
        if (!node.equals(other)) {
          cluster.disconnect(node, other);
        }
      }
      case 10, 11 -> cluster.reconnectAll();
      default -> {}
    }
  }

  /** Removes all faults and waits until the offsets partitions have leaders. */
  void heal() {
    cluster.voters().stream().map(cluster::sim).forEach(SimNode::thaw);
    for (NodeId id : cluster.voters()) {
      if (cluster.sim(id).isDead()) {
        start(id);
      }
    }
    cluster.reconnectAll();
    cluster.runForMs(3_000);
    client.awaitServing();
    for (int index = 0; index < OFFSETS_PARTITIONS; index++) {
      client.awaitLeader(offsets(index));
    }
  }

  /**
   * Kills the leaders of all offsets partitions so that the coordinators move, and then restarts
   * them.
   */
  void failOver() {
    for (int index = 0; index < OFFSETS_PARTITIONS; index++) {
      client
          .leader(offsets(index))
          .filter(id -> !cluster.sim(id).isDead())
          .ifPresent(cluster::kill);
    }
    cluster.runForMs(500);
    heal();
  }

  // ---- coordinators

  /** Returns the nodes that consider themselves the coordinator of the group. */
  List<SimNode> coordinators(String group) {
    return cluster.alive().stream()
        .filter(sim -> {
          GroupShards hosted = shards.get(sim.id());
          return hosted
              .coordinatorOf(group)
              .filter(p -> hosted.localPartitions().contains(p.index()))
              .isPresent();
        })
        .toList();
  }

  /** Returns the nodes that consider themselves the leader of the given offsets partition. */
  List<SimNode> leaders(int index) {
    return cluster.alive().stream()
        .filter(sim -> shards.get(sim.id()).localPartitions().contains(index))
        .toList();
  }

  /** Returns the running nodes other than {@code node}. */
  List<SimNode> others(SimNode node) {
    return cluster.alive().stream().filter(sim -> !sim.id().equals(node.id())).toList();
  }

  GroupShards at(SimNode sim) {
    return shards.get(sim.id());
  }

  int indexOf(String group) {
    return cluster.alive().stream()
        .flatMap(sim -> at(sim).coordinatorOf(group).stream())
        .findFirst()
        .orElseThrow()
        .index();
  }

  /** Returns the leader's log of an offsets partition. Read it only while the cluster is idle. */
  LedPartition log(int index) {
    return Optional.ofNullable(led.get(client.awaitLeader(offsets(index))).get(index))
        .orElseThrow();
  }

  /**
   * Submits a command to the group's coordinator and retries until the coordinator returns a
   * result.
   */
  <A extends GroupResponse> A submit(String group, GroupCommand<A> command) {
    List<A> responses = new ArrayList<>();
    for (int attempt = 0; attempt < 100 && responses.isEmpty(); attempt++) {
      for (SimNode sim : coordinators(group)) {
        if (responses.isEmpty()) {
          List<CoordinatorReply<A>> outcome = new ArrayList<>();
          at(sim).submit(group, command, sim.loop(), outcome::add);
          for (int i = 0; i < 100 && outcome.isEmpty(); i++) {
            cluster.runForMs(20);
          }
          if (outcome.size() != 1) {
            throw new AssertionError("expected exactly one reply, but got " + outcome);
          }
          if (outcome.getFirst() instanceof CoordinatorReply.Answered<A>(A response)) {
            responses.add(response);
          }
        }
      }
      cluster.runForMs(50);
    }
    if (responses.isEmpty()) {
      throw new AssertionError("no coordinator returned a result after all retries");
    }
    return responses.getFirst();
  }
}
