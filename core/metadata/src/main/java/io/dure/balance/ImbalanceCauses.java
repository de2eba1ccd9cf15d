package io.dure.balance;

import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.BalanceOutlook.Problem;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Explains the imbalance of a layout for which the planner has no move. */
final class ImbalanceCauses {
  private final LayoutDraft draft;
  private final ImbalanceTolerance tolerance;

  ImbalanceCauses(LayoutDraft draft, ImbalanceTolerance tolerance) {
    this.draft = draft;
    this.tolerance = tolerance;
  }

  /** Returns at most one cause for the replica counts, and one for the traffic. */
  List<Problem> all() {
    return draft.openCount() < 2
        ? List.of()
        : Stream.concat(ofCounts().stream(), ofTraffic().stream()).distinct().toList();
  }

  private Optional<Problem> ofCounts() {
    BrokerGroup open = draft.openBrokers();
    Comparator<Integer> byCount = Comparator.comparingInt(draft::replicaCount);
    int most = Collections.max(open.brokers(), byCount);
    int least = Collections.min(open.brokers(), byCount);
    double tolerated = Math.max(1, open.mean(draft::replicaCount) * tolerance.disk().share());
    if (draft.replicaCount(most) - draft.replicaCount(least) <= tolerated) {
      return Optional.empty();
    }
    int[] movable =
        IntStream.of(draft.hosted(most))
            .filter(p -> !draft.isOn(p, least) && draft.fitsRack(p, most, least))
            .toArray();
    if (movable.length == 0) {
      return problem(Kind.UNEVEN_FOR_RACKS, most);
    }
    return IntStream.of(movable).anyMatch(draft::isFree)
        ? problem(Kind.UNEVEN_FOR_SPACE, least)
        : problem(Kind.UNEVEN_FOR_MANUAL_ASSIGNMENTS, most);
  }

  /** Brokers with a worse leader rank are meant to lead nothing, so they are not compared. */
  private Optional<Problem> ofTraffic() {
    BrokerGroup group = draft.leaderGroups().getFirst();
    int busiest = Collections.max(group.brokers(), Comparator.comparingLong(draft::traffic));
    double mean = group.mean(draft::traffic);
    double excess = draft.traffic(busiest) - mean - tolerance.traffic().aboveMean(mean);
    if (excess <= 0 || !tolerance.traffic().moves()) {
      return Optional.empty();
    }
    List<Layout.Partition> led =
        IntStream.of(draft.hosted(busiest))
            .filter(p -> draft.replicas(p)[0] == busiest)
            .mapToObj(draft::partition)
            .toList();
    Layout.Partition hottest =
        Collections.max(led, Comparator.comparingLong(Layout.Partition::bytesPerSecond));
    if (hottest.bytesPerSecond() > mean) {
      return Optional.of(
          Problem.of(
              Kind.UNEVEN_FOR_HOT_PARTITION,
              List.of(draft.brokerId(busiest)),
              List.of(hottest.name())));
    }
    if (sentBytes(led, Layout.Hold.PINNED) >= excess) {
      return problem(Kind.UNEVEN_FOR_MANUAL_ASSIGNMENTS, busiest);
    }
    boolean waits =
        !draft.tolerance().traffic().moves() || sentBytes(led, Layout.Hold.RECENT) >= excess;
    if (waits) {
      return problem(Kind.UNEVEN_FOR_RECENT_MOVES, busiest);
    }
    return problem(
        draft.leaderGroups().size() > 1 ? Kind.UNEVEN_FOR_RACKS : Kind.UNEVEN_FOR_LEADER_COUNTS,
        busiest);
  }

  private static long sentBytes(List<Layout.Partition> partitions, Layout.Hold hold) {
    return partitions.stream()
        .filter(it -> it.hold() == hold)
        .mapToLong(Layout.Partition::bytesPerSecond)
        .sum();
  }

  private Optional<Problem> problem(Kind kind, int broker) {
    return Optional.of(Problem.of(kind, List.of(draft.brokerId(broker)), List.of()));
  }
}
