package io.dure.broker.group;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.loop.ShareReporter;

/**
 * The group coordinators on this node, one for each partition of {@code __consumer_offsets} that
 * this node leads. Thread-safe.
 */
public final class GroupShards extends Coordinators<GroupCommand<?>, GroupResponse> {
  private static final String ADVICE =
      "The share is divided equally among the partitions. New groups are rejected with"
          + " POLICY_VIOLATION first, followed by additional offsets, members and assigned"
          + " partitions. Delete unused groups (dure group delete), or increase the heap size of"
          + " all brokers.";

  public GroupShards(Cluster cluster, GroupSettings settings, MemoryAccounts memory, Clock clock) {
    super(
        InternalTopics.OFFSETS,
        cluster,
        clock,
        new ShareReporter(memory, MemoryShare.GROUPS, clock, ADVICE),
        context -> new GroupCore(settings, cluster.self(), context.memory()));
  }
}
