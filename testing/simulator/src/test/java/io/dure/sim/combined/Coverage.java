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
    REJECTED_COMBINATIONS
  }

  private static final String PAIR = " + ";
  private static final List<String> SUBJECTS =
      Stream.<Enum<?>>concat(Stream.of(Feature.values()), Stream.of(Move.values()))
          .map(Coverage::label)
          .toList();

  private final Set<String> subjects = new HashSet<>();
  private final SortedMap<String, Long> cases = new TreeMap<>();

  void count(Feature feature) {
    subjects.add(label(feature));
  }

  void count(Move move) {
    subjects.add(label(move));
  }

  void count(Case reached) {
    cases.merge(label(reached), 1L, Long::sum);
  }

  private static String label(Enum<?> value) {
    return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Returns the cases, and 1 for each pair of the features and moves that have occurred. */
  SortedMap<String, Long> counts() {
    SortedMap<String, Long> counts = new TreeMap<>(cases);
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

  /** Returns the pairs and cases that are not in the counts of some runs. */
  static List<String> missing(Map<String, Long> counts) {
    return Stream.concat(pairsOf(SUBJECTS).stream(), Stream.of(Case.values()).map(Coverage::label))
        .filter(it -> !counts.containsKey(it))
        .toList();
  }

  static SortedMap<String, Long> withoutPairs(Map<String, Long> counts) {
    SortedMap<String, Long> others = new TreeMap<>(counts);
    others.keySet().removeIf(it -> it.contains(PAIR));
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
    List<String> missing = missing(counts);
    lines.add(
        missing.isEmpty()
            ? "all %d pairs and all cases have occurred".formatted(pairsOf(SUBJECTS).size())
            : "missing: " + String.join(", ", missing));
    return lines;
  }
}
