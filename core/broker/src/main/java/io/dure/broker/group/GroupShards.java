package io.dure.broker.group;

import io.dure.base.Clock;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.memory.Budget;
import io.dure.memory.MemoryBudgets;

/**
 * The group coordinators on this node, one for each partition of {@code __consumer_offsets} that
 * this node leads. Thread-safe.
 */
public final class GroupShards extends Coordinators<GroupCommand<?>, GroupResponse> {

  public GroupShards(Cluster cluster, GroupSettings settings, MemoryBudgets memory, Clock clock) {
    super(
        InternalTopics.OFFSETS,
        cluster,
        clock,
        memory.of(Budget.GROUPS),
        context -> new GroupCore(settings, cluster.self(), context.memory()));
  }
}
