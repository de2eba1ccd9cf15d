package io.dure.group.classic;

import io.dure.group.Group;
import io.dure.group.GroupCommand;
import io.dure.group.GroupDecisionBuilder;
import io.dure.group.GroupResponse;
import io.dure.group.GroupTable;
import io.dure.group.MemberRef;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Removes members that send LeaveGroup or whose session has expired, and enforces the deadlines of
 * rebalance phases.
 */
public final class LeaveGroupRules {
  private final GroupTable table;
  private final Rebalance rebalance;

  public LeaveGroupRules(GroupTable table, Rebalance rebalance) {
    this.table = table;
    this.rebalance = rebalance;
  }

  public void leave(long ticket, GroupCommand.Leave leave, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(leave.groupId());
    if (leave.groupId().isEmpty()) {
      decision.reply(ticket, new GroupResponse.Left(WireError.INVALID_GROUP_ID, List.of()));
      return;
    }
    if (found.isEmpty()) {
      List<GroupResponse.LeftMember> unknown =
          leave.members().stream()
              .map(ref -> new GroupResponse.LeftMember(ref, WireError.UNKNOWN_MEMBER_ID))
              .toList();
      decision.reply(ticket, new GroupResponse.Left(WireError.NONE, unknown));
      return;
    }
    Group group = found.get();
    var left = new ArrayList<GroupResponse.LeftMember>();
    boolean anyLeft = false;
    for (MemberRef ref : leave.members()) {
      WireError error = leave(group, ref, decision);
      anyLeft |= error == WireError.NONE;
      left.add(new GroupResponse.LeftMember(ref, error));
    }
    if (anyLeft) {
      rebalance.onDeparture(group, decision);
    }
    decision.reply(ticket, new GroupResponse.Left(WireError.NONE, left));
    table.dropIfUnused(group);
  }

  /** Removes one member. An administrator may identify a static member by its instance ID alone. */
  private static WireError leave(Group group, MemberRef ref, GroupDecisionBuilder decision) {
    if (ref.memberId().isEmpty()) {
      Optional<Member> named = ref.instanceId().flatMap(group::staticMember);
      named.ifPresent(m -> remove(group, m, decision));
      return named.isPresent() ? WireError.NONE : WireError.UNKNOWN_MEMBER_ID;
    }
    if (group.isPending(ref.memberId())) {
      group.removePending(ref.memberId());
      return WireError.NONE;
    }
    WireError rejection = group.rejection(ref);
    if (rejection == WireError.NONE) {
      remove(group, group.member(ref.memberId()).orElseThrow(), decision);
    }
    return rejection;
  }

  /**
   * Removes the member. Its pending request is rejected, so that the client rejoins if it is still
   * alive.
   */
  private static void remove(Group group, Member member, GroupDecisionBuilder decision) {
    switch (member.waiting()) {
      case Member.Waiting.ForJoin(long ticket) ->
          decision.reply(ticket, GroupResponse.Joined.rejected(WireError.UNKNOWN_MEMBER_ID, ""));
      case Member.Waiting.ForSync(long ticket) ->
          decision.reply(ticket, GroupResponse.Synced.rejected(WireError.UNKNOWN_MEMBER_ID));
      case Member.Waiting.Nothing _ -> {}
    }
    member.stopWaiting();
    group.remove(member);
  }

  /**
   * Removes members whose deadline has passed, completes phases that have timed out, and schedules
   * the next check.
   */
  public void onTime(Group group, GroupDecisionBuilder decision) {
    boolean departed = false;
    for (var pending : group.pendingDeadlines().entrySet()) {
      if (pending.getValue() <= decision.nowMs()) {
        group.removePending(pending.getKey());
        rebalance.completeIfAllJoined(group, decision);
      }
    }
    for (Member member : group.members()) {
      if (member.isOverdue(decision.nowMs())) {
        remove(group, member, decision);
        departed = true;
      }
    }
    if (departed) {
      rebalance.onDeparture(group, decision);
    }
    switch (group.phase()) {
      case GroupPhase.Gathering g when g.endsMs() <= decision.nowMs() ->
          rebalance.onGathered(group, g, decision);
      case GroupPhase.Rejoining r when r.endsMs() <= decision.nowMs() ->
          rebalance.complete(group, decision);
      case GroupPhase.Completing c when c.endsMs() <= decision.nowMs() ->
          endSync(group, c.pendingSync(), decision);
      case GroupPhase.Stable s when s.endsMs() <= decision.nowMs() ->
          endSync(group, s.pendingSync(), decision);
      case GroupPhase.Empty _,
          GroupPhase.Gathering _,
          GroupPhase.Rejoining _,
          GroupPhase.Completing _,
          GroupPhase.Stable _ -> {}
    }
    table.arm(group, nextDeadlineMs(group));
    table.dropIfUnused(group);
  }

  private void endSync(Group group, Set<String> pendingSync, GroupDecisionBuilder decision) {
    if (!pendingSync.isEmpty()) {
      rebalance.onSyncOverdue(group, pendingSync, decision);
    } else if (group.phase() instanceof GroupPhase.Stable) {
      group.enter(new GroupPhase.Stable(Long.MAX_VALUE, Set.of()));
    }
  }

  private static long nextDeadlineMs(Group group) {
    long next =
        switch (group.phase()) {
          case GroupPhase.Empty _ -> Long.MAX_VALUE;
          case GroupPhase.Gathering g -> g.endsMs();
          case GroupPhase.Rejoining r -> r.endsMs();
          case GroupPhase.Completing c -> c.endsMs();
          case GroupPhase.Stable s -> s.endsMs();
        };
    for (long deadlineMs : group.pendingDeadlines().values()) {
      next = Math.min(next, deadlineMs);
    }
    for (Member member : group.members()) {
      if (member.canBeOverdue()) {
        next = Math.min(next, member.deadlineMs());
      }
    }
    return next;
  }
}
