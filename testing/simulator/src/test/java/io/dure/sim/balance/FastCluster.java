package io.dure.sim.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.balance.ImbalanceTolerance;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.config.Setting;
import io.dure.config.StorageKeys;
import io.dure.controller.api.BalanceSettings;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerSettings;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.PartitionImage;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.Node;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.EventCounts;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.Simulation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Nodes whose balancer runs {@value #SPEED} times as fast, with a thousandth of its byte
 * thresholds.
 */
final class FastCluster {
  static final int SPEED = 20;

  /** The default journal grows in steps that are larger than the reserve of these disks. */
  private static final JournalSettings JOURNAL = new JournalSettings(16 << 10, 4, 400);

  final SimCluster nodes;
  final SimClient client;
  private final Map<NodeId, String> racks = new HashMap<>();

  FastCluster(long seed) {
    this(seed, 1);
  }

  FastCluster(long seed, int loops) {
    BalanceSettings balance =
        Modified.of(BalanceSettings.of(3_000, 4, 100))
            .with(
                BalanceSettings::imbalanceTolerance,
                new ImbalanceTolerance(
                    new ImbalanceTolerance.Limit(true, 256 << 10, 0.2),
                    new ImbalanceTolerance.Limit(true, 1 << 10, 0.2)))
            .with(
                BalanceSettings::loadCheckIntervalMs,
                BalanceSettings.DEFAULTS.loadCheckIntervalMs() / SPEED)
            .with(BalanceSettings::cooldownMs, BalanceSettings.DEFAULTS.cooldownMs() / SPEED)
            .get();
    ControllerSettings controller = ControllerSettings.DEFAULTS.withBalance(balance);
    nodes =
        new SimCluster(seed, 3, loops)
            .withTimeouts(
                new SimNode.Timeouts(QuorumSettings.DEFAULT, ReplicaSettings.DEFAULT, controller))
            .withSettings(_ ->
                Map.of(
                    StorageKeys.DISK_RESERVE_BYTES.key(),
                    "-1",
                    StorageKeys.SCRUB_INTERVAL_MS.key(),
                    "0"))
            .withTuning(it ->
                Modified.of(it)
                    .with(NodeSettings::journal, JOURNAL)
                    .with(NodeSettings::loadRoundMs, NodeSettings.LOAD_ROUND_MS / SPEED)
                    .with(NodeSettings::rack, Optional.ofNullable(racks.get(it.self())))
                    .get());
    client = new SimClient(nodes);
  }

  void add(NodeId node, long diskBytes, Optional<String> rack) {
    rack.ifPresent(it -> racks.put(node, it));
    nodes.disk(node).capacity(diskBytes);
    nodes.disk(node).setVolumeId(node.value());
    nodes.start(node);
  }

  long nowMs() {
    return nodes.scheduler().nowMs();
  }

  /** Returns the partitions in the newest metadata of any running node. */
  List<PartitionImage> partitions() {
    return nodes.alive().stream()
        .map(it -> it.node().image())
        .max(Comparator.comparingLong(ClusterImage::endOffset))
        .orElseThrow()
        .topics()
        .stream()
        .flatMap(it -> it.partitions().stream())
        .toList();
  }

  Optional<NodeId> leaderOf(PartitionImage partition) {
    return partition.leader().filter(it -> !nodes.sim(it).isDead());
  }

  /** Returns the leader's response, or empty without a leader. */
  Optional<SimClient.Pending<AppendOutcome>> write(PartitionImage partition, int bytes) {
    return leaderOf(partition)
        .map(leader ->
            client.send(
                leader,
                partition.id(),
                new BatchBuilder()
                    .add(
                        Optional.empty(),
                        Optional.of(new byte[bytes]),
                        nodes.sim(leader).clock().wallMs())
                    .build(),
                1_000));
  }

  /** Repeats a command until a controller decides it. */
  CommandResult execute(Command command) {
    while (true) {
      var response = new SimClient.Pending<Optional<CommandResult>>();
      client.controller().command(command, Runnable::run, response);
      nodes.runUntil("a decision", 10_000, response::isDone);
      if (response.get().isPresent()) {
        return response.get().get();
      }
      nodes.runForMs(100);
    }
  }

  void set(Setting<?> setting, Object value) {
    var change = new Command.ConfigChange(setting.key(), Command.Change.SET, value.toString());
    CommandResult result =
        execute(
            new Command.AlterConfigs(
                List.of(
                    new Command.Alteration(
                        new Command.ConfigTarget.Of(ConfigResource.ALL_BROKERS),
                        false,
                        List.of(change))),
                false));
    assertThat(result)
        .isEqualTo(new CommandResult.ConfigsAltered(List.of(CommandResult.Result.DONE)));
  }

  CommandResult.Balance balance() {
    return (CommandResult.Balance) execute(new Command.DescribeBalance());
  }

  void restartController() {
    Node controller = client.controller();
    NodeId id =
        nodes.alive().stream()
            .filter(it -> it.node().equals(controller))
            .findFirst()
            .orElseThrow()
            .id();
    nodes.stop(id);
    nodes.start(id);
    client.awaitServing();
  }

  Simulation.Stats stats(EventCounts<?> counts) {
    return new Simulation.Stats(nodes.scheduler().steps(), 0, 0, 0, nowMs(), counts.byName());
  }
}
