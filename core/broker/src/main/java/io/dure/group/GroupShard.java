package io.dure.group;

import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.coordinator.Decision;
import io.dure.group.classic.JoinGroupRules;
import io.dure.group.classic.LeaveGroupRules;
import io.dure.group.classic.Rebalance;
import io.dure.group.classic.SyncGroupRules;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import java.util.Optional;

/**
 * The state machine for the groups in one partition of {@code __consumer_offsets}. Its inputs are
 * commands and time; its outputs are records and replies. Confined to the event loop of its
 * partition, and rebuilt by replaying the partition's log.
 *
 * <pre>
 *   new ── apply(record) … ──▶ resume(now) ── decide(command), tick(now) … ──▶ dropped
 * </pre>
 *
 * <p>The reply to a JoinGroup or SyncGroup may be part of a later decision, because a member waits
 * for the other members. The shard uses no clock and no random numbers, so the same commands at the
 * same times produce the same decisions.
 */
public final class GroupShard {
  private final GroupSettings settings;
  private final GroupTable table;
  private final MemoryBudget memory;
  private final GroupClusterView groupClusterView;
  private final ConsumerGroups consumers;
  private final StreamsGroups streams;
  private final ClassicBridge bridge;
  private final ShareBridge shares;
  private final JoinGroupRules joinGroupRules;
  private final SyncGroupRules syncGroupRules;
  private final LeaveGroupRules leaveGroupRules;
  private final OffsetSlots slots;
  private final Offsets offsets;
  private final OffsetCopies offsetCopies;
  private final GroupAdminRules groupAdminRules;
  private final OffsetExpiry offsetExpiry;
  private final AbandonedGroups abandonedGroups;
  private final Rebalance rebalance;
  private long nextExpiryMs = Long.MAX_VALUE;

  /**
   * Creates an empty shard.
   *
   * @param self the broker that leads the partition
   * @param memory limits what requests may add; replayed records are only counted
   */
  public GroupShard(GroupSettings settings, NodeId self, MemoryBudget memory) {
    this.memory = memory;
    this.table = new GroupTable(memory);
    this.settings = settings;
    rebalance = new Rebalance(settings);
    groupClusterView = new GroupClusterView(settings, self, memory);
    var conversion = new Conversion(table, groupClusterView, rebalance);
    consumers = new ConsumerGroups(table, settings, groupClusterView, conversion);
    bridge = new ClassicBridge(table, groupClusterView, conversion);
    joinGroupRules = new JoinGroupRules(table, settings, rebalance, bridge);
    syncGroupRules = new SyncGroupRules(table, settings, rebalance);
    leaveGroupRules = new LeaveGroupRules(table, rebalance);
    slots = new OffsetSlots(table);
    offsets = new Offsets(table, settings, slots);
    offsetCopies = new OffsetCopies(table, settings, offsets, slots);
    shares = new ShareBridge(table, settings);
    streams = new StreamsGroups(table, settings, memory);
    groupAdminRules = new GroupAdminRules(table, shares, streams);
    offsetExpiry = new OffsetExpiry(table, settings, groupClusterView);
    abandonedGroups = new AbandonedGroups(table, memory, settings.maxGroups());
  }

  /**
   * Applies a record during log replay. Must not be called after {@link #resume}, because records
   * produced by later decisions are already applied.
   */
  public void apply(GroupRecord record) {
    table.apply(record);
  }

  /**
   * Completes a producer's transaction according to its marker in the log. During replay this is
   * called at the marker's position among the records; afterwards it is called as soon as the
   * marker is committed.
   */
  public void endTransaction(long producerId, boolean commit) {
    table.complete(producerId, commit);
  }

  /**
   * Finishes the replay. Every member's session timer is reset, as if the member had just sent a
   * heartbeat.
   */
  public Decision<GroupRecord, GroupResponse, Void> resume(ClusterImage image, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
    memory.markLoaded();
    groupClusterView.update(image);
    slots.onImage(image);
    streams.onImage(image);
    streams.onResume(decision);
    consumers.onResume(decision);
    shares.onImage(image);
    shares.onResume(decision);
    for (Group group : table.all()) {
      group.members().forEach(m -> decision.expect(group, m, m.sessionTimeoutMs()));
      if (group.size() > settings.maxMembers() || group.lacksLeader()) {
        rebalance.prepare(group, decision);
        table.recountMembers(group.id());
      }
    }
    return decision.done();
  }

  /**
   * Handles a new cluster image. KIP-848 groups whose topics have changed bump their epoch; if
   * there is too much work, the remainder is deferred to later ticks.
   */
  public Decision<GroupRecord, GroupResponse, Void> onImage(ClusterImage image, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    if (groupClusterView.update(image)) {
      slots.onImage(image);
      shares.onImage(image);
      streams.onImage(image);
      consumers.onTopics();
      consumers.refreshTopics(decision);
    }
    return decision.done();
  }

  /** Processes a command. The reply for {@code ticket} is part of this decision or a later one. */
  public Decision<GroupRecord, GroupResponse, Void> decide(
      long ticket, GroupCommand<?> command, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    if (isDeletion(command)) {
      onTime(decision);
    }
    streams.vacateFor(command, decision);
    shares
        .intercept(command, decision)
        .ifPresentOrElse(
            response -> decision.reply(ticket, response),
            () -> dispatch(ticket, command, decision));
    changedMembership(command).ifPresent(table::recountMembers);
    return decision.done();
  }

  private void dispatch(long ticket, GroupCommand<?> command, GroupDecisionBuilder decision) {
    switch (command) {
      case GroupCommand.OfShare<?> c -> shares.decide(ticket, c, decision);
      case GroupCommand.ConsumerHeartbeat c -> consumers.heartbeat(ticket, c, decision);
      case GroupCommand.OfStreams c ->
          decision.reply(ticket, new GroupResponse.OfStreams(streams.heartbeat(c, decision)));
      case GroupCommand.StreamsDescribe c ->
          decision.reply(ticket, new GroupResponse.StreamsDescribed(streams.describe(c)));
      case GroupCommand.ConnectionLost c -> {
        streams.connectionLost(c, decision);
        decision.reply(ticket, new GroupResponse.Noted());
      }
      case GroupCommand.ConsumerDescribe c -> consumers.describe(ticket, c, decision);
      case GroupCommand.Join c -> joinGroupRules.join(ticket, c, decision);
      case GroupCommand.Sync c ->
          bridge
              .nonEmptyConsumerGroup(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.sync(ticket, g, c, decision),
                  () -> syncGroupRules.sync(ticket, c, decision));
      case GroupCommand.Heartbeat c ->
          bridge
              .nonEmptyConsumerGroup(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.heartbeat(ticket, g, c, decision),
                  () -> syncGroupRules.heartbeat(ticket, c, decision));
      case GroupCommand.Leave c ->
          bridge
              .nonEmptyConsumerGroup(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.leave(ticket, g, c, decision),
                  () -> leaveGroupRules.leave(ticket, c, decision));
      case GroupCommand.CommitOffsets c -> offsets.commit(ticket, c, decision);
      case GroupCommand.CommitInTransaction c -> offsets.commitInTransaction(ticket, c, decision);
      case GroupCommand.FetchOffsets c -> offsets.fetch(ticket, c, decision);
      case GroupCommand.FetchAllOffsets c -> offsets.fetchAll(ticket, c, decision);
      case GroupCommand.DeleteOffsets c -> offsets.delete(ticket, c, decision);
      case GroupCommand.CopyOffsets c -> decision.reply(ticket, offsetCopies.copy(c, decision));
      case GroupCommand.DeleteCopies c -> {
        offsetCopies.delete(c.copy(), decision);
        decision.reply(ticket, new GroupResponse.Noted());
      }
      case GroupCommand.ListLocalOffsets c -> decision.reply(ticket, offsetCopies.list(c.topics()));
      case GroupCommand.RestoreOffsets c ->
          decision.reply(ticket, offsetCopies.restore(c, decision));
      case GroupCommand.DescribeUse c ->
          decision.reply(ticket, new GroupResponse.Used(GroupTopics.use(table, c)));
      case GroupCommand.ForgetMissingTopics c -> {
        shares.forgetErasedTopics(decision);
        offsets.deleteForMissingTopics(ticket, c, decision);
      }
      case GroupCommand.Describe c -> groupAdminRules.describe(ticket, c, decision);
      case GroupCommand.ListGroups c -> groupAdminRules.list(ticket, c, decision);
      case GroupCommand.DeleteGroup c -> groupAdminRules.delete(ticket, c, decision);
    }
  }

  /** Returns the group whose classic members the command may change without writing a record. */
  private static Optional<String> changedMembership(GroupCommand<?> command) {
    return switch (command) {
      case GroupCommand.Join c -> Optional.of(c.groupId());
      case GroupCommand.Sync c -> Optional.of(c.groupId());
      case GroupCommand.Leave c -> Optional.of(c.groupId());
      default -> Optional.empty();
    };
  }

  /**
   * Returns whether the command is an administrative deletion. Expired members must not block a
   * deletion, even if no tick has run since they expired. For all other commands, only ticks remove
   * members, so a late member remains in the group if its request arrives before the next tick.
   */
  private static boolean isDeletion(GroupCommand<?> command) {
    return command instanceof GroupCommand.DeleteGroup
        || command instanceof GroupCommand.DeleteOffsets;
  }

  /** Removes expired members, completes phases that have timed out, and deletes expired offsets. */
  public Decision<GroupRecord, GroupResponse, Void> tick(Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    onTime(decision);
    consumers.refreshTopics(decision);
    abandonedGroups.check(decision);
    slots.settle(decision);
    if (now.nowMs() >= nextExpiryMs) {
      nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
      if (now.wallIsPlausible()) {
        offsetExpiry.check(decision);
      }
    }
    return decision.done();
  }

  private void onTime(GroupDecisionBuilder decision) {
    shares.onTime(decision);
    for (Group group : table.due(decision.nowMs())) {
      leaveGroupRules.onTime(group, decision);
      group.consumer().ifPresent(g -> consumers.onTime(g, decision));
      group.streams().ifPresent(g -> streams.onTime(g, decision));
      table.recountMembers(group.id());
    }
  }
}
