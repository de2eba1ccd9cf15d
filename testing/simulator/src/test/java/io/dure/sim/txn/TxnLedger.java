package io.dure.sim.txn;

import io.dure.sim.Violation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records, for each transaction, what it wrote, the outcome that its producer requested and
 * received, and what read-committed consumers have read.
 *
 * <p>Invariants: no record is visible if its transaction's commit was never requested or if the
 * transaction was reported as aborted. No record is read twice. At the end either all records of a
 * transaction are visible or none, and all records of a transaction reported as committed are
 * visible.
 */
final class TxnLedger {
  private static final class Entry {
    private final Set<String> written = new HashSet<>();
    private boolean commitRequested;
    private Optional<Boolean> reportedOutcome = Optional.empty();
    private int seen;
  }

  private final Map<Integer, Entry> entries = new HashMap<>();
  private final Set<String> seen = new HashSet<>();

  int begin() {
    entries.put(entries.size(), new Entry());
    return entries.size() - 1;
  }

  static String value(int transaction, int number) {
    return transaction + "/" + number;
  }

  void acknowledged(int transaction, String value) {
    entry(transaction).written.add(value);
  }

  void onCommitRequested(int transaction) {
    entry(transaction).commitRequested = true;
  }

  void reportedOutcome(int transaction, boolean committed) {
    Entry entry = entry(transaction);
    entry.reportedOutcome = Optional.of(committed);
    if (!committed && entry.seen > 0) {
      throw new Violation(
          "transaction " + transaction + " was reported as aborted after its records were read");
    }
  }

  void seen(String value) {
    int transaction = Integer.parseInt(value.substring(0, value.indexOf('/')));
    Entry entry = entry(transaction);
    if (!seen.add(value)) {
      throw new Violation(value + " was read twice");
    }
    if (!entry.commitRequested) {
      throw new Violation(
          value + " was read, but the commit of its transaction was never requested");
    }
    if (entry.reportedOutcome.filter(committed -> !committed).isPresent()) {
      throw new Violation(value + " was read, but its transaction was reported as aborted");
    }
    entry.seen++;
  }

  /**
   * Checks the transactions after all producers have finished and consumers have read everything.
   */
  void checkFinalState() {
    entries.forEach((transaction, entry) -> {
      boolean committed = entry.reportedOutcome.orElse(entry.seen > 0);
      if (committed) {
        for (String value : entry.written) {
          if (!seen.contains(value)) {
            throw new Violation(
                ("transaction %d is partially visible: %s is missing, of %d acknowledged"
                        + " records (reported outcome: %s)")
                    .formatted(transaction, value, entry.written.size(), entry.reportedOutcome));
          }
        }
      }
    });
  }

  long committed() {
    return entries.values().stream().filter(e -> e.reportedOutcome.orElse(false)).count();
  }

  long transactions() {
    return entries.size();
  }

  private Entry entry(int transaction) {
    return Optional.ofNullable(entries.get(transaction)).orElseThrow();
  }
}
