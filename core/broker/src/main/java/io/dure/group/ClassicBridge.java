package io.dure.group;

import io.dure.group.consumer.ClassicMemberMetadata;
import io.dure.group.consumer.ClassicMembers;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerMembership;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerSize;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.MemberRemovals;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.consumer.MigrationPolicy;
import io.dure.group.streams.StreamsGroup;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles JoinGroup, SyncGroup, Heartbeat and LeaveGroup requests from classic members of a
 * consumer group (KIP-848). The coordinator computes the assignment itself, so no classic member is
 * designated the leader, and every request gets an immediate response.
 */
public final class ClassicBridge {
  private final GroupTable table;
  private final GroupClusterView groupClusterView;
  private final Conversion conversion;

  ClassicBridge(GroupTable table, GroupClusterView groupClusterView, Conversion conversion) {
    this.table = table;
    this.groupClusterView = groupClusterView;
    this.conversion = conversion;
  }

  /**
   * Returns the group if it is a non-empty KIP-848 group. An empty group is deleted by {@link
   * #deleteIfEmpty}, and the classic protocol takes over.
   */
  public Optional<ConsumerGroup> nonEmptyConsumerGroup(String groupId) {
    return table.find(groupId).flatMap(Group::consumer).filter(g -> !g.isEmpty());
  }

  /** Returns whether the group is a streams group with members, which admits no classic ones. */
  public boolean isLiveStreamsGroup(String groupId) {
    return table.find(groupId).flatMap(Group::streams).filter(g -> !g.isEmpty()).isPresent();
  }

  public void deleteIfEmpty(String groupId, GroupDecisionBuilder decision) {
    table
        .find(groupId)
        .flatMap(Group::streams)
        .filter(StreamsGroup::isEmpty)
        .ifPresent(g -> StreamsGroups.forget(g, decision));
    table
        .find(groupId)
        .flatMap(Group::consumer)
        .filter(ConsumerGroup::isEmpty)
        .ifPresent(g -> Conversion.forget(g, decision));
  }

  // ---- join

  public void join(
      long ticket,
      ConsumerGroup group,
      GroupCommand.Join join,
      String newId,
      GroupDecisionBuilder decision) {
    GroupEnvironment environment = groupClusterView.environment(group.id());
    MemberRef ref = join.member();
    List<String> names = join.protocols().stream().map(Protocol::name).toList();
    if (environment.settings().migration() == MigrationPolicy.DISABLED
        || !join.protocolType().equals(ConsumerProtocol.TYPE)
        || !ClassicMembers.accept(group, names)) {
      reject(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, "", decision);
      return;
    }
    Optional<ConsumerMember> named = ref.instanceId().flatMap(group::staticMember);
    boolean unknown = ref.memberId().isEmpty();
    boolean member = named.isPresent() || group.member(ref.memberId()).isPresent();
    if (!member && group.size() >= environment.settings().maxMembers()) {
      reject(ticket, WireError.GROUP_MAX_SIZE_REACHED, "", decision);
    } else if (unknown && ref.instanceId().isEmpty() && join.requireKnownMemberId()) {
      reject(ticket, WireError.MEMBER_ID_REQUIRED, newId, decision);
    } else if (!unknown && named.isPresent() && !named.get().id().equals(ref.memberId())) {
      reject(ticket, WireError.FENCED_INSTANCE_ID, ref.memberId(), decision);
    } else {
      ConsumerProtocol.subscription(join.protocols().getFirst().metadata())
          .ifPresentOrElse(
              subscription ->
                  admit(
                      ticket,
                      group,
                      join,
                      unknown ? newId : ref.memberId(),
                      subscription,
                      decision),
              () ->
                  reject(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, ref.memberId(), decision));
    }
  }

  private void admit(
      long ticket,
      ConsumerGroup group,
      GroupCommand.Join join,
      String memberId,
      ConsumerProtocol.Subscription subscription,
      GroupDecisionBuilder decision) {
    MemberSubscription terms = terms(join, subscription);
    GroupEnvironment environment = groupClusterView.environment(group.id());
    if (!ConsumerSize.admit(group, memberId, terms, environment.memory())) {
      reject(ticket, WireError.POLICY_VIOLATION, join.member().memberId(), decision);
      return;
    }
    ConsumerMember joined =
        ClassicMembers.join(group, memberId, terms, subscription, environment, decision.journal());
    decision.reply(ticket, joined(joined));
    conversion.maybeDowngrade(group.id(), decision);
  }

  private static MemberSubscription terms(
      GroupCommand.Join join, ConsumerProtocol.Subscription subscription) {
    var protocols = new ArrayList<ClassicMemberMetadata.Supported>();
    join.protocols()
        .forEach(p -> protocols.add(new ClassicMemberMetadata.Supported(p.name(), p.metadata())));
    return new MemberSubscription(
        join.member().instanceId(),
        subscription.rack(),
        join.clientId(),
        join.clientHost(),
        join.rebalanceTimeoutMs(),
        subscription.topics(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(new ClassicMemberMetadata(join.sessionTimeoutMs(), protocols)));
  }

  private static GroupResponse.Joined joined(ConsumerMember member) {
    return new GroupResponse.Joined(
        WireError.NONE,
        member.id(),
        member.epoch(),
        Optional.of(ConsumerProtocol.TYPE),
        Optional.of(ClassicMembers.protocol(member)),
        "",
        false,
        List.of());
  }

  private static void reject(
      long ticket, WireError error, String memberId, GroupDecisionBuilder decision) {
    decision.reply(ticket, GroupResponse.Joined.rejected(error, memberId));
  }

  // ---- sync and heartbeat

  void sync(
      long ticket, ConsumerGroup group, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    decision.reply(ticket, synced(group, sync, decision));
  }

  private GroupResponse.Synced synced(
      ConsumerGroup group, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    WireError rejection = rejection(group, sync.member(), sync.generation());
    if (rejection != WireError.NONE) {
      return GroupResponse.Synced.rejected(rejection);
    }
    ConsumerMember member = group.member(sync.member().memberId()).orElseThrow();
    String protocol = ClassicMembers.protocol(member);
    boolean otherType =
        sync.protocolType().filter(t -> !t.equals(ConsumerProtocol.TYPE)).isPresent();
    if (otherType || sync.protocol().filter(p -> !p.equals(protocol)).isPresent()) {
      return GroupResponse.Synced.rejected(WireError.INCONSISTENT_GROUP_PROTOCOL);
    }
    if (ClassicMembers.hasStaleAssignment(group, member)) {
      membership(group, decision).expectStep(member);
      return GroupResponse.Synced.rejected(WireError.REBALANCE_IN_PROGRESS);
    }
    membership(group, decision).renewSession(member);
    return new GroupResponse.Synced(
        WireError.NONE,
        Optional.of(ConsumerProtocol.TYPE),
        Optional.of(protocol),
        ClassicMembers.assignment(member, groupClusterView.topics()));
  }

  void heartbeat(
      long ticket,
      ConsumerGroup group,
      GroupCommand.Heartbeat beat,
      GroupDecisionBuilder decision) {
    WireError rejection = rejection(group, beat.member(), beat.generation());
    if (rejection == WireError.NONE) {
      ConsumerMember member = group.member(beat.member().memberId()).orElseThrow();
      membership(group, decision).renewSession(member);
      if (ClassicMembers.shouldRejoin(group, member)) {
        membership(group, decision).expectStep(member);
        rejection = WireError.REBALANCE_IN_PROGRESS;
      }
    }
    decision.reply(ticket, new GroupResponse.HeartbeatAccepted(rejection));
  }

  /**
   * Validates that the caller is a classic member of this group in the given generation. Returns
   * the error, or NONE.
   */
  private static WireError rejection(ConsumerGroup group, MemberRef ref, int generation) {
    if (ref.instanceId().isPresent()) {
      Optional<ConsumerMember> named = group.staticMember(ref.instanceId().get());
      if (named.isEmpty()) {
        return WireError.UNKNOWN_MEMBER_ID;
      }
      if (!named.get().id().equals(ref.memberId())) {
        return WireError.FENCED_INSTANCE_ID;
      }
    }
    Optional<ConsumerMember> member =
        group.member(ref.memberId()).filter(ConsumerMember::isClassic);
    if (member.isEmpty()) {
      return WireError.UNKNOWN_MEMBER_ID;
    }
    return member.get().epoch() == generation ? WireError.NONE : WireError.ILLEGAL_GENERATION;
  }

  private ConsumerMembership membership(ConsumerGroup group, GroupDecisionBuilder decision) {
    return new ConsumerMembership(
        group, groupClusterView.environment(group.id()), decision.journal());
  }

  // ---- leave

  void leave(
      long ticket, ConsumerGroup group, GroupCommand.Leave leave, GroupDecisionBuilder decision) {
    var left = new ArrayList<GroupResponse.LeftMember>();
    var gone = new ArrayList<ConsumerMember>();
    for (MemberRef ref : leave.members()) {
      Optional<ConsumerMember> named = ref.instanceId().flatMap(group::staticMember);
      boolean byName = ref.memberId().isEmpty();
      Optional<ConsumerMember> meant =
          ref.instanceId().isPresent() ? named : group.member(ref.memberId());
      WireError error = WireError.NONE;
      if (meant.isEmpty() || gone.contains(meant.get())) {
        error = WireError.UNKNOWN_MEMBER_ID;
      } else if (!byName && !meant.get().id().equals(ref.memberId())) {
        error = WireError.FENCED_INSTANCE_ID;
      } else {
        gone.add(meant.get());
      }
      left.add(new GroupResponse.LeftMember(ref, error));
    }
    if (!gone.isEmpty()) {
      MemberRemovals.remove(
          group, gone, groupClusterView.environment(group.id()), decision.journal());
    }
    decision.reply(ticket, new GroupResponse.Left(WireError.NONE, left));
    conversion.maybeDowngrade(group.id(), decision);
  }
}
