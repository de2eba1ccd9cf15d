package io.dure.group;

import io.dure.memory.Applications;
import io.dure.memory.MemoryBudget;
import java.util.Optional;

/**
 * While a shard is nearly full, deletes the groups that have neither members nor offsets, and
 * reports the largest application. Offsets are never evicted, because their consumer would skip or
 * repeat records. Confined to its shard.
 *
 * <p>The deletions begin above 75 % of the shard's memory. Share groups are not deleted.
 */
final class AbandonedGroups {
  private static final long CHECK_INTERVAL_MS = 5_000;

  private final GroupTable table;
  private final MemoryBudget memory;
  private final int maxGroups;
  private long nextCheckMs = Long.MIN_VALUE;

  AbandonedGroups(GroupTable table, MemoryBudget memory, int maxGroups) {
    this.table = table;
    this.memory = memory;
    this.maxGroups = maxGroups;
  }

  void check(GroupDecisionBuilder decision) {
    if (!memory.isNearlyFull(0) && table.size() <= maxGroups - maxGroups / 4) {
      memory.setApplications(Optional.empty());
    } else if (decision.nowMs() >= nextCheckMs) {
      nextCheckMs = decision.nowMs() + CHECK_INTERVAL_MS;
      var applications = new Applications();
      for (Group group : table.all()) {
        if (group.isEmpty() && group.offsets().isEmpty() && group.pendingCount() == 0) {
          GroupAdminRules.deleteGroup(group, decision);
          memory.countEvictions(1);
        } else {
          applications.add(group.id(), group.countedBytes());
        }
      }
      memory.setApplications(Optional.of(applications));
    }
  }
}
