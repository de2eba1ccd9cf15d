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

  /** Number of records committed before {@code epoch}. */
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
  boolean take(SimLog log, long offset, int committedIn) {
    if (offset < entries.size()) {
      return same(offset, log.epochAt(offset), log.valueAt(offset));
    }
    if (offset > entries.size()) {
      return false;
    }
    entries.add(new Entry(log.epochAt(offset), log.valueAt(offset), committedIn));
    return true;
  }

  /** The voters according to the records below {@code end}; empty if they are the founders. */
  Optional<List<NodeId>> voters(long end) {
    for (long offset = Math.min(end, entries.size()) - 1; offset >= 0; offset--) {
      if (VoterValues.isOne(at(offset).value())) {
        return Optional.of(VoterValues.voters(at(offset).value()));
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the end (exclusive) of the committed records that a log has. Records before the start
   * of the log count.
   */
  long heldBy(SimLog log, long from) {
    long at = Math.max(log.start(), from);
    while (at < entries.size() && at < log.end() && same(at, log.epochAt(at), log.valueAt(at))) {
      at++;
    }
    return Math.min(at, entries.size());
  }

  long heldBy(SimLog.Content content) {
    return heldBy(content, 0);
  }

  long heldBy(SimLog.Content content, long from) {
    long at = Math.max(content.start(), from);
    while (at < entries.size()
        && at < content.end()
        && same(at, content.epochs()[(int) at], content.values()[(int) at])) {
      at++;
    }
    return Math.min(at, entries.size());
  }

  private boolean same(long offset, int epoch, long value) {
    Entry entry = entries.get((int) offset);
    return entry.epoch() == epoch && entry.value() == value;
  }
}
