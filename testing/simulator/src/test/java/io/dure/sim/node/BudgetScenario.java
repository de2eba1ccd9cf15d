package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.memory.Budget;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.append.ProducerMemory;
import io.dure.security.Acl;
import io.dure.security.AclOperation;
import io.dure.security.PermissionType;
import io.dure.security.ResourcePattern;
import io.dure.security.ResourceType;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Ends a quarter of the runs by creating ACLs and producers until their budgets reject more, and
 * again after a restart of the controller. The budgets are small, but suffice for the other
 * workloads.
 */
final class BudgetScenario {
  static final Map<Budget, Long> LIMITS =
      Map.of(Budget.METADATA, 300_000L, Budget.PRODUCERS, 400L * ProducerMemory.ENTRY_BYTES);

  private static final long TIMEOUT_MS = 20_000;

  private final NodeWorld world;
  private final SimRng rng;
  private long next = 1_000_000;

  BudgetScenario(NodeWorld world, SimRng rng) {
    this.world = world;
    this.rng = rng;
  }

  void run() {
    if (rng.below(4) == 0) {
      exhaust();
      NodeId node = world.cluster().controllerNode().orElse(world.nodes().getFirst());
      world.processes().bringDown(node, false);
      world.processes().bringUp(node);
      exhaust();
    }
  }

  private void exhaust() {
    world.log("clients exhaust the memory budgets");
    world.counts().scenarios.count(RunCounts.Scenario.BUDGETS_EXHAUSTED);
    exhaust(Budget.METADATA, this::createAcls);
    world.cluster().newestImage().forClients().topics().stream()
        .filter(
            topic -> world.topics().exists(topic.id()) && !world.topics().isCompacted(topic.id()))
        .flatMap(topic -> topic.partitions().stream().map(PartitionImage::id))
        .filter(world.cluster()::hasLeader)
        .findFirst()
        .ifPresent(partition -> exhaust(Budget.PRODUCERS, () -> createProducers(partition)));
    world.scheduler().runForMs(1_100); // until every node has measured its metadata
  }

  private void exhaust(Budget budget, Runnable load) {
    long enough = rejections(budget) + 20;
    world.await(
        "the %s budget rejects requests".formatted(budget.label()),
        TIMEOUT_MS,
        () -> {
          load.run();
          world.scheduler().runForMs(10);
          return rejections(budget) >= enough;
        });
  }

  private long rejections(Budget budget) {
    return world.nodes().stream()
        .mapToLong(node -> world.cluster().sim(node).node().memory().of(budget).rejections())
        .sum();
  }

  private void createAcls() {
    List<Acl> acls = Stream.generate(this::newAcl).limit(rng.between(1, 40)).toList();
    Optional<SimNode> controller = world.cluster().controller();
    controller.ifPresent(
        it -> it.node().command(new Command.CreateAcls(acls), Runnable::run, _ -> {}));
  }

  private Acl newAcl() {
    var topic = ResourcePattern.literal(ResourceType.TOPIC, "t" + next++);
    return new Acl(topic, "User:bob", Acl.ANY_HOST, AclOperation.READ, PermissionType.ALLOW);
  }

  private void createProducers(PartitionId partition) {
    for (int i = 0; i < 10; i++) {
      new Producer(world, partition, next++, rng).step();
    }
  }
}
