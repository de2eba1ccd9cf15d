package io.dure.group;

import io.dure.codec.Blob;
import io.dure.group.consumer.ClassicMemberMetadata;
import io.dure.group.consumer.ConsumerGroup;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.ConsumerProtocol;
import io.dure.group.consumer.ConsumerRecord;
import io.dure.group.consumer.GroupEnvironment;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.MemberAssignment;
import io.dure.group.consumer.MemberRemovals;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.consumer.PartitionSet;
import io.dure.group.consumer.RecordSink;
import io.dure.group.consumer.TargetAssignments;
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
 * Converts a classic group into one of the new protocol when the first member of that protocol
 * joins, and back when the last one leaves. Members keep their partitions.
 *
 * <p>All records of the new kind are written before the classic group's record is deleted. The
 * group epoch is written last and deleted first. So a coordinator that replays records of both
 * kinds knows which are complete, even if a conversion was cut off between two batches.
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
   * Converts a classic group so that a member of the new protocol can join. Returns the refusal if
   * it must stay classic.
   */
  Optional<HeartbeatResponse> up(
      Group group, GroupEnvironment environment, GroupDecisionBuilder decision) {
    if (group.isEmpty()) {
      forgetEmpty(group, decision);
      return Optional.empty();
    }
    if (!group.isConsumerGroup()) {
      return Optional.of(
          HeartbeatResponse.refused(
              WireError.GROUP_ID_NOT_FOUND, "Group " + group.id() + " is not a consumer group."));
    }
    if (!environment.settings().migration().allowsUp()) {
      return Optional.of(
          HeartbeatResponse.refused(
              WireError.GROUP_ID_NOT_FOUND,
              "Group "
                  + group.id()
                  + " is not a consumer group, and group.consumer.migration.policy does not let it"
                  + " become one while it has members."));
    }
    if (group.size() >= environment.settings().maxMembers()) {
      return Optional.of(
          HeartbeatResponse.refused(
              WireError.GROUP_MAX_SIZE_REACHED,
              "The consumer group has reached its maximum capacity of "
                  + environment.settings().maxMembers()
                  + " members."));
    }
    return convertUp(group, environment, decision);
  }

  private static void forgetEmpty(Group group, GroupDecisionBuilder decision) {
    if (group.generation() > 0 || !group.protocolType().isEmpty() || group.pendingCount() > 0) {
      decision.store(new GroupRecord.GroupForgotten(group.id()));
    }
  }

  /**
   * Converts the group in any phase. Members with a waiting JoinGroup or SyncGroup are told to join
   * again, which they do as members of the converted group. A member without an assignment is left
   * out: it holds nothing, and may not know its member id yet, so it joins as a new one.
   */
  private Optional<HeartbeatResponse> convertUp(
      Group group, GroupEnvironment environment, GroupDecisionBuilder decision) {
    List<Member> settled = group.members().stream().filter(m -> !m.isNew()).toList();
    var terms = new HashMap<String, MemberSubscription>();
    var holdings = new HashMap<String, PartitionSet>();
    var owned = new HashMap<String, PartitionSet>();
    PartitionSet taken = PartitionSet.NONE;
    for (Member member : settled) {
      Optional<ConsumerProtocol.Subscription> subscription =
          ConsumerProtocol.subscription(member.metadataForAny(group.protocol().orElse("")));
      Optional<PartitionSet> assigned =
          ConsumerProtocol.assignment(member.assignment(), environment.topics());
      if (subscription.isEmpty() || assigned.isEmpty()) {
        return Optional.of(
            HeartbeatResponse.refused(
                WireError.GROUP_ID_NOT_FOUND,
                "Group "
                    + group.id()
                    + " has members that do not speak the consumer protocol: it stays classic."));
      }
      if (ConsumerProtocol.saysMore(member.assignment())) {
        return Optional.of(
            HeartbeatResponse.refused(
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
      // A cooperative member keeps reading a partition until it is told to revoke it, so what it
      // said it owns counts as held.
      PartitionSet more = owned.getOrDefault(member.id(), PartitionSet.NONE).minus(taken);
      holdings.merge(member.id(), more, PartitionSet::plus);
      taken = taken.plus(more);
    }
    group.members().forEach(m -> askToJoinAgain(m, decision));
    if (settled.isEmpty()) {
      forgetEmpty(group, decision);
    } else {
      store(group, settled, terms, holdings, environment, decision);
    }
    return Optional.empty();
  }

  private static void askToJoinAgain(Member member, GroupDecisionBuilder decision) {
    switch (member.waiting()) {
      case Member.Waiting.ForJoin(long ticket) ->
          decision.reply(
              ticket, GroupAnswer.Joined.refused(WireError.REBALANCE_IN_PROGRESS, member.id()));
      case Member.Waiting.ForSync(long ticket) ->
          decision.reply(ticket, GroupAnswer.Synced.refused(WireError.REBALANCE_IN_PROGRESS));
      case Member.Waiting.Nothing _ -> {}
    }
    member.waitNoMore();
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
      Map<String, PartitionSet> holdings,
      GroupEnvironment environment,
      GroupDecisionBuilder decision) {
    String id = group.id();
    int epoch = Math.max(group.generation(), 1);
    RecordSink recordSink = decision.journal();
    for (Member member : settled) {
      PartitionSet held = holdings.getOrDefault(member.id(), PartitionSet.NONE);
      MemberSubscription its = terms.getOrDefault(member.id(), MemberSubscription.UNKNOWN);
      recordSink.store(new ConsumerRecord.MemberStored(id, member.id(), its));
      recordSink.store(new ConsumerRecord.TargetStored(id, member.id(), held));
      recordSink.store(
          new ConsumerRecord.HoldingStored(
              id,
              member.id(),
              new MemberAssignment(epoch, epoch, MemberAssignment.Stage.STABLE, held)));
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
   * Converts the group to a classic one if only classic members are left, and starts a rebalance.
   */
  void downIfOnlyClassicAreLeft(String groupId, GroupDecisionBuilder decision) {
    Optional<Group> found = table.find(groupId);
    Optional<ConsumerGroup> consumer = found.flatMap(Group::consumer);
    if (consumer.isEmpty()
        || !TargetAssignments.becomesClassic(
            consumer.get(), groupClusterView.rules(groupId).settings())) {
      return;
    }
    Group group = found.orElseThrow();
    Collection<ConsumerMember> before = consumer.get().members();
    decision.store(classic(consumer.get(), decision.wallMs()));
    before.forEach(m -> group.member(m.id()).ifPresent(now -> now.knows(m.epoch())));
    forget(consumer.get(), decision);
    group.members().forEach(m -> decision.expect(group, m, m.sessionTimeoutMs()));
    rebalance.prepare(group, decision);
  }

  /**
   * Returns the record of the classic group. It names no leader: a coordinator that replays it so
   * knows that the partitions of the members that left still have to be assigned.
   */
  private GroupRecord.GroupStored classic(ConsumerGroup group, long wallMs) {
    String protocol = commonProtocol(group);
    var members = new ArrayList<GroupRecord.StoredMember>();
    for (ConsumerMember member : group.members()) {
      ClassicMemberMetadata terms = member.terms().classic().orElseThrow();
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
              member.terms().instanceId(),
              member.terms().clientId(),
              member.terms().clientHost(),
              member.terms().rebalanceTimeoutMs(),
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
   * Returns an assignor that all members support. There is one, as {@link ClassicBridge} refuses
   * members without it.
   */
  private static String commonProtocol(ConsumerGroup group) {
    List<List<String>> offered =
        group.members().stream()
            .map(m ->
                m.terms().classic().orElseThrow().protocols().stream()
                    .map(ClassicMemberMetadata.Supported::name)
                    .toList())
            .toList();
    return offered.getFirst().stream()
        .filter(name -> offered.stream().allMatch(names -> names.contains(name)))
        .findFirst()
        .orElse("");
  }

  /** Deletes all records of a group of the new protocol except its offsets. */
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
