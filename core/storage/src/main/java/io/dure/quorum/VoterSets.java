package io.dure.quorum;

import io.dure.base.Check;
import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * The voters according to the metadata log of one node. A set takes effect as soon as its record is
 * in the log, committed or not, and only for as long as the record remains there (Ongaro's thesis,
 * 4.1). Mutable; owned by the node's {@link Quorum}.
 *
 * <p>Committed records never change, so only later changes are tracked individually.
 *
 * <p>A node can be a candidate if it belongs to any set that may still apply.
 */
public final class VoterSets {
  /**
   * A record of the log that lists all voters.
   *
   * @param offset the record's offset
   */
  public record Change(long offset, List<NodeId> voters) {
    public Change {
      voters = voters.stream().sorted().distinct().toList();
      Check.that(!voters.isEmpty(), "the voter set is empty");
    }
  }

  private final List<Change> uncommitted = new ArrayList<>(2);
  private List<NodeId> settled;
  private long settledEnd;

  /**
   * @param voters the voters as of {@code end} (exclusive), below which all records are committed:
   *     the voters of a snapshot, or the initial voters at offset 0
   */
  public VoterSets(List<NodeId> voters, long end) {
    this.settled = new Change(end, voters).voters();
    this.settledEnd = end;
  }

  /** Returns the current voters, sorted. */
  public List<NodeId> newest() {
    return uncommitted.isEmpty() ? settled : uncommitted.getLast().voters();
  }

  /** Returns whether the newest set is known to be committed. */
  public boolean isSettled() {
    return uncommitted.isEmpty();
  }

  /**
   * Returns whether the node is a voter, or was a voter in a set that a truncation may still
   * restore.
   */
  boolean mayBeVoter(NodeId node) {
    return settled.contains(node)
        || uncommitted.stream().anyMatch(change -> change.voters().contains(node));
  }

  /** Records an appended change. Changes must be passed in log order. */
  public void appended(Change change) {
    if (change.offset() >= settledEnd) {
      Check.that(
          uncommitted.isEmpty() || uncommitted.getLast().offset() < change.offset(),
          "the voter change at offset %d is a duplicate or out of order",
          change.offset(),
          0);
      uncommitted.add(change);
    }
  }

  /** Discards the changes at or after {@code end}, to which the log was truncated. */
  void truncateTo(long end) {
    uncommitted.removeIf(change -> change.offset() >= end);
  }

  /**
   * Records that the whole log was discarded and restarts at {@code start}. The voters as of that
   * offset must already be known.
   */
  void resetTo(long start) {
    Check.that(
        start <= settledEnd,
        "the log starts at offset %d, but the voters are known only up to offset %d",
        start,
        settledEnd);
    uncommitted.clear();
  }

  void committedTo(long end) {
    while (!uncommitted.isEmpty() && uncommitted.getFirst().offset() < end) {
      settled = uncommitted.removeFirst().voters();
    }
    settledEnd = Math.max(settledEnd, end);
  }

  /** Records the voters as of {@code end} (exclusive), taken from a snapshot. */
  void onSnapshot(List<NodeId> voters, long end) {
    if (end > settledEnd) {
      settled = new Change(end, voters).voters();
      uncommitted.removeIf(change -> change.offset() < end);
      settledEnd = end;
    }
  }

  /** Returns whether {@code next} equals the current set or differs from it by one node. */
  boolean differsByAtMostOne(List<NodeId> next) {
    List<NodeId> now = newest();
    long removed = now.stream().filter(node -> !next.contains(node)).count();
    long added = next.stream().filter(node -> !now.contains(node)).count();
    return removed + added <= 1;
  }

  @Override
  public String toString() {
    return settled
        + " up to offset "
        + settledEnd
        + (uncommitted.isEmpty() ? "" : ", then " + uncommitted);
  }
}
