package io.dure.group.classic;

import io.dure.codec.Blob;
import io.dure.group.Group;
import io.dure.group.GroupDecisionBuilder;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a classic group from one generation to the next. Members that rejoin remain in the group;
 * the others are removed.
 */
public final class Rebalance {
  private final GroupSettings settings;

  public Rebalance(GroupSettings settings) {
    this.settings = settings;
  }

  /** Starts or continues a rebalance after members have joined, left or changed their metadata. */
  void onChange(Group group, GroupDecisionBuilder decision) {
    switch (group.phase()) {
      case GroupPhase.Empty _, GroupPhase.Completing _, GroupPhase.Stable _ ->
          prepare(group, decision);
      case GroupPhase.Rejoining _ -> completeIfAllJoined(group, decision);
      case GroupPhase.Gathering _ -> {}
    }
  }

  void onDeparture(Group group, GroupDecisionBuilder decision) {
    if (!group.isEmpty()) {
      onChange(group, decision);
    }
  }

  /** Starts a rebalance, which requires all members to rejoin. */
  public void prepare(Group group, GroupDecisionBuilder decision) {
    if (group.phase() instanceof GroupPhase.Completing) {
      rejectSyncs(group, WireError.REBALANCE_IN_PROGRESS, decision);
    }
    if (group.isEmpty() && settings.initialDelayMs() > 0) {
      long remainingMs = Math.max(group.rebalanceTimeoutMs() - settings.initialDelayMs(), 0);
      gather(group, settings.initialDelayMs(), remainingMs, decision);
    } else if (group.isEmpty()) {
      // Clients that were assigned a member ID may never join with it, so the first member does not
      // wait for them.
      complete(group, decision);
    } else {
      waitForRejoins(group, decision);
      completeIfAllJoined(group, decision);
    }
  }

  private static void gather(
      Group group, long waitMs, long remainingMs, GroupDecisionBuilder decision) {
    long endsMs = decision.nowMs() + waitMs;
    decision.enter(group, new GroupPhase.Gathering(endsMs, remainingMs, false), endsMs);
  }

  private static void waitForRejoins(Group group, GroupDecisionBuilder decision) {
    long endsMs = decision.nowMs() + group.rebalanceTimeoutMs();
    decision.enter(group, new GroupPhase.Rejoining(endsMs), endsMs);
  }

  /** Rejects all pending SyncGroup requests and clears all assignments. */
  void rejectSyncs(Group group, WireError error, GroupDecisionBuilder decision) {
    for (Member member : group.members()) {
      member.assign(Blob.EMPTY);
      if (member.waiting() instanceof Member.Waiting.ForSync(long ticket)) {
        decision.reply(ticket, GroupResponse.Synced.rejected(error));
        member.stopWaiting();
        decision.expect(group, member, member.sessionTimeoutMs());
      }
    }
  }

  void completeIfAllJoined(Group group, GroupDecisionBuilder decision) {
    if (group.phase() instanceof GroupPhase.Rejoining && group.allJoined()) {
      complete(group, decision);
    }
  }

  /**
   * Ends the initial rebalance delay, or extends it if members have joined since it was last
   * extended.
   */
  void onGathered(Group group, GroupPhase.Gathering phase, GroupDecisionBuilder decision) {
    if (phase.grew() && phase.remainingMs() > 0) {
      long waitMs = Math.min(settings.initialDelayMs(), phase.remainingMs());
      gather(group, waitMs, phase.remainingMs() - waitMs, decision);
    } else {
      complete(group, decision);
    }
  }

  /**
   * Completes the join phase. Dynamic members that did not rejoin are removed. Static members
   * remain until their session expires, so that a restart does not move partitions (KIP-345).
   */
  void complete(Group group, GroupDecisionBuilder decision) {
    for (Member member : group.members()) {
      if (!member.waitsForJoin() && !member.isStatic()) {
        group.remove(member);
      }
    }
    if (group.size() == 0) {
      decision.store(group.toEmptyRecord(decision.wallMs()));
    } else if (!group.electJoinedLeader()) {
      waitForRejoins(group, decision);
    } else {
      startGeneration(group, decision);
    }
  }

  private static void startGeneration(Group group, GroupDecisionBuilder decision) {
    group.startGeneration();
    Set<String> pendingSync = new LinkedHashSet<>();
    group.members().forEach(m -> pendingSync.add(m.id()));
    long endsMs = decision.nowMs() + group.rebalanceTimeoutMs();
    decision.enter(group, new GroupPhase.Completing(endsMs, pendingSync), endsMs);
    for (Member member : group.members()) {
      if (member.waiting() instanceof Member.Waiting.ForJoin(long ticket)) {
        decision.reply(
            ticket, joined(group, member, group.isLeader(member.id()), group.leader(), false));
        member.stopWaiting();
      }
      member.settle();
      decision.expect(group, member, member.sessionTimeoutMs());
    }
  }

  /** Removes the members that never requested their assignment, and starts a rebalance. */
  void onSyncOverdue(Group group, Set<String> pendingSync, GroupDecisionBuilder decision) {
    group.members().stream().filter(m -> pendingSync.contains(m.id())).forEach(group::remove);
    prepare(group, decision);
  }

  /** Returns the JoinGroup response for a member of the current generation. */
  static GroupResponse.Joined joined(
      Group group, Member member, boolean includeMembers, String leader, boolean skipAssignment) {
    List<GroupResponse.JoinedMember> all = new ArrayList<>();
    if (includeMembers) {
      String protocol = group.protocol().orElse("");
      group
          .members()
          .forEach(m ->
              all.add(
                  new GroupResponse.JoinedMember(m.id(), m.instanceId(), m.metadataFor(protocol))));
    }
    return new GroupResponse.Joined(
        WireError.NONE,
        member.id(),
        group.generation(),
        Optional.of(group.protocolType()),
        group.protocol(),
        leader,
        skipAssignment,
        all);
  }
}
