package io.dure.group.classic;

import io.dure.codec.Blob;
import io.dure.group.Group;
import io.dure.group.GroupCommand;
import io.dure.group.GroupDecisionBuilder;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupTable;
import io.dure.group.MemberRef;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;

/**
 * Handles SyncGroup requests, through which members receive their assignments, and Heartbeat
 * requests.
 */
public final class SyncGroupRules {
  private final GroupTable table;
  private final GroupSettings settings;
  private final Rebalance rebalance;

  public SyncGroupRules(GroupTable table, GroupSettings settings, Rebalance rebalance) {
    this.table = table;
    this.settings = settings;
    this.rebalance = rebalance;
  }

  public void sync(long ticket, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(sync.groupId());
    WireError rejection =
        sync.groupId().isEmpty() ? WireError.INVALID_GROUP_ID : rejection(found, sync);
    if (rejection != WireError.NONE) {
      decision.reply(ticket, GroupResponse.Synced.rejected(rejection));
      return;
    }
    Group group = found.orElseThrow();
    Member member = group.member(sync.member().memberId()).orElseThrow();
    switch (group.phase()) {
      case GroupPhase.Empty _ ->
          decision.reply(ticket, GroupResponse.Synced.rejected(WireError.UNKNOWN_MEMBER_ID));
      case GroupPhase.Gathering _, GroupPhase.Rejoining _ ->
          decision.reply(ticket, GroupResponse.Synced.rejected(WireError.REBALANCE_IN_PROGRESS));
      case GroupPhase.Completing _ -> {
        park(ticket, member, decision);
        group.removePendingSync(member.id());
        if (group.isLeader(member.id())) {
          completeSync(group, sync.assignments(), decision);
        }
      }
      case GroupPhase.Stable _ -> {
        group.removePendingSync(member.id());
        decision.reply(ticket, synced(group, member));
        decision.expect(group, member, member.sessionTimeoutMs());
      }
    }
  }

  private static WireError rejection(Optional<Group> group, GroupCommand.Sync sync) {
    WireError rejection = rejection(group, sync.member(), sync.generation());
    if (rejection != WireError.NONE) {
      return rejection;
    }
    Group known = group.orElseThrow();
    boolean otherType =
        sync.protocolType().filter(t -> !t.equals(known.protocolType())).isPresent();
    boolean otherProtocol =
        sync.protocol().filter(p -> !p.equals(known.protocol().orElse(""))).isPresent();
    return otherType || otherProtocol ? WireError.INCONSISTENT_GROUP_PROTOCOL : WireError.NONE;
  }

  /**
   * Validates that the caller is a member of the group's current generation. Returns the error, or
   * NONE.
   */
  private static WireError rejection(Optional<Group> group, MemberRef ref, int generation) {
    if (group.isEmpty()) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    WireError rejection = group.get().rejection(ref);
    if (rejection != WireError.NONE) {
      return rejection;
    }
    return group.get().isCurrent(ref.memberId(), generation)
        ? WireError.NONE
        : WireError.ILLEGAL_GENERATION;
  }

  private static void park(long ticket, Member member, GroupDecisionBuilder decision) {
    if (member.waiting() instanceof Member.Waiting.ForSync(long earlier)) {
      decision.reply(earlier, GroupResponse.Synced.rejected(WireError.REBALANCE_IN_PROGRESS));
    }
    member.waitFor(new Member.Waiting.ForSync(ticket));
  }

  /**
   * Stores the leader's assignments and responds to all pending SyncGroup requests. Assignments
   * that exceed the record size limit or the memory limit are rejected, and the group rebalances.
   */
  private void completeSync(
      Group group, Map<String, Blob> assignments, GroupDecisionBuilder decision) {
    GroupRecord.GroupStored record = group.toStableRecord(assignments, decision.wallMs());
    if (sizeBytes(record) > settings.maxGroupRecordBytes()
        || !table.admission().admitAssignments(group, record)) {
      rebalance.rejectSyncs(group, WireError.POLICY_VIOLATION, decision);
      rebalance.onChange(group, decision);
      return;
    }
    decision.store(record);
    for (Member member : group.members()) {
      if (member.waiting() instanceof Member.Waiting.ForSync(long ticket)) {
        decision.reply(ticket, synced(group, member));
        member.stopWaiting();
        decision.expect(group, member, member.sessionTimeoutMs());
      }
    }
  }

  private static long sizeBytes(GroupRecord.GroupStored record) {
    return record.members().stream()
        .mapToLong(m ->
            (long) m.subscription().sizeBytes()
                + m.assignment().sizeBytes()
                + 2L * m.memberId().length())
        .sum();
  }

  private static GroupResponse.Synced synced(Group group, Member member) {
    return new GroupResponse.Synced(
        WireError.NONE, Optional.of(group.protocolType()), group.protocol(), member.assignment());
  }

  public void heartbeat(long ticket, GroupCommand.Heartbeat beat, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(beat.groupId());
    WireError rejection =
        beat.groupId().isEmpty()
            ? WireError.INVALID_GROUP_ID
            : rejection(found, beat.member(), beat.generation());
    if (rejection != WireError.NONE) {
      decision.reply(ticket, new GroupResponse.HeartbeatAccepted(rejection));
      return;
    }
    Group group = found.orElseThrow();
    Member member = group.member(beat.member().memberId()).orElseThrow();
    decision.expect(group, member, member.sessionTimeoutMs());
    WireError response =
        switch (group.phase()) {
          case GroupPhase.Empty _ -> WireError.UNKNOWN_MEMBER_ID;
          case GroupPhase.Gathering _, GroupPhase.Rejoining _ -> WireError.REBALANCE_IN_PROGRESS;
          case GroupPhase.Completing _, GroupPhase.Stable _ -> WireError.NONE;
        };
    decision.reply(ticket, new GroupResponse.HeartbeatAccepted(response));
  }
}
