package io.dure.group.member;

import java.util.HashMap;
import java.util.Map;

/**
 * The partitions that each member last reported as owned to this coordinator. A new coordinator
 * starts with no reports.
 *
 * <p>A member processes one assignment at a time while it keeps sending heartbeats, and reports the
 * last assignment that it has completed. It may therefore still be about to start consuming a
 * partition that is assigned but not reported. A reported partition is owned until a later report
 * omits it.
 */
final class ReportedOwnership<K extends Comparable<K>> {
  private final Map<String, PartitionSet<K>> last = new HashMap<>();

  /**
   * Stores the report, omitting partitions that are not assigned to the member in order to bound
   * its size.
   */
  void update(Participant<K> member, PartitionSet<K> owned) {
    PartitionSet<K> held = member.memberAssignment().held();
    last.put(member.id(), held.containsAll(owned) ? owned : owned.and(held));
  }

  boolean hasReport(String memberId) {
    return last.containsKey(memberId);
  }

  PartitionSet<K> of(String memberId) {
    return last.getOrDefault(memberId, PartitionSet.none());
  }

  void forget(String memberId) {
    last.remove(memberId);
  }
}
