package io.dure.sim.node;

import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * What is demanded when one node dies while all is well, and comes back: the others share what it
 * led, and then every partition is led by its preferred replica again.
 */
final class OneAway {
  private static final long EVEN_WITHIN_MS = 10_000;

  /** A leader that could not commit because of a broken link is not asked to lead for 30 s. */
  private static final long EVEN_AFTER_LONG_CUTS_MS = 45_000;

  private static final long BACK_WITHIN_MS = 20_000;

  /** The brokers may be evened out by weight meanwhile, which changes who should lead. */
  private static final long LEAD_AGAIN_WITHIN_MS = 60_000;

  private final NodeWorld world;
  private final long evenWithinMs;

  /**
   * @param afterLongCuts whether links were broken for long before
   */
  OneAway(NodeWorld world, boolean afterLongCuts) {
    this.world = world;
    this.evenWithinMs = afterLongCuts ? EVEN_AFTER_LONG_CUTS_MS : EVEN_WITHIN_MS;
  }

  void check(NodeId away) {
    if (world.nodes().size() < 3) {
      return;
    }
    world.until("three vote", BACK_WITHIN_MS, () -> world.image().voters().size() >= 3);
    world.bringDown(away, false);
    world.until(
        () -> "leaders are even without " + away + ": " + uneven(), evenWithinMs, this::isEven);
    world.bringUp(away);
    world.until("all nodes serve", BACK_WITHIN_MS, world::allServe);
    world.until("leaders are back", LEAD_AGAIN_WITHIN_MS, this::areBack);
  }

  private boolean isEven() {
    return world.controller().isPresent() && uneven().isEmpty();
  }

  /**
   * Partitions that nobody leads who could be led, and those that a broker leads which leads at
   * least two more than another one that could.
   */
  private List<PartitionImage> uneven() {
    Optional<ClusterImage> image = world.committedImage();
    if (image.isEmpty()) {
      return List.of();
    }
    Map<NodeId, Integer> leads = new HashMap<>();
    List<PartitionImage> all = partitions(image.get());
    all.forEach(p -> p.leader().ifPresent(leader -> leads.merge(leader, 1, Integer::sum)));
    return all.stream()
        .filter(p -> canBeLed(p) && !p.placedByHand())
        .filter(p ->
            p.leader().filter(world::isUp).isEmpty()
                || p.replicas().stream()
                    .filter(node -> world.isUp(node) && p.inSync().contains(node))
                    .anyMatch(node ->
                        leads.getOrDefault(p.leader().get(), 0) - leads.getOrDefault(node, 0) > 1))
        .toList();
  }

  private boolean canBeLed(PartitionImage partition) {
    return partition.votingSets().stream()
        .allMatch(set -> set.replicas().stream().filter(world::isUp).count() >= set.commitQuorum());
  }

  private static List<PartitionImage> partitions(ClusterImage image) {
    return image.topics().stream().flatMap(topic -> topic.partitions().stream()).toList();
  }

  private boolean areBack() {
    return world
        .committedImage()
        .filter(image ->
            partitions(image).stream()
                .allMatch(p -> p.leader().equals(Optional.of(p.preferredLeader()))))
        .isPresent();
  }
}
