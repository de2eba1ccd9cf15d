package io.dure.group;

import io.dure.group.consumer.ClassicMemberMetadata;
import io.dure.group.consumer.ClassicMembers;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerSize;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.MemberRemovals;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.consumer.MigrationPolicy;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Handles JoinGroup, SyncGroup, Heartbeat and LeaveGroup of classic members in a group of the new
 * protocol (KIP-848). The coordinator itself assigns partitions, so no such member is told that it
 * leads, and each request is answered at once.
 */
final class ClassicBridge {
  private final GroupTable table;
  private final GroupClusterView groupClusterView;
  private final Conversion conversion;

  ClassicBridge(GroupTable table, GroupClusterView groupClusterView, Conversion conversion) {
    this.table = table;
    this.groupClusterView = groupClusterView;
    this.conversion = conversion;
  }

  /**
   * Returns the group if it is of the new protocol and has members. An empty one is deleted by
   * {@link #giveWay}, and the classic protocol takes over.
   */
  Optional<ConsumerGroup> serves(String groupId) {
    return table.find(groupId).flatMap(Group::consumer).filter(g -> !g.isEmpty());
  }

  void giveWay(String groupId, GroupDecisionBuilder decision) {
    table
        .find(groupId)
        .flatMap(Group::consumer)
        .filter(ConsumerGroup::isEmpty)
        .ifPresent(g -> Conversion.forget(g, decision));
  }

  // ---- join

  void join(
      long ticket,
      ConsumerGroup group,
      GroupCommand.Join join,
      String newId,
      GroupDecisionBuilder decision) {
    GroupEnvironment environment = groupClusterView.rules(group.id());
    MemberRef ref = join.member();
    List<String> names = join.protocols().stream().map(Protocol::name).toList();
    if (environment.settings().migration() == MigrationPolicy.DISABLED
        || !join.protocolType().equals(ConsumerProtocol.TYPE)
        || !ClassicMembers.accept(group, names)) {
      refuse(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, "", decision);
      return;
    }
    Optional<ConsumerMember> named = ref.instanceId().flatMap(group::staticMember);
    boolean unknown = ref.memberId().isEmpty();
    boolean member = named.isPresent() || group.member(ref.memberId()).isPresent();
    if (!member && group.size() >= environment.settings().maxMembers()) {
      refuse(ticket, WireError.GROUP_MAX_SIZE_REACHED, "", decision);
    } else if (unknown && ref.instanceId().isEmpty() && join.knownMembersOnly()) {
      refuse(ticket, WireError.MEMBER_ID_REQUIRED, newId, decision);
    } else if (!unknown && named.isPresent() && !named.get().id().equals(ref.memberId())) {
      refuse(ticket, WireError.FENCED_INSTANCE_ID, ref.memberId(), decision);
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
                  refuse(ticket, WireError.INCONSISTENT_GROUP_PROTOCOL, ref.memberId(), decision));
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
    GroupEnvironment environment = groupClusterView.rules(group.id());
    if (!ConsumerSize.admit(group, memberId, terms, environment.memory())) {
      refuse(ticket, WireError.POLICY_VIOLATION, join.member().memberId(), decision);
      return;
    }
    ConsumerMember joined =
        ClassicMembers.join(group, memberId, terms, subscription, environment, decision.journal());
    decision.reply(ticket, joined(joined));
    conversion.downIfOnlyClassicAreLeft(group.id(), decision);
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

  private static GroupAnswer.Joined joined(ConsumerMember member) {
    return new GroupAnswer.Joined(
        WireError.NONE,
        member.id(),
        member.epoch(),
        Optional.of(ConsumerProtocol.TYPE),
        Optional.of(ClassicMembers.protocol(member)),
        "",
        false,
        List.of());
  }

  private static void refuse(
      long ticket, WireError error, String memberId, GroupDecisionBuilder decision) {
    decision.reply(ticket, GroupAnswer.Joined.refused(error, memberId));
  }

  // ---- sync and heartbeat

  void sync(
      long ticket, ConsumerGroup group, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    decision.reply(ticket, synced(group, sync, decision));
  }

  private GroupAnswer.Synced synced(
      ConsumerGroup group, GroupCommand.Sync sync, GroupDecisionBuilder decision) {
    WireError refusal = refusal(group, sync.member(), sync.generation());
    if (refusal != WireError.NONE) {
      return GroupAnswer.Synced.refused(refusal);
    }
    ConsumerMember member = group.member(sync.member().memberId()).orElseThrow();
    String protocol = ClassicMembers.protocol(member);
    boolean otherType =
        sync.protocolType().filter(t -> !t.equals(ConsumerProtocol.TYPE)).isPresent();
    if (otherType || sync.protocol().filter(p -> !p.equals(protocol)).isPresent()) {
      return GroupAnswer.Synced.refused(WireError.INCONSISTENT_GROUP_PROTOCOL);
    }
    GroupEnvironment environment = groupClusterView.rules(group.id());
    if (ClassicMembers.isLeftBehind(group, member)) {
      ClassicMembers.expectJoin(group, member, decision.journal());
      return GroupAnswer.Synced.refused(WireError.REBALANCE_IN_PROGRESS);
    }
    ClassicMembers.heard(group, member, environment, decision.journal());
    return new GroupAnswer.Synced(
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
    WireError refusal = refusal(group, beat.member(), beat.generation());
    if (refusal == WireError.NONE) {
      ConsumerMember member = group.member(beat.member().memberId()).orElseThrow();
      ClassicMembers.heard(group, member, groupClusterView.rules(group.id()), decision.journal());
      if (ClassicMembers.shouldJoinAgain(group, member)) {
        ClassicMembers.expectJoin(group, member, decision.journal());
        refusal = WireError.REBALANCE_IN_PROGRESS;
      }
    }
    decision.reply(ticket, new GroupAnswer.HeartbeatAccepted(refusal));
  }

  /**
   * Returns why the caller is not a classic member of this group in this generation; NONE if it is.
   */
  private static WireError refusal(ConsumerGroup group, MemberRef ref, int generation) {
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

  // ---- leave

  void leave(
      long ticket, ConsumerGroup group, GroupCommand.Leave leave, GroupDecisionBuilder decision) {
    var left = new ArrayList<GroupAnswer.LeftMember>();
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
      left.add(new GroupAnswer.LeftMember(ref, error));
    }
    if (!gone.isEmpty()) {
      MemberRemovals.remove(group, gone, groupClusterView.rules(group.id()), decision.journal());
    }
    decision.reply(ticket, new GroupAnswer.Left(WireError.NONE, left));
    conversion.downIfOnlyClassicAreLeft(group.id(), decision);
  }
}
