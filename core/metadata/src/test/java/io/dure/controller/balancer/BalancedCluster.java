package io.dure.controller.balancer;

import static io.dure.controller.TestCluster.node;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.controller.TestCluster;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerEffect;
import io.dure.controller.api.ControllerEvent;
import io.dure.controller.api.ControllerSettings;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.model.LoadReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/** A controller whose brokers replicate and respond immediately. */
abstract class BalancedCluster {
  static final ControllerSettings SETTINGS =
      ControllerSettings.DEFAULTS.withBalance(BalanceSettings.of(5_000, 2, 500));

  static final long GB = 1L << 30;

  TestCluster cluster = TestCluster.of(3, SETTINGS);
  final List<Integer> live = new ArrayList<>(List.of(1, 2, 3));
  int maxConcurrentMoves;
  boolean completesCopies = true;
  boolean opensEpochs = true;

  /** The size and traffic of each partition, as reported by its leader. */
  ToLongFunction<PartitionImage> bytes = _ -> 0;

  ToLongFunction<PartitionImage> rates = _ -> 0;

  void join(int node) {
    cluster.register(node);
    live.add(node);
  }

  void kill(int node) {
    live.removeIf(it -> it == node);
    cluster.disconnect(node);
  }

  void create(String name, int partitions) {
    assertThat(cluster.create(name, partitions, -1).result().isDone()).isTrue();
    advanceTime(200);
  }

  /**
   * Advances the time. Every live broker responds to fence requests, catches up immediately, and
   * reports its epochs as open.
   */
  void advanceTime(long ms) {
    for (long until = cluster.nowMs + ms; cluster.nowMs < until; ) {
      cluster.advanceTime(50, live.stream().mapToInt(Integer::intValue).toArray());
      long copying =
          partitions().stream()
              .flatMap(partition ->
                  partition.learners().stream().filter(node -> !partition.inSync().contains(node)))
              .count();
      maxConcurrentMoves = (int) Math.max(maxConcurrentMoves, copying);
      simulateBrokers();
    }
  }

  List<PartitionImage> partitions() {
    return cluster.image.topics().stream()
        .map(TopicImage::partitions)
        .flatMap(List::stream)
        .toList();
  }

  void simulateBrokers() {
    List<ControllerEffect.SendFence> asked = List.copyOf(cluster.fences);
    cluster.fences.clear();
    for (ControllerEffect.SendFence fence : asked) {
      if (live.contains(fence.to().value())) {
        for (ControllerEffect.PartitionFence of : fence.fences()) {
          cluster.respondToFence(fence.to().value(), of.partition(), of.epoch(), 0, 10);
        }
      }
    }
    for (PartitionImage partition : partitions()) {
      if (partition.leader().filter(leader -> live.contains(leader.value())).isPresent()) {
        NodeId leader = partition.leader().get();
        List<NodeId> inSync =
            partition.members().stream()
                .filter(each ->
                    live.contains(each.value()) && (completesCopies || !partition.isLearner(each)))
                .toList();
        cluster.step(
            new ControllerEvent.InSyncReported(
                leader, partition.id(), partition.epoch(), Set.copyOf(inSync)));
        if (opensEpochs) {
          cluster.step(
              new ControllerEvent.OpenedReported(leader, partition.id(), partition.epoch()));
        }
      }
    }
  }

  void set(ConfigResource resource, String key, String value) {
    change(resource, key, Command.Change.SET, value);
  }

  void change(ConfigResource resource, String key, Command.Change how, String value) {
    CommandResult.ConfigsAltered response =
        (CommandResult.ConfigsAltered)
            cluster.execute(
                new Command.AlterConfigs(
                    List.of(
                        new Command.Alteration(
                            new Command.ConfigTarget.Of(resource),
                            false,
                            List.of(new Command.ConfigChange(key, how, value)))),
                    false));
    assertThat(response.resources()).containsExactly(CommandResult.Result.DONE);
  }

  void list(String key, int broker) {
    change(ConfigResource.ALL_BROKERS, key, Command.Change.APPEND, Integer.toString(broker));
  }

  void unlist(String key, int broker) {
    change(ConfigResource.ALL_BROKERS, key, Command.Change.SUBTRACT, Integer.toString(broker));
  }

  int[] replicaCounts(int brokers) {
    return IntStream.rangeClosed(1, brokers)
        .map(b -> (int) partitions().stream().filter(p -> p.replicas().contains(node(b))).count())
        .toArray();
  }

  int[] leaderCounts(int brokers) {
    return IntStream.rangeClosed(1, brokers)
        .map(b ->
            (int)
                partitions().stream().filter(p -> p.leader().equals(Optional.of(node(b)))).count())
        .toArray();
  }

  boolean noMovesInProgress() {
    return partitions().stream().noneMatch(PartitionImage::isChanging);
  }

  void reportLoad(PartitionImage partition, NodeId by) {
    cluster.step(
        new ControllerEvent.LoadsReported(
            by,
            List.of(
                new LoadReport(
                    partition.id(),
                    bytes.applyAsLong(partition),
                    rates.applyAsLong(partition),
                    0,
                    1,
                    true,
                    0))));
  }

  CommandResult.Balance describeBalance() {
    return (CommandResult.Balance) cluster.execute(new Command.DescribeBalance());
  }
}
