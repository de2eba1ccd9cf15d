package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.VotingSet;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Violation;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * An operator who runs {@code ./dure broker recover} until every partition has a leader again, once
 * or twice, against one broker or two concurrently. In the meantime brokers restart and the
 * controller dies. Only partitions that have lost too many replicas may lose data.
 */
final class PartitionRecovery {
  private static final long LEADER_TIMEOUT_MS = 20_000;

  /** The time within which requests that a broker forwarded before it died have arrived. */
  private static final long SETTLED_AFTER_MS = 500;

  private record ReplicaKey(NodeId node, PartitionId partition) {}

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final PermittedLosses losses;

  private final Set<ReplicaKey> lost = new HashSet<>();
  private final Set<NodeId> emptied = new HashSet<>();
  private final Set<NodeId> offline = new TreeSet<>();
  private Optional<NodeId> unstable = Optional.empty();

  /** The brokers that have not responded to a command yet. */
  private final List<SimNode> pending = new ArrayList<>();

  PartitionRecovery(NodeWorld world, SimScheduler scheduler, SimRng rng, PermittedLosses losses) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.losses = losses;
  }

  /** Records that the broker is running or about to start, but its disk has lost this replica. */
  void lost(NodeId node, PartitionId partition) {
    lost.add(new ReplicaKey(node, partition));
  }

  /** Records that the broker is running or about to start, but its disk has lost all replicas. */
  void emptied(NodeId node) {
    emptied.add(node);
  }

  /** Records that the broker is offline, permanently as far as the operator knows. */
  void offline(NodeId node) {
    offline.add(node);
  }

  int offlineCount() {
    return offline.size();
  }

  /** Makes the broker die and restart occasionally. */
  void unstable(NodeId node) {
    unstable = Optional.of(node);
  }

  /** Runs the recovery. Afterward all partitions have leaders and all brokers are running. */
  void run() {
    recoverAll();
    scheduler.runForMs(SETTLED_AFTER_MS);
    List.copyOf(offline).forEach(this::bringOnline);
    recoverAll();
    scheduler.runForMs(SETTLED_AFTER_MS);
    world.await(
        () -> "all records of the recovered leaders are committed: " + losses.notFullyCommitted(),
        LEADER_TIMEOUT_MS,
        () -> losses.notFullyCommitted().isEmpty());
  }

  /** Repeats the command until every partition that can have a leader has one. */
  private void recoverAll() {
    long untilMs = world.nowMs() + LEADER_TIMEOUT_MS;
    while (isResponsePending() || !leaderless().isEmpty()) {
      if (world.nowMs() > untilMs) {
        throw new Violation(
            "no progress: not recovered within %d ms: %s"
                .formatted(LEADER_TIMEOUT_MS, leaderless()));
      }
      int commands = rng.below(3) == 0 ? 2 : 1;
      for (int i = 0; i < commands; i++) {
        command(rng.pick(world.nodes()));
      }
      if (rng.below(4) == 0) {
        offline.stream().findFirst().ifPresent(this::bringOnline);
      }
      unstable
          .filter(world.cluster()::isUp)
          .filter(_ -> rng.below(3) == 0)
          .ifPresent(this::restart);
      scheduler.runForMs(rng.between(1, 700));
    }
  }

  /** Returns true if a response is outstanding. A dead broker does not respond. */
  private boolean isResponsePending() {
    return pending.stream().anyMatch(broker -> !broker.isDead());
  }

  /**
   * Returns the partitions that have a replica on a running broker but no leader with an open
   * epoch.
   */
  private List<PartitionImage> leaderless() {
    return world.cluster().newestImage().topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each ->
            each.votingSets().stream()
                .flatMap(set -> set.replicas().stream())
                .anyMatch(node -> !offline.contains(node)))
        .filter(each -> !world.cluster().hasLeader(each.id()))
        .toList();
  }

  private void bringOnline(NodeId node) {
    offline.remove(node);
    world.processes().bringUp(node);
  }

  private void restart(NodeId node) {
    world.processes().bringDown(node, rng.below(2) == 0);
    scheduler.afterMs(rng.between(1, 300), () -> world.processes().bringUp(node));
  }

  private void command(NodeId broker) {
    if (!world.cluster().isUp(broker)) {
      return;
    }
    RecoveryCommand command = world.processes().recoveryCommand(broker);
    ClusterImage image = world.cluster().sim(broker).node().image();
    for (PartitionImage partition : RecoveryCommand.withoutLeader(image)) {
      // The operator waits until a running broker is also live in the metadata.
      if (partition.members().stream()
          .anyMatch(node -> world.cluster().serves(node) && !image.isLive(node))) {
        continue;
      }
      TopicImage topic = image.topic(partition.id().topic()).orElseThrow();
      command.show(
          topic,
          partition,
          replicas -> {
            world.log(
                broker,
                "receives a request to recover %s, whose replicas are %s"
                    .formatted(world.topics().nameOf(partition.id()), replicas));
            runCommand(command, topic, partition.id(), replicas);
          });
    }
  }

  private void runCommand(
      RecoveryCommand command,
      TopicImage topic,
      PartitionId partition,
      Map<NodeId, RecoveryCommand.ReplicaInfo> replicas) {
    losses.reported(partition, replicas);
    if (!canElect(partition)) {
      losses.permit(partition);
    }
    SimNode broker = command.broker();
    pending.add(broker);
    command.recover(
        topic,
        partition.index(),
        error -> {
          pending.remove(broker);
          if (error == WireError.NONE) {
            world.counts().recoveries++;
          }
          world.log("recovery of %s: %s".formatted(world.topics().nameOf(partition), error));
        });
  }

  /**
   * Returns true if enough intact replicas are online and stay online. A broker that restarts now
   * may be too late.
   */
  private boolean canElect(PartitionId partition) {
    return world
        .cluster()
        .newestImage()
        .partition(partition)
        .filter(found -> found.votingSets().stream().allMatch(set -> canElect(partition, set)))
        .isPresent();
  }

  private boolean canElect(PartitionId partition, VotingSet set) {
    return set.voters().stream()
            .filter(node ->
                world.cluster().serves(node)
                    && !unstable.equals(Optional.of(node))
                    && !emptied.contains(node)
                    && !lost.contains(new ReplicaKey(node, partition)))
            .count()
        >= set.requiredResponses();
  }
}
