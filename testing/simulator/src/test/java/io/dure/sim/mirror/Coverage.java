package io.dure.sim.mirror;

import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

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
    EQUAL_QUEUES,
    DELETED_OFFSETS,
    DELETED_QUEUES,
    EXAMINED_TRANSACTIONS,
    HANGING_TRANSACTIONS,
    REJECTED_WRITES,
    STORED_WRITES,
    EQUAL_VERIFICATIONS,
    UNKNOWN_LAGS,
    REPORTS_IN_SYNC,
    COMPLETE_FAILOVERS,
    COMPACTED_COPIES,
    THROTTLED_FETCHES,
    ENDED_COMPACTIONS,
    FETCHES_IN_END_GAPS,
    REPORTED_END_GAPS,
    EXACT_PROMOTIONS,
    ACCEPTED_DIFFERENCES,
    DENIED_READS,
    DENIED_TOPICS,
    DENIED_SETTINGS,
    DENIED_GROUPS,
    DENIED_ACLS,
    REUSED_EPOCHS,
    HIDDEN_PENDING_OFFSETS,
    COMMITS_AHEAD_OF_THE_SOURCE,
    RECREATIONS_BETWEEN_READS;

    String label() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
  }

  private final SortedMap<String, Long> counts = new TreeMap<>();

  void count(Case reached) {
    counts.merge(reached.label(), 1L, Long::sum);
  }

  /** Counts a promotion in a run with this misbehavior. */
  void countPromotion(Misbehavior despite) {
    counts.merge(promotionLabel(despite), 1L, Long::sum);
  }

  private static String promotionLabel(Misbehavior despite) {
    return "promoted despite " + despite.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }

  /** Returns the labels of everything that a long series of runs must reach. */
  static List<String> allLabels() {
    return Stream.concat(
            Stream.of(Case.values()).map(Case::label),
            Stream.of(Misbehavior.values()).map(Coverage::promotionLabel))
        .toList();
  }

  SortedMap<String, Long> counts() {
    return counts;
  }
}
