package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.sim.SimNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the failover when one node of a healthy cluster dies and restarts: its leaderships are
 * spread evenly over the other nodes, and afterward every partition is led by its preferred replica
 * again.
 */
final class FailoverCheck {
  private static final long BALANCE_TIMEOUT_MS = 10_000;

  /** A leader that could not commit because of a broken link is not chosen as leader for 30 s. */
  private static final long BALANCE_TIMEOUT_AFTER_PARTITIONS_MS = 45_000;

  private static final long RESTART_TIMEOUT_MS = 20_000;

  /**
   * The balancer may move replicas by load in the meantime, which changes the preferred leaders.
   */
  private static final long PREFERRED_LEADER_TIMEOUT_MS = 60_000;

  private final NodeWorld world;
  private final long balanceTimeoutMs;

  /**
   * Creates the check.
   *
   * @param afterLongPartitions whether the run had long network partitions
   */
  FailoverCheck(NodeWorld world, boolean afterLongPartitions) {
    this.world = world;
    this.balanceTimeoutMs =
        afterLongPartitions ? BALANCE_TIMEOUT_AFTER_PARTITIONS_MS : BALANCE_TIMEOUT_MS;
  }

  void check(NodeId offline) {
    if (world.nodes().size() < 3) {
      return;
    }
    world.await(
        "there are three voters",
        RESTART_TIMEOUT_MS,
        () -> world.cluster().image().voters().size() >= 3);
    List<PartitionId> pairs = pairsThatNeedOneReplica();
    world.processes().bringDown(offline, false);
    world.await(
        () -> "one of two replicas continues without " + offline + ": " + pairs,
        balanceTimeoutMs,
        () -> pairs.stream().allMatch(id -> canCommitWithout(id, offline)));
    world.await(
        () -> "leaders are balanced without " + offline + ": " + unbalancedPartitions(),
        balanceTimeoutMs,
        this::isBalanced);
    world.processes().bringUp(offline);
    world.await("all nodes are serving", RESTART_TIMEOUT_MS, world.cluster()::allServe);
    world.await(
        "the preferred leaders are restored",
        PREFERRED_LEADER_TIMEOUT_MS,
        this::arePreferredLeadersRestored);
  }

  private List<PartitionId> pairsThatNeedOneReplica() {
    SimNode node = world.cluster().sim(world.nodes().getFirst());
    return world.cluster().newestImage().topics().stream()
        .filter(topic -> node.node().settingsOf(topic).allowsSoleVoter(2))
        .flatMap(topic -> topic.partitions().stream())
        .filter(it -> it.voters().size() == 2 && it.earlier().isEmpty() && !it.isChanging())
        .map(PartitionImage::id)
        .toList();
  }

  private boolean canCommitWithout(PartitionId id, NodeId offline) {
    return world
        .cluster()
        .newestImage()
        .partition(id)
        .map(it ->
            it.replicas().size() != 2
                || (!it.voters().contains(offline) && world.cluster().hasLeader(id)))
        .orElse(true);
  }

  private boolean isBalanced() {
    return world.cluster().controller().isPresent() && unbalancedPartitions().isEmpty();
  }

  /**
   * Returns the partitions that have no leader although they could have one, and those for which
   * another eligible replica has a better leader rank, or the same rank and at least two leaders
   * fewer.
   */
  private List<PartitionImage> unbalancedPartitions() {
    Optional<ClusterImage> image = world.cluster().committedImage();
    if (image.isEmpty()) {
      return List.of();
    }
    Map<NodeId, Integer> leads = new HashMap<>();
    List<PartitionImage> all = partitions(image.get());
    all.forEach(p -> p.leader().ifPresent(leader -> leads.merge(leader, 1, Integer::sum)));
    return all.stream()
        .filter(p -> canHaveLeader(p) && !p.manuallyAssigned())
        .filter(p ->
            p.leader().filter(world.cluster()::isUp).isEmpty()
                || p.replicas().stream()
                    .filter(node -> world.cluster().isUp(node) && p.inSync().contains(node))
                    .anyMatch(node -> isBetterLeader(image.get(), leads, node, p.leader().get())))
        .toList();
  }

  private static boolean isBetterLeader(
      ClusterImage image, Map<NodeId, Integer> leads, NodeId node, NodeId leader) {
    return image.leaderRank(node) == image.leaderRank(leader)
        ? leads.getOrDefault(leader, 0) - leads.getOrDefault(node, 0) > 1
        : image.leaderRank(node) < image.leaderRank(leader);
  }

  private boolean canHaveLeader(PartitionImage partition) {
    return partition.votingSets().stream()
        .allMatch(set ->
            set.voters().stream().filter(world.cluster()::isUp).count() >= set.commitQuorum());
  }

  private static List<PartitionImage> partitions(ClusterImage image) {
    return image.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  private boolean arePreferredLeadersRestored() {
    return world
        .cluster()
        .committedImage()
        .filter(image ->
            partitions(image).stream()
                .allMatch(p -> p.leader().equals(Optional.of(image.preferredLeader(p.replicas())))))
        .isPresent();
  }
}
