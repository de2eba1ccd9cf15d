package io.dure.group;

import io.dure.codec.Blob;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;

/** Handles SyncGroup, by which members get their assignments, and Heartbeat. */
final class SyncGroupRules {
  private final GroupTable table;
  private final GroupSettings settings;
  private final Rebalance rebalance;

  SyncGroupRules(GroupTable table, GroupSettings settings, Rebalance rebalance) {
    this.table = table;
    this.settings = settings;
    this.rebalance = rebalance;
  }

  void sync(long ticket, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(sync.groupId());
    WireError refusal =
        sync.groupId().isEmpty() ? WireError.INVALID_GROUP_ID : refusal(found, sync);
    if (refusal != WireError.NONE) {
      decision.reply(ticket, GroupAnswer.Synced.refused(refusal));
      return;
    }
    Group group = found.orElseThrow();
    Member member = group.member(sync.member().memberId()).orElseThrow();
    switch (group.phase()) {
      case GroupPhase.Empty _ ->
          decision.reply(ticket, GroupAnswer.Synced.refused(WireError.UNKNOWN_MEMBER_ID));
      case GroupPhase.Gathering _, GroupPhase.Rejoining _ ->
          decision.reply(ticket, GroupAnswer.Synced.refused(WireError.REBALANCE_IN_PROGRESS));
      case GroupPhase.Completing _ -> {
        park(ticket, member, decision);
        group.forgetSync(member.id());
        if (group.isLeader(member.id())) {
          settle(group, sync.assignments(), decision);
        }
      }
      case GroupPhase.Stable _ -> {
        group.forgetSync(member.id());
        decision.reply(ticket, synced(group, member));
        decision.expect(group, member, member.sessionTimeoutMs());
      }
    }
  }

  private static WireError refusal(Optional<Group> group, GroupCommand.Sync sync) {
    WireError refusal = refusal(group, sync.member(), sync.generation());
    if (refusal != WireError.NONE) {
      return refusal;
    }
    Group known = group.orElseThrow();
    boolean otherType =
        sync.protocolType().filter(t -> !t.equals(known.protocolType())).isPresent();
    boolean otherProtocol =
        sync.protocol().filter(p -> !p.equals(known.protocol().orElse(""))).isPresent();
    return otherType || otherProtocol ? WireError.INCONSISTENT_GROUP_PROTOCOL : WireError.NONE;
  }

  /** Returns why the caller is not a member of the group's current generation; NONE if it is. */
  private static WireError refusal(Optional<Group> group, MemberRef ref, int generation) {
    if (group.isEmpty()) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    WireError refusal = group.get().refusal(ref);
    if (refusal != WireError.NONE) {
      return refusal;
    }
    return group.get().isCurrent(ref.memberId(), generation)
        ? WireError.NONE
        : WireError.ILLEGAL_GENERATION;
  }

  private static void park(long ticket, Member member, GroupDecisionBuilder decision) {
    if (member.waiting() instanceof Member.Waiting.ForSync(long earlier)) {
      decision.reply(earlier, GroupAnswer.Synced.refused(WireError.REBALANCE_IN_PROGRESS));
    }
    member.waitFor(new Member.Waiting.ForSync(ticket));
  }

  /**
   * Stores the leader's assignments and answers all waiting SyncGroup requests. Assignments too
   * large for a record or for the memory are refused, and the group rebalances.
   */
  private void settle(Group group, Map<String, Blob> assignments, GroupDecisionBuilder decision) {
    GroupRecord.GroupStored record = group.settled(assignments, decision.wallMs());
    if (sizeBytes(record) > settings.maxGroupRecordBytes()
        || !table.admission().admitAssignments(group, record)) {
      rebalance.refuseSyncs(group, WireError.POLICY_VIOLATION, decision);
      rebalance.onChange(group, decision);
      return;
    }
    decision.store(record);
    for (Member member : group.members()) {
      if (member.waiting() instanceof Member.Waiting.ForSync(long ticket)) {
        decision.reply(ticket, synced(group, member));
        member.waitNoMore();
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

  private static GroupAnswer.Synced synced(Group group, Member member) {
    return new GroupAnswer.Synced(
        WireError.NONE, Optional.of(group.protocolType()), group.protocol(), member.assignment());
  }

  void heartbeat(long ticket, GroupCommand.Heartbeat beat, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(beat.groupId());
    WireError refusal =
        beat.groupId().isEmpty()
            ? WireError.INVALID_GROUP_ID
            : refusal(found, beat.member(), beat.generation());
    if (refusal != WireError.NONE) {
      decision.reply(ticket, new GroupAnswer.HeartbeatAccepted(refusal));
      return;
    }
    Group group = found.orElseThrow();
    Member member = group.member(beat.member().memberId()).orElseThrow();
    decision.expect(group, member, member.sessionTimeoutMs());
    WireError answer =
        switch (group.phase()) {
          case GroupPhase.Empty _ -> WireError.UNKNOWN_MEMBER_ID;
          case GroupPhase.Gathering _, GroupPhase.Rejoining _ -> WireError.REBALANCE_IN_PROGRESS;
          case GroupPhase.Completing _, GroupPhase.Stable _ -> WireError.NONE;
        };
    decision.reply(ticket, new GroupAnswer.HeartbeatAccepted(answer));
  }
}
