package io.dure.group.consumer;

import java.util.HashMap;
import java.util.Map;

/**
 * The partitions that each member last reported as owned, as far as this coordinator received it. A
 * new coordinator starts without any.
 *
 * <p>A member works on one assignment at a time while it keeps sending heartbeats, and it reports
 * the last one that it has completed. So it may still be about to take a partition that was
 * assigned and is not reported. A reported partition is owned until a report lacks it.
 */
final class ReportedOwnership {
  private final Map<String, PartitionSet> last = new HashMap<>();

  /** Stores the report without partitions that the member does not hold, which bounds its size. */
  void heard(ConsumerMember member, PartitionSet owned) {
    PartitionSet held = member.memberAssignment().held();
    last.put(member.id(), held.containsAll(owned) ? owned : owned.and(held));
  }

  boolean knows(String memberId) {
    return last.containsKey(memberId);
  }

  PartitionSet of(String memberId) {
    return last.getOrDefault(memberId, PartitionSet.NONE);
  }

  void forget(String memberId) {
    last.remove(memberId);
  }
}
