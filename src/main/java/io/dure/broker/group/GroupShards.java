package io.dure.broker.group;

import io.dure.base.Clock;
import io.dure.base.MemoryShare;
import io.dure.base.PartitionId;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.Coordinators;
import io.dure.broker.coordinator.VerifiedTransaction;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.InternalTopics;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.GroupSettings;
import io.dure.log.format.TxnMarker;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.loop.ShareReporter;
import io.dure.runtime.partition.api.Partitions;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The group coordinators of this node: one for each partition of {@code __consumer_offsets} that
 * this node leads. Callable from any thread.
 */
public final class GroupShards implements Partitions.LeadershipListener {
  private static final String ADVICE =
      "Each partition has an equal part of the share. New groups are rejected with"
          + " POLICY_VIOLATION, and then additional offsets, members and assigned partitions."
          + " Delete unused groups (dure group delete), or give all brokers a larger heap.";

  private final Coordinators<GroupCommand<?>, GroupAnswer> coordinators;

  public GroupShards(Cluster cluster, GroupSettings settings, MemoryAccounts memory, Clock clock) {
    this.coordinators =
        new Coordinators<>(
            InternalTopics.OFFSETS,
            cluster,
            clock,
            new ShareReporter(memory, MemoryShare.GROUPS, clock, ADVICE),
            context -> new GroupCore(settings, cluster.self(), context.memory()));
  }

  /**
   * Submits a command to the coordinator of its group. The reply comes exactly once, on {@code
   * caller}; a join or a sync may have to wait for other members.
   */
  public <A extends GroupAnswer> void submit(
      String groupId, GroupCommand<A> command, Loop caller, Consumer<CoordinatorReply<A>> done) {
    coordinators.submit(
        groupId, command, caller, coordinatorReply -> done.accept(typed(coordinatorReply)));
  }

  @SuppressWarnings("unchecked") // a command's type says which answer it gets
  private static <A extends GroupAnswer> CoordinatorReply<A> typed(
      CoordinatorReply<GroupAnswer> coordinatorReply) {
    return (CoordinatorReply<A>) coordinatorReply;
  }

  /** Like {@link #submit}, for the coordinator on the given partition. */
  public <A extends GroupAnswer> void submit(
      int partition, GroupCommand<A> command, Loop caller, Consumer<CoordinatorReply<A>> done) {
    coordinators.submit(
        partition, command, caller, coordinatorReply -> done.accept(typed(coordinatorReply)));
  }

  /** Like {@link #submit}, but the resulting records become part of a producer's transaction. */
  <A extends GroupAnswer> void submit(
      String groupId,
      GroupCommand<A> command,
      VerifiedTransaction pass,
      Loop caller,
      Consumer<CoordinatorReply<A>> done) {
    coordinators.submit(
        groupId, command, pass, caller, coordinatorReply -> done.accept(typed(coordinatorReply)));
  }

  /**
   * Tells whether a producer's transaction is open on the partition that stores the group, or has
   * to be confirmed first.
   */
  void prepare(
      String groupId,
      long producerId,
      short producerEpoch,
      Loop caller,
      Consumer<CoordinatorReply<Partitions.Preparation>> done) {
    coordinators.prepare(groupId, producerId, producerEpoch, caller, done);
  }

  /**
   * The partition that stores a group, by Kafka's hash rule; empty while the topic does not exist.
   */
  public Optional<PartitionId> coordinatorOf(String groupId) {
    return coordinators.coordinatorOf(groupId);
  }

  /** Indexes of the partitions whose coordinators are on this node. */
  Set<Integer> here() {
    return coordinators.here();
  }

  @Override
  public void opened(PartitionId partition, int epoch, Partitions.LedPartition log) {
    coordinators.opened(partition, epoch, log);
  }

  @Override
  public void resigned(PartitionId partition, int epoch) {
    coordinators.resigned(partition, epoch);
  }

  @Override
  public void markerCommitted(PartitionId partition, TxnMarker marker, long offset) {
    coordinators.markerCommitted(partition, marker, offset);
  }

  @Override
  public void tick(PartitionId partition, long nowMs) {
    coordinators.tick(partition, nowMs);
  }
}
