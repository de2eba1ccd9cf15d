package io.dure.group;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.group.classic.Member;
import io.dure.group.classic.Rebalance;
import io.dure.group.consumer.ClassicMemberMetadata;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.MemberRemovals;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.consumer.RecordSink;
import io.dure.group.consumer.TargetAssignments;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.MemberRejection;
import io.dure.group.member.PartitionSet;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Upgrades a classic group to a KIP-848 group when the first KIP-848 member joins, and downgrades
 * it when the last such member leaves. Members keep their partitions.
 *
 * <p>All KIP-848 records are written before the classic group's record is deleted. The group epoch
 * is written last and deleted first. A coordinator that replays records of both kinds can therefore
 * determine which set is complete, even if a conversion was interrupted between two batches.
 *
 * <p>A classic group can be converted in any state. A member then owns its last assignment and the
 * partitions that it has reported, until it reports otherwise.
 */
final class Conversion {
  private final GroupTable table;
  private final GroupClusterView groupClusterView;
  private final Rebalance rebalance;

  Conversion(GroupTable table, GroupClusterView groupClusterView, Rebalance rebalance) {
    this.table = table;
    this.groupClusterView = groupClusterView;
    this.rebalance = rebalance;
  }

  /**
   * Upgrades a classic group so that a KIP-848 member can join. Returns the error response if the
   * group must remain classic.
   */
  Optional<HeartbeatResponse> upgrade(
      Group group, GroupEnvironment environment, GroupDecisionBuilder decision) {
    if (group.isEmpty()) {
      deleteEmpty(group, decision);
      return Optional.empty();
    }
    if (!group.isConsumerGroup()) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.GROUP_ID_NOT_FOUND, "Group " + group.id() + " is not a consumer group."));
    }
    if (!environment.settings().migration().allowsUpgrade()) {
      return Optional.of(
          HeartbeatResponse.rejected(
              WireError.GROUP_ID_NOT_FOUND,
              "Group "
                  + group.id()
                  + " is not a consumer group, and group.consumer.migration.policy does not"
                  + " allow upgrading it while it has members."));
    }
    if (group.size() >= environment.settings().maxMembers()) {
      return Optional.of(
          HeartbeatResponse.rejected(
              MemberRejection.full(ConsumerProtocol.TYPE, environment.settings().maxMembers())));
    }
    return upgradeNonEmpty(group, environment, decision);
  }

  /** Deletes the classic state of a group, which keeps its offsets. */
  static void deleteEmpty(Group group, GroupDecisionBuilder decision) {
    if (group.generation() > 0 || !group.protocolType().isEmpty() || group.pendingCount() > 0) {
      decision.store(new GroupRecord.GroupForgotten(group.id()));
    }
  }

  /**
   * Upgrades the group in any phase. Members with a pending JoinGroup or SyncGroup are instructed
   * to rejoin, and do so as members of the upgraded group. A member without an assignment is
   * omitted: it owns no partitions and may not have received its member ID yet, so it joins as a
   * new member.
   */
  private Optional<HeartbeatResponse> upgradeNonEmpty(
      Group group, GroupEnvironment environment, GroupDecisionBuilder decision) {
    List<Member> settled = group.members().stream().filter(m -> !m.isNew()).toList();
    var terms = new HashMap<String, MemberSubscription>();
    var holdings = new HashMap<String, PartitionSet<TopicId>>();
    var owned = new HashMap<String, PartitionSet<TopicId>>();
    PartitionSet<TopicId> taken = PartitionSet.none();
    for (Member member : settled) {
      Optional<ConsumerProtocol.Subscription> subscription =
          ConsumerProtocol.subscription(member.metadataForAny(group.protocol().orElse("")));
      Optional<PartitionSet<TopicId>> assigned =
          ConsumerProtocol.assignment(member.assignment(), environment.topics());
      if (subscription.isEmpty() || assigned.isEmpty()) {
        return Optional.of(
            HeartbeatResponse.rejected(
                WireError.GROUP_ID_NOT_FOUND,
                "Group "
                    + group.id()
                    + " cannot be upgraded because some of its members do not use the consumer"
                    + " embedded protocol."));
      }
      if (ConsumerProtocol.hasUserData(member.assignment())) {
        return Optional.of(
            HeartbeatResponse.rejected(
                WireError.GROUP_ID_NOT_FOUND,
                "Cannot upgrade classic group "
                    + group.id()
                    + " to consumer group because an unsupported custom assignor is in use. Please"
                    + " refer to the documentation or switch to a default assignor before"
                    + " re-attempting the upgrade."));
      }
      terms.put(member.id(), terms(member, subscription.get()));
      owned.put(member.id(), subscription.get().ownedIn(environment.topics()));
      holdings.put(member.id(), assigned.get().minus(taken));
      taken = taken.plus(assigned.get());
    }
    for (Member member : settled) {
      // A cooperative member keeps consuming a partition until it is instructed to revoke it, so
      // the partitions that it reported as owned count as assigned.
      PartitionSet<TopicId> more =
          owned.getOrDefault(member.id(), PartitionSet.none()).minus(taken);
      holdings.merge(member.id(), more, PartitionSet::plus);
      taken = taken.plus(more);
    }
    group.members().forEach(m -> requestRejoin(m, decision));
    if (settled.isEmpty()) {
      deleteEmpty(group, decision);
    } else {
      store(group, settled, terms, holdings, environment, decision);
    }
    return Optional.empty();
  }

  private static void requestRejoin(Member member, GroupDecisionBuilder decision) {
    switch (member.waiting()) {
      case Member.Waiting.ForJoin(long ticket) ->
          decision.reply(
              ticket, GroupResponse.Joined.rejected(WireError.REBALANCE_IN_PROGRESS, member.id()));
      case Member.Waiting.ForSync(long ticket) ->
          decision.reply(ticket, GroupResponse.Synced.rejected(WireError.REBALANCE_IN_PROGRESS));
      case Member.Waiting.Nothing _ -> {}
    }
    member.stopWaiting();
  }

  private static MemberSubscription terms(
      Member member, ConsumerProtocol.Subscription subscription) {
    List<ClassicMemberMetadata.Supported> protocols =
        member.protocols().stream()
            .map(p -> new ClassicMemberMetadata.Supported(p.name(), p.metadata()))
            .toList();
    return new MemberSubscription(
        member.instanceId(),
        subscription.rack(),
        member.clientId(),
        member.clientHost(),
        member.rebalanceTimeoutMs(),
        subscription.topics(),
        Optional.empty(),
        Optional.empty(),
        Optional.of(new ClassicMemberMetadata(member.sessionTimeoutMs(), protocols)));
  }

  private void store(
      Group group,
      List<Member> settled,
      Map<String, MemberSubscription> terms,
      Map<String, PartitionSet<TopicId>> holdings,
      GroupEnvironment environment,
      GroupDecisionBuilder decision) {
    String id = group.id();
    int epoch = Math.max(group.generation(), 1);
    RecordSink recordSink = decision.journal();
    for (Member member : settled) {
      PartitionSet<TopicId> held = holdings.getOrDefault(member.id(), PartitionSet.none());
      MemberSubscription its = terms.getOrDefault(member.id(), MemberSubscription.UNKNOWN);
      recordSink.store(new ConsumerRecord.MemberStored(id, member.id(), its));
      recordSink.store(new ConsumerRecord.TargetStored(id, member.id(), held));
      recordSink.store(
          new ConsumerRecord.AssignmentStored(
              id,
              member.id(),
              new MemberAssignment<>(epoch, epoch, MemberAssignment.Stage.STABLE, held)));
    }
    recordSink.store(new ConsumerRecord.TargetEpochStored(id, epoch, decision.wallMs()));
    Set<String> topics = new HashSet<>();
    terms.values().forEach(its -> topics.addAll(its.topics()));
    long hash = environment.topics().hash(topics);
    recordSink.store(new ConsumerRecord.EpochStored(id, epoch, hash, decision.wallMs()));
    decision.store(new GroupRecord.GroupForgotten(id));
    table
        .find(id)
        .flatMap(Group::consumer)
        .ifPresent(g -> MemberRemovals.onResume(g, environment, recordSink));
  }

  /**
   * Downgrades the group to a classic group if only classic members remain, and starts a rebalance.
   */
  void maybeDowngrade(String groupId, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(groupId);
    Optional<ConsumerGroup> consumer = found.flatMap(Group::consumer);
    if (consumer.isEmpty()
        || !TargetAssignments.shouldDowngrade(
            consumer.get(), groupClusterView.environment(groupId).settings())) {
      return;
    }
    Group group = found.orElseThrow();
    Collection<ConsumerMember> before = consumer.get().members();
    decision.store(classic(consumer.get(), decision.wallMs()));
    before.forEach(m -> group.member(m.id()).ifPresent(now -> now.setFormerEpoch(m.epoch())));
    forget(consumer.get(), decision);
    group.members().forEach(m -> decision.expect(group, m, m.sessionTimeoutMs()));
    rebalance.prepare(group, decision);
  }

  /**
   * Returns the classic group record. The record has no leader, which indicates to a coordinator
   * that replays it that the partitions of the departed members still have to be assigned.
   */
  private GroupRecord.GroupStored classic(ConsumerGroup group, long wallMs) {
    String protocol = commonProtocol(group);
    var members = new ArrayList<GroupRecord.StoredMember>();
    for (ConsumerMember member : group.members()) {
      ClassicMemberMetadata terms = member.subscription().classic().orElseThrow();
      Blob subscription =
          terms.protocols().stream()
              .filter(p -> p.name().equals(protocol))
              .map(ClassicMemberMetadata.Supported::metadata)
              .findFirst()
              .orElse(Blob.EMPTY);
      int version =
          ConsumerProtocol.subscription(subscription)
              .map(ConsumerProtocol.Subscription::version)
              .orElse(0);
      members.add(
          new GroupRecord.StoredMember(
              member.id(),
              member.subscription().instanceId(),
              member.subscription().clientId(),
              member.subscription().clientHost(),
              member.subscription().rebalanceTimeoutMs(),
              terms.sessionTimeoutMs(),
              subscription,
              ConsumerProtocol.assignment(
                  version, member.memberAssignment().held(), groupClusterView.topics())));
    }
    return new GroupRecord.GroupStored(
        group.id(),
        ConsumerProtocol.TYPE,
        group.epoch(),
        Optional.of(protocol),
        Optional.empty(),
        wallMs,
        members);
  }

  /**
   * Returns an assignor that all members support. One always exists, because {@link ClassicBridge}
   * rejects members that have none in common with the group.
   */
  private static String commonProtocol(ConsumerGroup group) {
    List<List<String>> offered =
        group.members().stream()
            .map(m ->
                m.subscription().classic().orElseThrow().protocols().stream()
                    .map(ClassicMemberMetadata.Supported::name)
                    .toList())
            .toList();
    return offered.getFirst().stream()
        .filter(name -> offered.stream().allMatch(names -> names.contains(name)))
        .findFirst()
        .orElse("");
  }

  /** Deletes all records of a KIP-848 group except its offsets. */
  static void forget(ConsumerGroup group, GroupDecisionBuilder decision) {
    group.tombstones().forEach(r -> decision.store(new GroupRecord.OfConsumer(r)));
  }

  /** Completes a conversion that the previous coordinator did not finish. */
  void finish(Group group, GroupDecisionBuilder decision) {
    ConsumerGroup consumer = group.consumer().orElseThrow();
    if (consumer.epoch() == 0) {
      forget(consumer, decision);
    } else if (group.size() > 0) {
      decision.store(new GroupRecord.GroupForgotten(group.id()));
    }
  }
}
