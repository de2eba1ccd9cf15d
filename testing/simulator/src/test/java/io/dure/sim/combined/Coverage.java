package io.dure.sim.combined;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The features, moves and cases that have had an effect in one run. */
final class Coverage {
  /** The interactions that a pair of features does not imply. */
  enum Case {
    REMOTE_DELIVERIES,
    DELAYED_DELIVERIES,
    RETRIES_AFTER_A_MOVE,
    DELIVERIES_IN_KEY_ORDER,
    DEAD_LETTERS,
    REDRIVES,
    REDRIVES_AFTER_A_MOVE,
    OFFLOADED_STANDBYS,
    GROUPS_DELETED_ON_THE_SOURCE,
    RECORDS_LOST_IN_A_MOVE,
    RESTORES_BESIDE_A_TOPIC,
    REJECTED_COMBINATIONS
  }

  private static final String PAIR = " + ";
  private static final String UNDER = " under ";
  private static final List<String> FEATURES =
      Stream.of(Feature.values()).map(Coverage::label).toList();
  private static final List<String> SUBJECTS =
      Stream.<Enum<?>>concat(Stream.of(Feature.values()), Stream.of(Move.values()))
          .map(Coverage::label)
          .toList();

  private final Set<String> subjects = new HashSet<>();
  private final SortedMap<String, Long> cases = new TreeMap<>();
  private final Map<String, Long> faults = new TreeMap<>();

  void count(Feature feature) {
    subjects.add(label(feature));
  }

  void count(Move move) {
    subjects.add(label(move));
  }

  void count(Case reached) {
    cases.merge(label(reached), 1L, Long::sum);
  }

  /** Counts the faults and throttled responses of a cluster, at the end of the run. */
  void count(Site site) {
    // The variants of a fault, which follow its name in parentheses, count as one kind.
    site.cluster
        .faultCounts()
        .forEach((name, count) -> faults.merge(name.replaceFirst(" [(].*", ""), count, Long::sum));
    if (site.brokers.throttledResponses() > 0) {
      count(Feature.QUOTAS);
    }
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /**
   * Returns all cases, and 0 or 1 for each pair of features and moves, and of a feature and a
   * fault.
   */
  SortedMap<String, Long> counts() {
    SortedMap<String, Long> counts = new TreeMap<>(cases);
    Stream.of(Case.values()).forEach(it -> counts.putIfAbsent(label(it), 0L));
    for (String feature : FEATURES) {
      faults.forEach((fault, count) ->
          counts.put(feature + UNDER + fault, subjects.contains(feature) && count > 0 ? 1L : 0L));
    }
    pairsOf(SUBJECTS).forEach(it -> counts.put(it, 0L));
    pairsOf(SUBJECTS.stream().filter(subjects::contains).toList())
        .forEach(it -> counts.put(it, 1L));
    return counts;
  }

  private static List<String> pairsOf(List<String> all) {
    List<String> pairs = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      for (String other : all.subList(i + 1, all.size())) {
        pairs.add(all.get(i) + PAIR + other);
      }
    }
    return pairs;
  }

  static SortedMap<String, Long> withoutPairs(Map<String, Long> counts) {
    SortedMap<String, Long> others = new TreeMap<>(counts);
    others.keySet().removeIf(it -> it.contains(PAIR) || it.contains(UNDER));
    return others;
  }

  /** Returns a table with the number of runs in which each pair has occurred. */
  static List<String> report(Map<String, Long> counts) {
    List<String> lines = new ArrayList<>();
    var header = new StringBuilder("%-13s".formatted("seeds with"));
    SUBJECTS.subList(0, SUBJECTS.size() - 1).forEach(it -> header.append(" %6.6s".formatted(it)));
    lines.add(header.toString());
    for (int row = 1; row < SUBJECTS.size(); row++) {
      var line = new StringBuilder("%-13s".formatted(SUBJECTS.get(row)));
      for (String column : SUBJECTS.subList(0, row)) {
        line.append(" %6d".formatted(counts.getOrDefault(column + PAIR + SUBJECTS.get(row), 0L)));
      }
      lines.add(line.toString());
    }
    lines.add("rejected for the same topic: compaction + tiering, compaction + delivery times");
    lines.addAll(faultTable(counts));
    return lines;
  }

  private static List<String> faultTable(Map<String, Long> counts) {
    var header = new StringBuilder("%-30s".formatted("seeds with"));
    FEATURES.forEach(it -> header.append(" %6.6s".formatted(it)));
    List<String> lines = new ArrayList<>(List.of(header.toString()));
    String prefix = FEATURES.getFirst() + UNDER;
    for (String key : counts.keySet()) {
      if (key.startsWith(prefix)) {
        String fault = key.substring(prefix.length());
        var line = new StringBuilder("%-30s".formatted(fault));
        FEATURES.forEach(it -> line.append(" %6d".formatted(counts.get(it + UNDER + fault))));
        lines.add(line.toString());
      }
    }
    return lines;
  }
}
