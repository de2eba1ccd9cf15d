package io.dure.controller.balancer;

import io.dure.balance.BrokerDuty;
import io.dure.balance.ImbalanceTolerance;
import io.dure.balance.Layout;
import io.dure.balance.Move;
import io.dure.balance.Space;
import io.dure.base.NodeId;
import io.dure.config.TwoReplicas;
import io.dure.controller.api.BalanceSettings;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.DiskLimits;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The state of the cluster that a plan is based on. Immutable, so any thread may plan from it. */
record PlanInput(
    ClusterImage image,
    Map<NodeId, BrokerDuty> duties,
    BalanceSettings settings,
    int defaultReplicationFactor,
    DiskLimits disks,
    PlanLoads loads) {
  /** Reads all partitions, so it must not run on the event loop. */
  Layout layout(BrokerBytes bytes) {
    return Layout.of(image, duties, loads, defaultReplicationFactor, settings.movePlaced())
        .within(new Space(disks, loads.latest()::bytes, bytes.incoming, loads.shedTo()));
  }

  /**
   * Returns a tolerance without moves for the loads that too few leaders have reported. Reads all
   * partitions.
   */
  ImbalanceTolerance ifReported(ImbalanceTolerance tolerance) {
    if (loads.latest().coversFetches(image)) {
      return tolerance;
    }
    return loads.latest().covers(image)
        ? new ImbalanceTolerance(tolerance.disk(), tolerance.traffic().withoutMoves())
        : tolerance.withoutMoves();
  }

  /**
   * Returns whether a move that was planned from this state may start in the state {@code now}.
   * Only changes that concern the move count, because the metadata of a large cluster may never
   * remain unchanged for the duration of a plan.
   */
  boolean isStillValid(Move move, PlanInput now) {
    // The number of replicas depends on all available brokers.
    boolean resizes = move.from().size() != move.to().size();
    return settings.equals(now.settings)
        && image.configs().leaderRacks().equals(now.image.configs().leaderRacks())
        && (!resizes || duties.equals(now.duties))
        && Stream.concat(move.from().stream(), move.to().stream())
            .allMatch(node -> isSameBroker(node, now))
        && assignment(move).equals(now.assignment(move));
  }

  private boolean isSameBroker(NodeId node, PlanInput now) {
    return Objects.equals(duties.get(node), now.duties.get(node))
        && image.rack(node).equals(now.image.rack(node));
  }

  /** The parts of a partition's metadata that a move depends on. */
  private record Assignment(
      Optional<NodeId> liveLeader,
      List<NodeId> replicas,
      List<NodeId> target,
      boolean hasEarlierVoters,
      boolean manual,
      int requestedReplicationFactor,
      boolean usesDefaultReplicationFactor,
      boolean needsThirdReplica) {}

  private Optional<Assignment> assignment(Move move) {
    return image.partition(move.partition()).map(this::assignment);
  }

  private Assignment assignment(PartitionImage partition) {
    TopicImage topic = image.topic(partition.id().topic()).orElseThrow();
    return new Assignment(
        partition.leader().filter(image::isLive),
        partition.replicas(),
        partition.target(),
        !partition.earlier().isEmpty(),
        partition.manuallyAssigned(),
        partition.requestedReplicationFactor(),
        topic.usesDefaultReplicationFactor(),
        TwoReplicas.needsThird(partition.replicas().size(), topic.configs()));
  }
}
