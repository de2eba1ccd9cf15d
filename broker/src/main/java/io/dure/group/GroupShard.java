package io.dure.group;

import io.dure.base.MemoryAllowance;
import io.dure.base.Moment;
import io.dure.base.NodeId;
import io.dure.coordinator.Decision;
import io.dure.metadata.ClusterImage;
import java.util.Optional;

/**
 * The groups of one partition of {@code __consumer_offsets}, as a state machine: commands and time
 * go in, records and replies come out. Confined to the event loop of its partition; rebuilt by
 * replaying the partition's log.
 *
 * <pre>
 *   new ── apply(record) … ──▶ resume(now) ── decide(command), tick(now) … ──▶ dropped
 * </pre>
 *
 * <p>The reply to a JoinGroup or SyncGroup may be part of a later decision, as a member waits for
 * the others. The shard uses no clock and no random numbers, so the same commands at the same times
 * give the same decisions.
 */
public final class GroupShard {
  private final GroupSettings settings;
  private final GroupTable table;
  private final MemoryAllowance memory;
  private final GroupClusterView groupClusterView;
  private final ConsumerGroups consumers;
  private final ClassicBridge bridge;
  private final JoinGroupRules joinGroupRules;
  private final SyncGroupRules syncGroupRules;
  private final LeaveGroupRules leaveGroupRules;
  private final Offsets offsets;
  private final GroupAdminRules groupAdminRules;
  private final OffsetExpiry offsetExpiry;
  private final Rebalance rebalance;
  private long nextExpiryMs = Long.MAX_VALUE;

  /** Creates a shard without a limit on its memory. */
  public GroupShard(GroupSettings settings, NodeId self) {
    this(settings, self, MemoryAllowance.unlimited());
  }

  /**
   * Creates an empty shard.
   *
   * @param self the broker that leads the partition
   * @param memory limits what requests may add; replayed records are only counted
   */
  public GroupShard(GroupSettings settings, NodeId self, MemoryAllowance memory) {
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
    offsets = new Offsets(table, settings);
    groupAdminRules = new GroupAdminRules(table);
    offsetExpiry = new OffsetExpiry(table, settings);
  }

  /**
   * Applies a record during the replay of the log. Must not be called after {@link #resume}, as
   * records decided later are already applied.
   */
  public void apply(GroupRecord record) {
    table.apply(record);
  }

  /**
   * Ends a producer's transaction, as its marker in the log says. The replay calls this at the
   * marker's position among the records; later it is called as soon as the marker is committed.
   */
  public void endTransaction(long producerId, boolean commit) {
    table.complete(producerId, commit);
  }

  /** Ends the replay. Every member's session begins anew, as if it had just sent a heartbeat. */
  public Decision<GroupRecord, GroupAnswer, Void> resume(ClusterImage image, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
    memory.markLoaded();
    groupClusterView.take(image);
    consumers.onResume(decision);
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
   * Takes a new image of the cluster. Groups of the new protocol whose topics changed begin a new
   * epoch; if that is much work, in later ticks.
   */
  public Decision<GroupRecord, GroupAnswer, Void> onImage(ClusterImage image, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    if (groupClusterView.take(image)) {
      consumers.onTopics();
      consumers.refreshTopics(decision);
    }
    return decision.done();
  }

  /** Decides on a command. The reply for {@code ticket} is in this decision or in a later one. */
  public Decision<GroupRecord, GroupAnswer, Void> decide(
      long ticket, GroupCommand<?> command, Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    if (deletes(command)) {
      onTime(decision);
    }
    switch (command) {
      case GroupCommand.ConsumerHeartbeat c -> consumers.beat(ticket, c, decision);
      case GroupCommand.ConnectionLost c -> consumers.connectionLost(ticket, c, decision);
      case GroupCommand.ConsumerDescribe c -> consumers.describe(ticket, c, decision);
      case GroupCommand.Join c -> joinGroupRules.join(ticket, c, decision);
      case GroupCommand.Sync c ->
          bridge
              .serves(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.sync(ticket, g, c, decision),
                  () -> syncGroupRules.sync(ticket, c, decision));
      case GroupCommand.Heartbeat c ->
          bridge
              .serves(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.heartbeat(ticket, g, c, decision),
                  () -> syncGroupRules.heartbeat(ticket, c, decision));
      case GroupCommand.Leave c ->
          bridge
              .serves(c.groupId())
              .ifPresentOrElse(
                  g -> bridge.leave(ticket, g, c, decision),
                  () -> leaveGroupRules.leave(ticket, c, decision));
      case GroupCommand.CommitOffsets c -> offsets.commit(ticket, c, decision);
      case GroupCommand.CommitInTransaction c -> offsets.commitInTransaction(ticket, c, decision);
      case GroupCommand.FetchOffsets c -> offsets.fetch(ticket, c, decision);
      case GroupCommand.FetchAllOffsets c -> offsets.fetchAll(ticket, c, decision);
      case GroupCommand.DeleteOffsets c -> offsets.delete(ticket, c, decision);
      case GroupCommand.ForgetMissingTopics c -> offsets.forgetMissing(ticket, c, decision);
      case GroupCommand.Describe c -> groupAdminRules.describe(ticket, c, decision);
      case GroupCommand.ListGroups c -> groupAdminRules.list(ticket, c, decision);
      case GroupCommand.DeleteGroup c -> groupAdminRules.delete(ticket, c, decision);
    }
    changedMembership(command).ifPresent(table::recountMembers);
    return decision.done();
  }

  /** The group whose classic members the command may change without a record. */
  private static Optional<String> changedMembership(GroupCommand<?> command) {
    return switch (command) {
      case GroupCommand.Join c -> Optional.of(c.groupId());
      case GroupCommand.Sync c -> Optional.of(c.groupId());
      case GroupCommand.Leave c -> Optional.of(c.groupId());
      default -> Optional.empty();
    };
  }

  /**
   * Returns whether the command is an administrator's deletion. Expired members must not block one,
   * even if no tick has come since they expired. For other commands only ticks remove members: one
   * that is late but sends its request before the next tick stays.
   */
  private static boolean deletes(GroupCommand<?> command) {
    return command instanceof GroupCommand.DeleteGroup
        || command instanceof GroupCommand.DeleteOffsets;
  }

  /** Removes expired members, ends phases that are over, and deletes expired offsets. */
  public Decision<GroupRecord, GroupAnswer, Void> tick(Moment now) {
    var decision = new GroupDecisionBuilder(table, now);
    onTime(decision);
    consumers.refreshTopics(decision);
    if (now.nowMs() >= nextExpiryMs) {
      nextExpiryMs = now.nowMs() + settings.expiryCheckMs();
      if (now.wallIsPlausible()) {
        offsetExpiry.check(decision);
      }
    }
    return decision.done();
  }

  private void onTime(GroupDecisionBuilder decision) {
    for (Group group : table.due(decision.nowMs())) {
      leaveGroupRules.onTime(group, decision);
      group.consumer().ifPresent(g -> consumers.onTime(g, decision));
      table.recountMembers(group.id());
    }
  }
}
