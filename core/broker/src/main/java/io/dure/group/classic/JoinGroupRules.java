package io.dure.group.classic;

import io.dure.codec.Blob;
import io.dure.codec.FieldWriter;
import io.dure.group.ClassicBridge;
import io.dure.group.Group;
import io.dure.group.GroupCommand;
import io.dure.group.GroupDecisionBuilder;
import io.dure.group.GroupResponse;
import io.dure.group.GroupSettings;
import io.dure.group.GroupTable;
import io.dure.group.MemberRef;
import io.dure.group.Protocol;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Handles JoinGroup requests from new members, and from existing members that join the next
 * generation.
 */
public final class JoinGroupRules {
  /** The maximum length of a member ID's prefix, which is the client ID or the instance ID. */
  private static final int NAME_CHARS = 1_000;

  /** The maximum number of pending member IDs per group, if {@code group.max.size} allows more. */
  private static final int MAX_PENDING = 100_000;

  private final GroupTable table;
  private final GroupSettings settings;
  private final Rebalance rebalance;

  private final ClassicBridge bridge;

  public JoinGroupRules(
      GroupTable table, GroupSettings settings, Rebalance rebalance, ClassicBridge bridge) {
    this.bridge = bridge;
    this.table = table;
    this.settings = settings;
    this.rebalance = rebalance;
  }

  public void join(long ticket, GroupCommand.Join join, GroupDecisionBuilder decision) {
    WireError malformed = malformed(join);
    if (malformed != WireError.NONE) {
      reject(ticket, malformed, join.member().memberId(), decision);
      return;
    }
    Optional<ConsumerGroup> served = bridge.nonEmptyConsumerGroup(join.groupId());
    if (served.isPresent()) {
      bridge.join(ticket, served.get(), join, newId(join), decision);
      return;
    }
    if (bridge.isLiveStreamsGroup(join.groupId())) {
      reject(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, "", decision);
      return;
    }
    bridge.deleteIfEmpty(join.groupId(), decision);
    boolean unknown = join.member().memberId().isEmpty();
    Optional<Group> known = table.find(join.groupId());
    if (known.isEmpty() && !unknown) {
      reject(ticket, WireError.UNKNOWN_MEMBER_ID, join.member().memberId(), decision);
    } else if (known.isEmpty() && table.size() >= settings.maxGroups()) {
      reject(ticket, WireError.POLICY_VIOLATION, "", decision);
    } else if (!table.admission().admitJoin(join, newId(join))) {
      reject(ticket, WireError.POLICY_VIOLATION, join.member().memberId(), decision);
    } else {
      Group group = table.getOrCreate(join.groupId(), decision.wallMs());
      if (!hasRoomFor(group, join.member())) {
        rejectJoin(ticket, group, join, decision);
      } else if (!group.accepts(join.protocolType(), join.protocols())) {
        reject(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, join.member().memberId(), decision);
      } else if (unknown) {
        joinNew(ticket, group, join, decision);
      } else {
        joinExisting(ticket, group, join, decision);
      }
      table.dropIfUnused(group);
    }
  }

  private WireError malformed(GroupCommand.Join join) {
    if (join.groupId().isEmpty() || !FieldWriter.fits(join.groupId())) {
      return WireError.INVALID_GROUP_ID;
    }
    if (!texts(join).allMatch(FieldWriter::fits)) {
      return WireError.INVALID_REQUEST;
    }
    if (join.sessionTimeoutMs() < settings.minSessionMs()
        || join.sessionTimeoutMs() > settings.maxSessionMs()) {
      return WireError.INVALID_SESSION_TIMEOUT;
    }
    long bytes =
        join.protocols().stream()
            .mapToLong(p -> p.name().length() + (long) p.metadata().sizeBytes())
            .sum();
    return bytes > settings.maxSubscriptionBytes() ? WireError.POLICY_VIOLATION : WireError.NONE;
  }

  private static Stream<String> texts(GroupCommand.Join join) {
    Stream<String> own = Stream.of(join.clientId(), join.clientHost(), join.protocolType());
    return Stream.concat(
        Stream.concat(own, join.member().instanceId().stream()),
        join.protocols().stream().map(Protocol::name));
  }

  /**
   * Returns whether the group can accept the member. During a rebalance, {@code group.max.size}
   * counts only the members that have rejoined; otherwise it counts all members.
   */
  private boolean hasRoomFor(Group group, MemberRef ref) {
    Optional<Member> member =
        group.member(ref.memberId()).or(() -> ref.instanceId().flatMap(group::staticMember));
    boolean mayPend =
        group.isPending(ref.memberId())
            || group.pendingCount() < Math.min(settings.maxMembers(), MAX_PENDING);
    return switch (group.phase()) {
      case GroupPhase.Empty _ -> mayPend;
      case GroupPhase.Gathering _, GroupPhase.Rejoining _ ->
          member.filter(Member::waitsForJoin).isPresent()
              || (mayPend && group.joinsWaiting() < settings.maxMembers());
      case GroupPhase.Completing _, GroupPhase.Stable _ ->
          member.isPresent() || (mayPend && group.size() < settings.maxMembers());
    };
  }

  private void rejectJoin(
      long ticket, Group group, GroupCommand.Join join, GroupDecisionBuilder decision) {
    group.removePending(join.member().memberId());
    group.member(join.member().memberId()).ifPresent(group::remove);
    reject(ticket, WireError.GROUP_MAX_SIZE_REACHED, "", decision);
    rebalance.completeIfAllJoined(group, decision);
  }

  private void joinNew(
      long ticket, Group group, GroupCommand.Join join, GroupDecisionBuilder decision) {
    String memberId = newId(join);
    Optional<Member> before = join.member().instanceId().flatMap(group::staticMember);
    if (before.isPresent()) {
      replaceStatic(ticket, group, before.get(), memberId, join, decision);
    } else if (join.member().instanceId().isEmpty() && join.requireKnownMemberId()) {
      decision.expectPending(group, memberId, join.sessionTimeoutMs());
      reject(ticket, WireError.MEMBER_ID_REQUIRED, memberId, decision);
    } else {
      admit(ticket, group, memberId, join, decision);
    }
  }

  private static String newId(GroupCommand.Join join) {
    return shortened(join.member().instanceId().orElse(join.clientId())) + "-" + join.freshId();
  }

  /** Truncates the name to {@link #NAME_CHARS} without splitting a surrogate pair. */
  private static String shortened(String name) {
    if (name.length() <= NAME_CHARS) {
      return name;
    }
    return name.substring(
        0, Character.isHighSurrogate(name.charAt(NAME_CHARS - 1)) ? NAME_CHARS - 1 : NAME_CHARS);
  }

  private void admit(
      long ticket,
      Group group,
      String memberId,
      GroupCommand.Join join,
      GroupDecisionBuilder decision) {
    if (group.phase() instanceof GroupPhase.Gathering g) {
      group.enter(new GroupPhase.Gathering(g.endsMs(), g.remainingMs(), true));
    }
    if (group.size() == 0) {
      group.adoptType(join.protocolType());
    }
    Member member = Member.joining(memberId, join);
    group.add(member);
    park(ticket, member, decision);
    decision.expect(group, member, settings.newMemberJoinMs());
    rebalance.onChange(group, decision);
  }

  private void joinExisting(
      long ticket, Group group, GroupCommand.Join join, GroupDecisionBuilder decision) {
    MemberRef ref = join.member();
    if (group.isPending(ref.memberId()) && ref.instanceId().isEmpty()) {
      admit(ticket, group, ref.memberId(), join, decision);
      return;
    }
    WireError rejection = group.rejection(ref);
    if (rejection != WireError.NONE) {
      reject(ticket, rejection, ref.memberId(), decision);
      return;
    }
    Member member = group.member(ref.memberId()).orElseThrow();
    boolean changed = !member.offers(join.protocols());
    switch (group.phase()) {
      case GroupPhase.Gathering _, GroupPhase.Rejoining _ ->
          rejoin(ticket, group, member, join, decision);
      case GroupPhase.Completing _ -> {
        if (changed) {
          rejoin(ticket, group, member, join, decision);
        } else {
          // The member probably did not receive the response to its previous join, so resend it.
          sendGeneration(ticket, group, member, group.isLeader(member.id()), decision);
        }
      }
      case GroupPhase.Stable _ -> {
        if (changed || group.isLeader(member.id())) {
          // A leader rejoins to trigger a new assignment, for example because its topics have
          // gained partitions.
          rejoin(ticket, group, member, join, decision);
        } else {
          sendGeneration(ticket, group, member, false, decision);
        }
      }
      case GroupPhase.Empty _ ->
          reject(ticket, WireError.UNKNOWN_MEMBER_ID, ref.memberId(), decision);
    }
  }

  private void rejoin(
      long ticket,
      Group group,
      Member member,
      GroupCommand.Join join,
      GroupDecisionBuilder decision) {
    member.updateFrom(join);
    park(ticket, member, decision);
    rebalance.onChange(group, decision);
  }

  private static void sendGeneration(
      long ticket,
      Group group,
      Member member,
      boolean includeMembers,
      GroupDecisionBuilder decision) {
    decision.reply(ticket, Rebalance.joined(group, member, includeMembers, group.leader(), false));
  }

  /**
   * Replaces a static member that rejoined without its member ID, usually after a restart. The old
   * member ID is fenced. A stable group does not need to rebalance if it would still select the
   * same protocol.
   */
  private void replaceStatic(
      long ticket,
      Group group,
      Member before,
      String memberId,
      GroupCommand.Join join,
      GroupDecisionBuilder decision) {
    String formerLeader = group.leader();
    fence(before, decision);
    Member member = before.replacedBy(memberId, join);
    group.replace(before, member);
    decision.expect(group, member, member.sessionTimeoutMs());
    switch (group.phase()) {
      case GroupPhase.Stable _ -> {
        if (group.protocol().orElse("").equals(group.selectProtocol())) {
          decision.store(group.toStableRecord(assignments(group), decision.wallMs()));
          boolean skips = join.maySkipAssignment() && group.isLeader(memberId);
          String leader = join.maySkipAssignment() ? group.leader() : formerLeader;
          decision.reply(ticket, Rebalance.joined(group, member, skips, leader, skips));
        } else {
          park(ticket, member, decision);
          rebalance.onChange(group, decision);
        }
      }
      case GroupPhase.Completing _ -> {
        // The leader may be computing an assignment for the old member ID.
        park(ticket, member, decision);
        rebalance.prepare(group, decision);
      }
      case GroupPhase.Empty _, GroupPhase.Gathering _, GroupPhase.Rejoining _ -> {
        park(ticket, member, decision);
        rebalance.completeIfAllJoined(group, decision);
      }
    }
  }

  private static Map<String, Blob> assignments(Group group) {
    var all = new HashMap<String, Blob>();
    group.members().forEach(m -> all.put(m.id(), m.assignment()));
    return all;
  }

  private static void fence(Member before, GroupDecisionBuilder decision) {
    switch (before.waiting()) {
      case Member.Waiting.ForJoin(long ticket) ->
          reject(ticket, WireError.FENCED_INSTANCE_ID, before.id(), decision);
      case Member.Waiting.ForSync(long ticket) ->
          decision.reply(ticket, GroupResponse.Synced.rejected(WireError.FENCED_INSTANCE_ID));
      case Member.Waiting.Nothing _ -> {}
    }
  }

  /**
   * Holds the request until all members have joined. An earlier request from the same member is
   * rejected, because the client has resent it on a new connection.
   */
  private static void park(long ticket, Member member, GroupDecisionBuilder decision) {
    switch (member.waiting()) {
      case Member.Waiting.ForJoin(long earlier) ->
          reject(earlier, WireError.REBALANCE_IN_PROGRESS, member.id(), decision);
      case Member.Waiting.ForSync(long earlier) ->
          decision.reply(earlier, GroupResponse.Synced.rejected(WireError.REBALANCE_IN_PROGRESS));
      case Member.Waiting.Nothing _ -> {}
    }
    member.waitFor(new Member.Waiting.ForJoin(ticket));
  }

  private static void reject(
      long ticket, WireError error, String memberId, GroupDecisionBuilder decision) {
    decision.reply(ticket, GroupResponse.Joined.rejected(error, memberId));
  }
}
