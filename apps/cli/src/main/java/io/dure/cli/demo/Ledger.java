package io.dure.cli.demo;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Tracks which numbered records of each partition were acknowledged, and compares them with the
 * records that a consumer reads. Records are numbered from zero per partition, in send order.
 * Thread-safe: all access is synchronized.
 */
final class Ledger {
  private final Map<Integer, Integer> nextByPartition = new HashMap<>();
  private final Map<Integer, BitSet> acknowledged = new HashMap<>();

  /** The result of comparing all records read with those acknowledged. */
  record Finding(long acknowledged, long read, long lost, long duplicated, long reordered) {
    boolean clean() {
      return lost == 0 && duplicated == 0 && reordered == 0;
    }

    String result() {
      return DemoOutput.format("%,d records, %d lost", acknowledged, lost);
    }

    String summary() {
      return acknowledged
          + " acknowledged, "
          + lost
          + " lost, "
          + duplicated
          + " duplicated, "
          + reordered
          + " reordered";
    }
  }

  synchronized int next(int partition) {
    int number = nextByPartition.getOrDefault(partition, 0);
    nextByPartition.put(partition, number + 1);
    return number;
  }

  synchronized void acknowledged(int partition, int number) {
    acknowledged.computeIfAbsent(partition, _ -> new BitSet()).set(number);
  }

  /** Returns a copy with the acknowledged records of some partitions. */
  synchronized Ledger only(List<Integer> partitions) {
    var copy = new Ledger();
    acknowledged.forEach(
        (partition, numbers) -> copy.acknowledged.put(partition, (BitSet) numbers.clone()));
    copy.acknowledged.keySet().retainAll(partitions);
    return copy;
  }

  synchronized long acknowledgedCount() {
    return acknowledged.values().stream().mapToLong(BitSet::cardinality).sum();
  }

  /** Returns whether every acknowledged record was read. */
  synchronized boolean covers(Map<Integer, List<Integer>> read) {
    return acknowledged.entrySet().stream()
        .allMatch(e -> {
          var missing = (BitSet) e.getValue().clone();
          read.getOrDefault(e.getKey(), List.of()).forEach(missing::clear);
          return missing.isEmpty();
        });
  }

  /**
   * Compares the numbers read from each partition, in the order read, with the acknowledged ones.
   */
  synchronized Finding verify(Map<Integer, List<Integer>> read) {
    long lost = 0;
    long duplicated = 0;
    long reordered = 0;
    long count = 0;
    Set<Integer> partitions = new HashSet<>(acknowledged.keySet());
    partitions.addAll(read.keySet());
    for (int partition : partitions) {
      var missing = (BitSet) acknowledged.getOrDefault(partition, new BitSet()).clone();
      var seen = new BitSet();
      int highest = -1;
      for (int number : read.getOrDefault(partition, new ArrayList<>())) {
        count++;
        missing.clear(number);
        if (seen.get(number)) {
          duplicated++;
        } else if (number < highest) {
          reordered++;
        }
        seen.set(number);
        highest = Math.max(highest, number);
      }
      lost += missing.cardinality();
    }
    return new Finding(acknowledgedCount(), count, lost, duplicated, reordered);
  }
}
