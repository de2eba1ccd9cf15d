package io.dure.broker.group;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupSettings;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.loop.ShareReporter;

/**
 * The group coordinators of this node: one for each partition of {@code __consumer_offsets} that
 * this node leads. Callable from any thread.
 */
public final class GroupShards extends Coordinators<GroupCommand<?>, GroupAnswer> {
  private static final String ADVICE =
      "Each partition has an equal part of the share. New groups are rejected with"
          + " POLICY_VIOLATION, and then additional offsets, members and assigned partitions."
          + " Delete unused groups (dure group delete), or give all brokers a larger heap.";

  public GroupShards(Cluster cluster, GroupSettings settings, MemoryAccounts memory, Clock clock) {
    super(
        InternalTopics.OFFSETS,
        cluster,
        clock,
        new ShareReporter(memory, MemoryShare.GROUPS, clock, ADVICE),
        context -> new GroupCore(settings, cluster.self(), context.memory()));
  }
}
