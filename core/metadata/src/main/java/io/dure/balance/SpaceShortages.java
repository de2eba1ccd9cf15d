package io.dure.balance;

import io.dure.metadata.DiskLimits.Mark;
import io.dure.model.BalanceOutlook.Kind;
import io.dure.model.BalanceOutlook.Problem;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the replicas that fit on no disk, now or after a loss. A replica for which the cluster has
 * no further broker or no surviving copy is not among them, because no space would help it.
 */
final class SpaceShortages {
  private static final int MAX_NAMES = 5;

  private final LayoutDraft draft;
  private final DraftSpace space;

  SpaceShortages(LayoutDraft draft) {
    this.draft = draft;
    this.space = draft.space();
  }

  /** Returns the repairs and the shedding that a complete plan has left. */
  List<Problem> remaining() {
    List<Integer> waiting = new ArrayList<>();
    Set<Integer> leaving = new TreeSet<>();
    for (int p = 0; p < draft.partitions(); p++) {
      int spare = draft.openCount();
      int missing = draft.partition(p).targetReplicationFactor();
      for (int b : draft.replicas(p)) {
        spare -= draft.isOpen(b) ? 1 : 0;
        missing -= draft.duty(b).isLeaving() ? 0 : 1;
      }
      if (spare > 0 && missing > 0 && draft.isMovable(p)) {
        waiting.addAll(Collections.nCopies(Math.min(spare, missing), p));
        IntStream.of(draft.replicas(p))
            .filter(b -> draft.duty(b).isLeaving())
            .forEach(leaving::add);
      }
    }
    List<Problem> problems = new ArrayList<>();
    if (!waiting.isEmpty()) {
      problems.add(problem(Kind.REPLICAS_WAIT_FOR_SPACE, leaving, List.of(), waiting));
    }
    var shedding = new ReplicaShedding(draft);
    List<Integer> overfull =
        IntStream.range(0, draft.brokers())
            .filter(b -> shedding.excessBytes(b) > 0 && space.room(b, Mark.OVERFULL) < 0)
            .boxed()
            .toList();
    if (!overfull.isEmpty()) {
      problems.add(problem(Kind.DISK_CANNOT_SHED, overfull, List.of(), List.of()));
    }
    return problems;
  }

  /** Returns the brokers and racks whose loss could not be repaired, with the worst shortage. */
  List<Problem> afterLosses() {
    List<BrokerGroup> brokers =
        IntStream.range(0, draft.brokers())
            .filter(b -> !draft.duty(b).isLeaving())
            .mapToObj(b -> new BrokerGroup(List.of(b)))
            .toList();
    return Stream.concat(
            afterLosses(Kind.BROKER_LOSS_LACKS_SPACE, brokers).stream(),
            afterLosses(Kind.RACK_LOSS_LACKS_SPACE, draft.rackGroups()).stream())
        .toList();
  }

  private Optional<Problem> afterLosses(Kind kind, List<BrokerGroup> losses) {
    Set<Integer> brokers = new TreeSet<>();
    List<Integer> worst = List.of();
    for (BrokerGroup lost : losses) {
      List<Integer> waiting = waitingWithout(lost);
      if (!waiting.isEmpty()) {
        brokers.addAll(lost.brokers());
        worst = bytes(waiting) >= bytes(worst) ? waiting : worst;
      }
    }
    List<String> racks =
        kind == Kind.RACK_LOSS_LACKS_SPACE
            ? brokers.stream().map(draft::rackName).distinct().toList()
            : List.of();
    return brokers.isEmpty() ? Optional.empty() : Optional.of(problem(kind, brokers, racks, worst));
  }

  /** Gives each lost replica to the broker with the most room, and then returns that room. */
  private List<Integer> waitingWithout(BrokerGroup lost) {
    int[] others =
        IntStream.range(0, draft.brokers())
            .filter(b -> draft.isOpen(b) && !lost.contains(b))
            .toArray();
    int[] replicas =
        lost.brokers().stream().flatMapToInt(b -> IntStream.of(draft.hosted(b))).sorted().toArray();
    long[] taken = new long[draft.brokers()];
    List<Integer> waiting = new ArrayList<>();
    var used = new BitSet();
    for (int i = 0; i < replicas.length; i++) {
      int p = replicas[i];
      if (i == 0 || replicas[i - 1] != p) {
        used.clear();
        for (int b : draft.replicas(p)) {
          used.set(b);
        }
      }
      int to = roomiest(others, used);
      if (to < 0 || IntStream.of(draft.replicas(p)).allMatch(lost::contains)) {
        continue;
      }
      used.set(to);
      if (space.room(to, Mark.REPAIR) < space.size(p)) {
        waiting.add(p);
      } else {
        space.promise(to, space.size(p));
        taken[to] += space.size(p);
      }
    }
    for (int b : others) {
      space.promise(b, -taken[b]);
    }
    return waiting;
  }

  private int roomiest(int[] brokers, BitSet excluded) {
    int best = -1;
    long most = Long.MIN_VALUE;
    for (int b : brokers) {
      long room = space.room(b, Mark.REPAIR);
      if (room > most && !excluded.get(b)) {
        best = b;
        most = room;
      }
    }
    return best;
  }

  private long bytes(List<Integer> partitions) {
    return partitions.stream().mapToLong(space::size).sum();
  }

  private Problem problem(
      Kind kind, Collection<Integer> brokers, List<String> racks, List<Integer> replicas) {
    return new Problem(
        kind.name(),
        brokers.stream().map(draft::brokerId).toList(),
        racks,
        replicas.stream()
            .distinct()
            .sorted(Comparator.comparingLong(space::size).reversed())
            .limit(MAX_NAMES)
            .map(p -> draft.partition(p).name())
            .toList(),
        replicas.size(),
        bytes(replicas));
  }
}
