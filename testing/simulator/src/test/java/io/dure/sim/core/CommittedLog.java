package io.dure.sim.core;

import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * All records that any replica ever regarded as committed, in order. Kept by the simulation; the
 * cores do not see it.
 */
final class CommittedLog {
  /**
   * One record.
   *
   * @param committedIn the epoch in which a replica first regarded it as committed
   */
  record Entry(int epoch, long value, int committedIn) {}

  private final List<Entry> entries = new ArrayList<>();

  long end() {
    return entries.size();
  }

  Entry at(long offset) {
    return entries.get((int) offset);
  }

  /** Returns the number of records committed before {@code epoch}. */
  long endBefore(int epoch) {
    int end = entries.size();
    while (end > 0 && entries.get(end - 1).committedIn() >= epoch) {
      end--;
    }
    return end;
  }

  /**
   * Adds the record at {@code offset}, or compares it with the known one. Returns false if they
   * differ.
   */
  boolean addOrVerify(SimLog log, long offset, int committedIn) {
    if (offset < entries.size()) {
      return matches(offset, log.epochAt(offset), log.valueAt(offset));
    }
    if (offset > entries.size()) {
      return false;
    }
    entries.add(new Entry(log.epochAt(offset), log.valueAt(offset), committedIn));
    return true;
  }

  /**
   * Returns the voters according to the records below {@code end}, or empty if the initial voters
   * still apply.
   */
  Optional<List<NodeId>> voters(long end) {
    for (long offset = Math.min(end, entries.size()) - 1; offset >= 0; offset--) {
      if (VoterValues.isVoterChange(at(offset).value())) {
        return Optional.of(VoterValues.voters(at(offset).value()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the end (exclusive) of the committed prefix that a log contains. Records before the log
   * start offset count as contained.
   */
  long committedEndIn(SimLog log, long from) {
    long at = Math.max(log.start(), from);
    while (at < entries.size() && at < log.end() && matches(at, log.epochAt(at), log.valueAt(at))) {
      at++;
    }
    return Math.min(at, entries.size());
  }

  long committedEndIn(SimLog.Content content) {
    return committedEndIn(content, 0);
  }

  long committedEndIn(SimLog.Content content, long from) {
    long at = Math.max(content.start(), from);
    while (at < entries.size()
        && at < content.end()
        && matches(at, content.epochs()[(int) at], content.values()[(int) at])) {
      at++;
    }
    return Math.min(at, entries.size());
  }

  private boolean matches(long offset, int epoch, long value) {
    Entry entry = entries.get((int) offset);
    return entry.epoch() == epoch && entry.value() == value;
  }
}
