package io.dure.durability;

import io.dure.durability.Evidence.Unflushed;
import io.dure.replication.ReplicaState;
import java.util.Optional;

/**
 * The decision table that determines whether a replica is complete. Each constant is a row, and the
 * first row that matches the {@link Evidence} applies. The table is shown in
 * docs/design/durability.md.
 */
public enum Completeness {
  LOG_DAMAGED(Verdict.INCOMPLETE),
  LOG_TOO_SHORT(Verdict.INCOMPLETE),
  STORED_AS_INCOMPLETE(Verdict.INCOMPLETE),
  JOURNAL_DAMAGED(Verdict.TAIL_LOST),
  ACKNOWLEDGED_FROM_MEMORY(Verdict.TAIL_LOST),
  STORED_AS_TAIL_LOST(Verdict.TAIL_LOST),
  UNCLEAN_STOP(Verdict.UNVERIFIED),
  CLEAN_STOP(Verdict.COMPLETE);

  private final Verdict verdict;

  Completeness(Verdict verdict) {
    this.verdict = verdict;
  }

  /** Returns the first matching row. */
  public static Completeness of(Evidence evidence) {
    for (Completeness row : values()) {
      if (row.matches(evidence)) {
        return row;
      }
    }
    throw new AssertionError("the last row must match all evidence");
  }

  /**
   * Returns why the replica may lack records that it has acknowledged; empty if there is no
   * evidence of a loss.
   */
  public static Optional<String> loss(Evidence evidence) {
    Completeness row = of(evidence);
    return row.verdict.excludes() ? Optional.of(row.reason(evidence)) : Optional.empty();
  }

  private boolean matches(Evidence evidence) {
    return switch (this) {
      case LOG_DAMAGED -> evidence.damage().isPresent();
      case LOG_TOO_SHORT -> evidence.logEnd() < evidence.storedEnd();
      case STORED_AS_INCOMPLETE -> evidence.state().joinedEpoch() == ReplicaState.INCOMPLETE;
      case JOURNAL_DAMAGED -> evidence.unflushed() == Unflushed.JOURNAL_DAMAGED;
      case ACKNOWLEDGED_FROM_MEMORY -> evidence.unflushed() == Unflushed.MEMORY;
      case STORED_AS_TAIL_LOST -> evidence.state().isIncomplete();
      case UNCLEAN_STOP -> !evidence.stoppedCleanly();
      case CLEAN_STOP -> true;
    };
  }

  public Verdict verdict() {
    return verdict;
  }

  /** Returns the reason for the verdict, as text for operators. */
  private String reason(Evidence evidence) {
    return switch (this) {
      case LOG_DAMAGED -> evidence.damage().orElseThrow();
      case LOG_TOO_SHORT ->
          "the log ends at offset %d, but had previously reached offset %d"
              .formatted(evidence.logEnd(), evidence.storedEnd());
      case STORED_AS_INCOMPLETE, STORED_AS_TAIL_LOST ->
          "the data directory lost data earlier, or is not the directory that this broker"
              + " last used";
      case JOURNAL_DAMAGED -> "its newest records were in the journal, which is damaged";
      case ACKNOWLEDGED_FROM_MEMORY ->
          "the broker did not stop cleanly, and may have acknowledged records that were not flushed";
      case UNCLEAN_STOP -> "the broker did not stop cleanly";
      case CLEAN_STOP -> "the broker stopped cleanly";
    };
  }
}
