package io.dure.controller.balancer;

import io.dure.balance.Move;
import io.dure.base.Identity;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The moves of one plan that have not started. They start as the {@link MoveLimits} allow, so a
 * move that ends is replaced without another plan. Created off the event loop, and then confined to
 * it.
 */
final class MoveQueue {
  /** The maximum number of moves that one step starts, or cancels. */
  static final int MAX_PER_STEP = 100;

  /** The maximum number of moves that one step examines. */
  private static final int MAX_EXAMINED = 1_000;

  private final PlanInput planned;
  private final MoveLimits limits;
  private final ArrayDeque<Move> waiting = new ArrayDeque<>();

  /** The image in which no further move could start. */
  private ClusterImage exhausted = ClusterImage.EMPTY;

  MoveQueue(List<Move> moves, PlanInput planned, BrokerBytes bytes) {
    this.planned = planned;
    limits = new MoveLimits(planned.settings().movesPerBroker());
    bytes.reassigned.forEach(it -> limits.update(it, planned.image(), planned.loads().latest()));
    moves.stream().filter(it -> isKnownToFit(it, planned, bytes)).forEach(waiting::add);
  }

  /** The planner takes a size that is not reported yet for 0. Leaders report within seconds. */
  private static boolean isKnownToFit(Move move, PlanInput input, BrokerBytes bytes) {
    return !input.disks().hasSeparateDisks()
        || move.added().stream()
            .allMatch(node ->
                input.loads().latest().has(move.partition())
                    && Collections.disjoint(input.disks().sharers(node), bytes.receivingUnknown));
  }

  void onPartitionChanged(PartitionId id, ClusterImage image, ReportedLoads loads) {
    if (!waiting.isEmpty()) {
      image.partition(id).ifPresent(it -> limits.update(it, image, loads));
    }
  }

  /** Returns whether {@link #poll} may return a move. */
  boolean isDue(ClusterImage image) {
    return !waiting.isEmpty() && !Identity.same(image, exhausted);
  }

  /**
   * Removes and returns the moves that start now. Those that are outdated or postponed are left to
   * the next plan.
   */
  List<Move> poll(PlanInput now, Predicate<Move> isPostponed) {
    List<Move> admitted = new ArrayList<>();
    int before = waiting.size();
    Iterator<Move> moves = waiting.iterator();
    for (int i = 0; i < MAX_EXAMINED && admitted.size() < MAX_PER_STEP && moves.hasNext(); i++) {
      Move move = moves.next();
      Optional<PartitionImage> partition = now.image().partition(move.partition());
      if (partition.isPresent() && !limits.hasRoom(move, partition.get(), now.loads().latest())) {
        continue;
      }
      moves.remove();
      if (planned.isStillValid(move, now) && !isPostponed.test(move)) {
        limits.add(move, partition.orElseThrow(), now.loads().latest());
        admitted.add(move);
      }
    }
    if (waiting.size() == before) {
      exhausted = now.image();
    }
    return admitted;
  }
}
