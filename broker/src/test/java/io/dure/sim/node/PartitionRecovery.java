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
 * A person who gives {@code ./dure broker recover} until every partition is led again, once or
 * twice, to one broker or two at once. Meanwhile brokers come back and the controller dies. Only
 * partitions that lack too many replicas may lose something by it.
 */
final class PartitionRecovery {
  private static final long LED_WITHIN_MS = 20_000;

  /** What a broker passed on before it died has arrived by then. */
  private static final long SETTLED_AFTER_MS = 500;

  private record Copy(NodeId node, PartitionId partition) {}

  private final NodeWorld world;
  private final SimScheduler scheduler;
  private final SimRng rng;
  private final PermittedLosses losses;

  private final Set<Copy> lost = new HashSet<>();
  private final Set<NodeId> emptied = new HashSet<>();
  private final Set<NodeId> away = new TreeSet<>();
  private Optional<NodeId> shaky = Optional.empty();

  /** The brokers that have yet to answer a command. */
  private final List<SimNode> asked = new ArrayList<>();

  PartitionRecovery(NodeWorld world, SimScheduler scheduler, SimRng rng, PermittedLosses losses) {
    this.world = world;
    this.scheduler = scheduler;
    this.rng = rng;
    this.losses = losses;
  }

  /** The broker runs, or will in a moment, but its disk has lost this replica. */
  void lost(NodeId node, PartitionId partition) {
    lost.add(new Copy(node, partition));
  }

  /** The broker runs, or will in a moment, but its disk has lost all replicas. */
  void emptied(NodeId node) {
    emptied.add(node);
  }

  /** The broker does not run, for all that the person knows for ever. */
  void away(NodeId node) {
    away.add(node);
  }

  int awayCount() {
    return away.size();
  }

  /** The broker dies and comes back every now and then. */
  void shaky(NodeId node) {
    shaky = Optional.of(node);
  }

  /** All partitions are led and all brokers run in the end. */
  void run() {
    recoverAll();
    scheduler.runForMs(SETTLED_AFTER_MS);
    List.copyOf(away).forEach(this::comeBack);
    recoverAll();
    scheduler.runForMs(SETTLED_AFTER_MS);
    world.until(
        () -> "all is committed that partitions went on with: " + losses.notKept(),
        LED_WITHIN_MS,
        () -> losses.notKept().isEmpty());
  }

  /** Gives the command until every partition that can be led is led. */
  private void recoverAll() {
    long untilMs = world.nowMs() + LED_WITHIN_MS;
    while (isAnswerDue() || !leaderless().isEmpty()) {
      if (world.nowMs() > untilMs) {
        throw new Violation(
            "no progress: recovered within %d ms: %s".formatted(LED_WITHIN_MS, leaderless()));
      }
      int commands = rng.below(3) == 0 ? 2 : 1;
      for (int i = 0; i < commands; i++) {
        command(rng.pick(world.nodes()));
      }
      if (rng.below(4) == 0) {
        away.stream().findFirst().ifPresent(this::comeBack);
      }
      shaky.filter(world::isUp).filter(_ -> rng.below(3) == 0).ifPresent(this::restart);
      scheduler.runForMs(rng.between(1, 700));
    }
  }

  /** Who dies answers nothing more. */
  private boolean isAnswerDue() {
    return asked.stream().anyMatch(broker -> !broker.isDead());
  }

  /** Partitions without an open leader that have a replica on some broker that runs. */
  private List<PartitionImage> leaderless() {
    return world.newestImage().topics().stream()
        .flatMap(topic -> topic.partitions().stream())
        .filter(each ->
            each.votingSets().stream()
                .flatMap(set -> set.replicas().stream())
                .anyMatch(node -> !away.contains(node)))
        .filter(each -> !world.isLed(each.id()))
        .toList();
  }

  private void comeBack(NodeId node) {
    away.remove(node);
    world.bringUp(node);
  }

  private void restart(NodeId node) {
    world.bringDown(node, rng.below(2) == 0);
    scheduler.afterMs(rng.between(1, 300), () -> world.bringUp(node));
  }

  private void command(NodeId broker) {
    if (!world.isUp(broker)) {
      return;
    }
    RecoveryCommand command = world.recoveryCommand(broker);
    ClusterImage image = world.sim(broker).node().image();
    for (PartitionImage partition : RecoveryCommand.withoutLeader(image)) {
      // A person waits for a broker that runs until the others see it, too.
      if (partition.members().stream()
          .anyMatch(node -> world.serves(node) && !image.isLive(node))) {
        continue;
      }
      TopicImage topic = image.topic(partition.id().topic()).orElseThrow();
      command.show(
          topic,
          partition,
          copies -> {
            world.say(
                broker,
                "is told to recover %s, of which it shows %s"
                    .formatted(world.topics().nameOf(partition.id()), copies));
            give(command, topic, partition.id(), copies);
          });
    }
  }

  private void give(
      RecoveryCommand command,
      TopicImage topic,
      PartitionId partition,
      Map<NodeId, RecoveryCommand.Copy> copies) {
    losses.shown(partition, copies);
    if (!canElect(partition)) {
      losses.permit(partition);
    }
    SimNode broker = command.broker();
    asked.add(broker);
    command.recover(
        topic,
        partition.index(),
        error -> {
          asked.remove(broker);
          if (error == WireError.NONE) {
            world.counts().recoveries++;
          }
          world.say("the recovery of %s: %s".formatted(world.topics().nameOf(partition), error));
        });
  }

  /** Whether enough whole replicas are there, and stay: who comes back now may be too late. */
  private boolean canElect(PartitionId partition) {
    return world
        .newestImage()
        .partition(partition)
        .filter(found -> found.votingSets().stream().allMatch(set -> canElect(partition, set)))
        .isPresent();
  }

  private boolean canElect(PartitionId partition, VotingSet set) {
    return set.replicas().stream()
            .filter(node ->
                world.serves(node)
                    && !shaky.equals(Optional.of(node))
                    && !emptied.contains(node)
                    && !lost.contains(new Copy(node, partition)))
            .count()
        >= set.answersNeeded();
  }
}
