package io.dure.sim.mirror;

import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** Counts the cases that a run reaches. */
final class Coverage {
  enum Case {
    COPIED_BATCHES,
    COPIED_MARKERS,
    EMPTIED_MARKERS,
    FILLED_GAPS,
    STARTS_INSIDE_A_BATCH,
    STARTS_BEYOND_31_BITS,
    CUT_BATCHES,
    LOST_SESSIONS,
    STOPS_AFTER_TRUNCATION,
    STOPS_AFTER_RECREATION,
    STOPS_AFTER_DELETION,
    STOPS_AFTER_COMPACTION,
    STOPS_AFTER_CORRUPTION,
    SKIPPED_RANGES,
    ERASED_TOPICS,
    ADDED_PARTITIONS,
    ABANDONED_SEALS,
    PROMOTED_TOPICS,
    FAILED_OVER_TOPICS,
    SWITCHES_DURING_FAULTS,
    ABORTED_TRANSACTIONS,
    CAPPED_OFFSETS,
    EQUAL_OFFSETS,
    REJECTED_WRITES,
    STORED_WRITES,
    EQUAL_VERIFICATIONS,
    UNKNOWN_LAGS;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final SortedMap<String, Long> counts = new TreeMap<>();

  void count(Case reached) {
    counts.merge(reached.label(), 1L, Long::sum);
  }

  SortedMap<String, Long> counts() {
    return counts;
  }
}
