package io.dure.balance;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * The partitions that one broker leads and that have a replica on a second broker. Partitions of
 * the topics that are most uneven between the two brokers come first.
 */
final class SharedPartitions {
  private final LayoutDraft draft;
  private final int from;
  private final int to;
  private final PriorityQueue<OfTopic> unevenFirst =
      new PriorityQueue<>(Comparator.comparing(OfTopic::gap).reversed());

  /**
   * @param gap how many more partitions of the topic the first broker leads
   */
  private record OfTopic(Deque<Integer> partitions, int gap) {}

  SharedPartitions(LayoutDraft draft, int from, int to) {
    this.draft = draft;
    this.from = from;
    this.to = to;
    Map<Integer, Deque<Integer>> byTopic = new TreeMap<>();
    for (int p : draft.hosted(from)) {
      if (draft.replicas(p)[0] == from && draft.isOn(p, to) && draft.isFree(p)) {
        byTopic.computeIfAbsent(draft.topicOf(p), _ -> new ArrayDeque<>()).add(p);
      }
    }
    byTopic.values().forEach(this::add);
  }

  private void add(Deque<Integer> partitions) {
    if (!partitions.isEmpty()) {
      unevenFirst.add(new OfTopic(partitions, draft.topicGap(partitions.element(), from, to)));
    }
  }

  boolean isEmpty() {
    return unevenFirst.isEmpty();
  }

  /** Transfers leadership of the next partition to the second broker. */
  void handOver(Reason reason) {
    Deque<Integer> partitions = unevenFirst.remove().partitions();
    draft.lead(partitions.remove(), to, reason);
    add(partitions);
  }
}
