package io.dure.group;

import io.dure.codec.Blob;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a classic group from one generation to the next: members that join again stay, others are
 * removed.
 */
final class Rebalance {
  private final GroupSettings settings;

  Rebalance(GroupSettings settings) {
    this.settings = settings;
  }

  /** Starts a rebalance, or continues one, after members joined, left or changed their metadata. */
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

  /** Starts a rebalance: all members have to join again. */
  void prepare(Group group, GroupDecisionBuilder decision) {
    if (group.phase() instanceof GroupPhase.Completing) {
      refuseSyncs(group, WireError.REBALANCE_IN_PROGRESS, decision);
    }
    if (group.isEmpty() && settings.initialDelayMs() > 0) {
      long remainingMs = Math.max(group.rebalanceTimeoutMs() - settings.initialDelayMs(), 0);
      gather(group, settings.initialDelayMs(), remainingMs, decision);
    } else if (group.isEmpty()) {
      // Clients that got a member id may never join with it, so the first member does not wait for
      // them.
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

  /** Refuses all waiting SyncGroup requests, and clears all assignments. */
  void refuseSyncs(Group group, WireError error, GroupDecisionBuilder decision) {
    for (Member member : group.members()) {
      member.assign(Blob.EMPTY);
      if (member.waiting() instanceof Member.Waiting.ForSync(long ticket)) {
        decision.reply(ticket, GroupAnswer.Synced.refused(error));
        member.waitNoMore();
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
   * Ends the wait for the first members, or prolongs it if members have joined since it was last
   * prolonged.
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
   * Ends the wait for members to join again. Dynamic members that did not are removed. Static
   * members stay until their session expires, so that a restart moves no partitions (KIP-345).
   */
  void complete(Group group, GroupDecisionBuilder decision) {
    for (Member member : group.members()) {
      if (!member.waitsForJoin() && !member.isStatic()) {
        group.remove(member);
      }
    }
    if (group.size() == 0) {
      decision.store(group.emptied(decision.wallMs()));
    } else if (!group.electJoinedLeader()) {
      waitForRejoins(group, decision);
    } else {
      startGeneration(group, decision);
    }
  }

  private static void startGeneration(Group group, GroupDecisionBuilder decision) {
    group.startGeneration();
    Set<String> yetToSync = new LinkedHashSet<>();
    group.members().forEach(m -> yetToSync.add(m.id()));
    long endsMs = decision.nowMs() + group.rebalanceTimeoutMs();
    decision.enter(group, new GroupPhase.Completing(endsMs, yetToSync), endsMs);
    for (Member member : group.members()) {
      if (member.waiting() instanceof Member.Waiting.ForJoin(long ticket)) {
        decision.reply(
            ticket, joined(group, member, group.isLeader(member.id()), group.leader(), false));
        member.waitNoMore();
      }
      member.settle();
      decision.expect(group, member, member.sessionTimeoutMs());
    }
  }

  /** Removes the members that never asked for their assignment, and starts a rebalance. */
  void onSyncOverdue(Group group, Set<String> yetToSync, GroupDecisionBuilder decision) {
    group.members().stream().filter(m -> yetToSync.contains(m.id())).forEach(group::remove);
    prepare(group, decision);
  }

  /** Returns the JoinGroup answer for a member of the current generation. */
  static GroupAnswer.Joined joined(
      Group group, Member member, boolean tellMembers, String leader, boolean skipAssignment) {
    List<GroupAnswer.JoinedMember> all = new ArrayList<>();
    if (tellMembers) {
      String protocol = group.protocol().orElse("");
      group
          .members()
          .forEach(m ->
              all.add(
                  new GroupAnswer.JoinedMember(m.id(), m.instanceId(), m.metadataFor(protocol))));
    }
    return new GroupAnswer.Joined(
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
