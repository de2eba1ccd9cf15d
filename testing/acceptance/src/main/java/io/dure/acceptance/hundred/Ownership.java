package io.dure.acceptance.hundred;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks partition ownership from the output of all processes, ordered by the machine's monotonic
 * clock.
 */
final class Ownership {
  private record Change(long atNs, boolean taken, String member, List<Integer> partitions) {}

  private final List<Change> changes = new ArrayList<>();
  private final Map<String, Long> goneSinceNs = new HashMap<>();
  private final Map<String, Long> joinedNs = new HashMap<>();

  /** Processes one line of output. Thread-safe. */
  synchronized void onLine(String line) {
    String[] words = line.split(" ");
    if (words[0].equals("+") || words[0].equals("-")) {
      List<Integer> partitions =
          List.of(words[3].split(",")).stream().map(Integer::valueOf).toList();
      changes.add(new Change(Long.parseLong(words[1]), words[0].equals("+"), words[2], partitions));
    } else if (words[0].equals("joined")) {
      joinedNs.put(words[2], Long.parseLong(words[1]));
    }
  }

  /** Marks a member as dead, which releases its partitions. */
  synchronized void markDead(String member) {
    goneSinceNs.put(member, System.nanoTime());
  }

  /** Returns the time of the member's first assignment, or 0 if it has not joined. */
  synchronized long joinedNs(String member) {
    return joinedNs.getOrDefault(member, 0L);
  }

  /** Returns the time of the last ownership change. */
  synchronized long lastChangeNs() {
    return changes.stream().mapToLong(Change::atNs).max().orElse(0);
  }

  /** Returns the owner of each partition. */
  synchronized Map<Integer, String> owners() {
    var owners = new HashMap<Integer, String>();
    replay(owners);
    owners.values().removeIf(goneSinceNs::containsKey);
    return owners;
  }

  /** Returns the first partition that two members owned at the same time, if any. */
  synchronized Optional<String> conflict() {
    return replay(new HashMap<>());
  }

  private Optional<String> replay(Map<Integer, String> owners) {
    Optional<String> conflict = Optional.empty();
    for (Change c : changes.stream().sorted(Comparator.comparingLong(Change::atNs)).toList()) {
      for (int partition : c.partitions) {
        String owner = owners.get(partition);
        if (!c.taken) {
          owners.remove(partition, c.member);
          continue;
        }
        boolean free = owner == null || goneSinceNs.getOrDefault(owner, Long.MAX_VALUE) <= c.atNs;
        if (!free && conflict.isEmpty()) {
          conflict = Optional.of(partition + " is owned by both " + owner + " and " + c.member);
        }
        owners.put(partition, c.member);
      }
    }
    return conflict;
  }

  /**
   * Returns whether every partition has an owner and the members' partition counts differ by at
   * most one.
   */
  boolean isBalanced(int partitions, int members) {
    var counts = new HashMap<String, Integer>();
    owners().values().forEach(m -> counts.merge(m, 1, Integer::sum));
    int sum = counts.values().stream().mapToInt(Integer::intValue).sum();
    return sum == partitions
        && counts.size() == members
        && counts.values().stream().allMatch(n -> n >= partitions / members)
        && counts.values().stream().allMatch(n -> n <= -Math.floorDiv(-partitions, members));
  }
}
