package io.dure.balance;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Balances the preferred leaders of a group of brokers by reordering replicas, without copying
 * data. Brokers differ by at most one preferred leader, in total and, where possible, per topic.
 *
 * <p>A broker can lead only partitions of which it has a replica. The surplus of one broker may
 * therefore have to reach another through a chain of brokers, each of which gives up one partition
 * and takes over another.
 */
final class LeaderBalancer {

  private final LayoutDraft draft;
  private final BrokerGroup group;
  private boolean changed;

  LeaderBalancer(LayoutDraft draft, BrokerGroup group) {
    this.group = group;
    this.draft = draft;
  }

  /** Returns whether anything was changed. */
  boolean run() {
    changed = false;
    overall();
    boolean found = true;
    while (found && !draft.isFull()) {
      found = topics();
    }

    return changed;
  }

  private void lead(int p, int leader, Reason reason) {
    draft.lead(p, leader, reason);
    changed = true;
  }

  // ---- in total ----

  void overall() {
    boolean found = true;
    while (found && !draft.isFull()) {
      found = false;
      int[] order = byLeaderCount();
      // If a search fails, so does one from a less loaded broker that it has reached.
      Set<Integer> searched = new HashSet<>();
      for (int i = 0; i < order.length && !found; i++) {
        int most = order[order.length - 1 - i];
        if (draft.leaderCount(most) - draft.leaderCount(order[0]) <= 1) {
          return;
        }
        found = !searched.contains(most) && shift(most, searched);
      }
    }
  }

  private int[] byLeaderCount() {
    return group.brokers().stream()
        .sorted((a, b) -> Integer.compare(draft.leaderCount(a), draft.leaderCount(b)))
        .mapToInt(Integer::intValue)
        .toArray();
  }

  /**
   * Moves leaders from {@code most} to the nearest broker that leads no more than its share and at
   * least two fewer partitions, possibly through other brokers. Each search reads all partitions of
   * the brokers, so it moves as many leaders as the source's surplus and the target's deficit
   * allow.
   *
   * @param searched receives the brokers that the search reaches
   */
  private boolean shift(int most, Set<Integer> searched) {
    int[] via = new int[draft.brokers()];
    Arrays.fill(via, -1);
    List<Integer> reached = reachedFrom(most, via);
    searched.addAll(reached);
    int share = reached.stream().mapToInt(draft::leaderCount).sum() / reached.size();
    Optional<Integer> nearest =
        reached.stream()
            .filter(b ->
                draft.leaderCount(b) <= share
                    && draft.leaderCount(most) - draft.leaderCount(b) >= 2)
            .findFirst();
    nearest.ifPresent(least -> {
      int atOnce = Math.min(draft.leaderCount(most) - share - 1, share - draft.leaderCount(least));
      transferLeaders(most, least, via, Math.max(1, atOnce));
    });
    return nearest.isPresent();
  }

  /**
   * Returns the brokers that can receive leaders from {@code most}, nearest first, including {@code
   * most} itself.
   *
   * @param via filled with the predecessor of each broker on its path
   */
  private List<Integer> reachedFrom(int most, int[] via) {
    var reached = new ArrayList<>(List.of(most));
    via[most] = most;
    for (int i = 0; i < reached.size(); i++) {
      int from = reached.get(i);
      for (int p : draft.hosted(from)) {
        if (draft.replicas(p)[0] == from && draft.isFree(p)) {
          for (int to : draft.replicas(p)) {
            if (group.contains(to) && via[to] < 0) {
              via[to] = from;
              reached.add(to);
            }
          }
        }
      }
    }
    return reached;
  }

  private void transferLeaders(int most, int least, int[] via, int atMost) {
    Reason reason =
        Reason.of(
            Reason.Code.LEADERS_UNEVEN,
            draft.brokerId(most),
            draft.leaderCount(most),
            draft.brokerId(least),
            draft.leaderCount(least));
    List<SharedPartitions> steps = new ArrayList<>();
    for (int to = least; to != most; to = via[to]) {
      steps.add(new SharedPartitions(draft, via[to], to));
    }
    for (int i = 0; i < atMost && !draft.isFull(); i++) {
      if (steps.stream().anyMatch(SharedPartitions::isEmpty)) {
        return;
      }
      steps.forEach(step -> step.handOver(reason));
      changed = true;
    }
  }

  // ---- per topic ----

  /**
   * Balances the leaders of each topic: one leader moves, and if necessary one of another topic
   * moves back. Returns whether anything was changed.
   */
  private boolean topics() {
    boolean found = false;
    Map<Integer, Map<Integer, Deque<Integer>>> untried = new HashMap<>();
    for (int p = 0; p < draft.partitions() && !draft.isFull(); p++) {
      int from = draft.replicas(p)[0];
      if (!group.contains(from) || !draft.isFree(p)) {
        continue;
      }
      for (int to : draft.replicas(p)) {
        if (group.contains(to) && draft.topicGap(p, from, to) >= 2) {
          int back =
              draft.leaderCount(from) > draft.leaderCount(to)
                  ? -1
                  : back(untried.computeIfAbsent(to, this::ledByFollower).get(from), to, from);
          if (back != -2) {
            evenTopic(p, back, from, to);
            found = true;
            break;
          }
        }
      }
    }
    return found;
  }

  /** Returns the partitions that the broker leads, by the brokers that have a replica of them. */
  private Map<Integer, Deque<Integer>> ledByFollower(int leader) {
    Map<Integer, Deque<Integer>> led = new HashMap<>();
    for (int p : draft.hosted(leader)) {
      int[] replicas = draft.replicas(p);
      for (int i = 1; i < replicas.length && replicas[0] == leader; i++) {
        led.computeIfAbsent(replicas[i], _ -> new ArrayDeque<>()).add(p);
      }
    }
    return led;
  }

  /**
   * Returns a partition whose leader can move back without making its topic less even, or -2 if
   * there is no such partition. Each candidate is tried once per pass, which keeps a pass linear.
   */
  private int back(@Nullable Deque<Integer> candidates, int from, int to) {
    while (candidates != null && !candidates.isEmpty()) {
      int q = candidates.remove();
      if (draft.replicas(q)[0] == from && draft.isFree(q) && draft.topicGap(q, from, to) >= 1) {
        return q;
      }
    }
    return -2;
  }

  private void evenTopic(int p, int back, int from, int to) {
    Reason reason =
        Reason.of(
            Reason.Code.TOPIC_LEADERS_UNEVEN,
            draft.partition(p).topic(),
            draft.brokerId(from),
            draft.topicLeaderCount(draft.topicOf(p), from),
            draft.brokerId(to),
            draft.topicLeaderCount(draft.topicOf(p), to));
    lead(p, to, reason);
    if (back >= 0) {
      lead(back, from, reason);
    }
  }
}
