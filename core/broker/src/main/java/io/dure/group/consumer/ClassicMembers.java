package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.codec.Blob;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * The rules for classic members of a KIP-848 group. They report their owned partitions in
 * JoinGroup, are instructed to rejoin by Heartbeat, and receive their assignment from SyncGroup.
 */
public final class ClassicMembers {
  private ClassicMembers() {}

  /** Returns whether all classic members support one of these protocols. */
  public static boolean accept(ConsumerGroup group, Collection<String> offered) {
    return offered.stream()
        .anyMatch(name ->
            group.members().stream()
                .filter(ConsumerMember::isClassic)
                .allMatch(m -> supports(m, name)));
  }

  private static boolean supports(ConsumerMember member, String protocol) {
    return protocols(member).stream().anyMatch(p -> p.name().equals(protocol));
  }

  private static List<ClassicMemberMetadata.Supported> protocols(ConsumerMember member) {
    return member.subscription().classic().map(ClassicMemberMetadata::protocols).orElse(List.of());
  }

  /**
   * Returns the member's preferred protocol. Only the coordinator has to understand it, so the
   * protocols of other members are irrelevant.
   */
  public static String protocol(ConsumerMember member) {
    return protocols(member).stream()
        .findFirst()
        .map(ClassicMemberMetadata.Supported::name)
        .orElse("");
  }

  /**
   * Handles a JoinGroup from a new member, a rejoining member, or a static member that replaces its
   * predecessor.
   */
  public static ConsumerMember join(
      ConsumerGroup group,
      String memberId,
      MemberSubscription terms,
      ConsumerProtocol.Subscription subscription,
      GroupEnvironment environment,
      RecordSink recordSink) {
    var membership = new ConsumerMembership(group, environment, recordSink);
    membership.replaceStaticMember(terms.instanceId(), memberId);
    MemberSubscription before =
        group.member(memberId).map(ConsumerMember::subscription).orElse(MemberSubscription.UNKNOWN);
    if (!before.equals(terms)) {
      recordSink.store(new ConsumerRecord.MemberStored(group.id(), memberId, terms));
      TargetAssignments.onSubscriptionChange(group, before, terms, environment, recordSink);
    }
    TargetAssignments.assignIfDue(group, environment, recordSink);
    PartitionSet<TopicId> owned = subscription.ownedIn(environment.topics());
    ConsumerMember current = group.member(memberId).orElseThrow();
    // A member rejoins only after it has applied its last assignment, or if it never received it,
    // so the whole assignment counts as acknowledged.
    ConsumerMember member =
        membership.reconcile(
            current, current.epoch(), Optional.of(owned), current.memberAssignment()::assigned);
    membership.expect(member);
    return member;
  }

  /**
   * Returns whether the group has a newer target assignment for which the member has not rejoined
   * yet.
   */
  public static boolean hasStaleAssignment(ConsumerGroup group, ConsumerMember member) {
    return group.targetEpoch() > member.epoch()
        && member.memberAssignment().stage() != MemberAssignment.Stage.UNREVOKED;
  }

  /** Returns whether the member would receive a new assignment if it rejoined. */
  public static boolean shouldRejoin(ConsumerGroup group, ConsumerMember member) {
    return switch (member.memberAssignment().stage()) {
      case STABLE -> group.epoch() > member.epoch();
      case UNREVOKED -> true;
      case UNRELEASED -> {
        PartitionSet<TopicId> wanted =
            group.targetOf(member.id()).minus(member.memberAssignment().assigned());
        yield group.epoch() > member.epoch() || group.freeFor(member.id(), wanted).equals(wanted);
      }
    };
  }

  /** Returns the member's assignment, encoded for its version of the consumer protocol. */
  public static Blob assignment(ConsumerMember member, Topics topics) {
    int version =
        protocols(member).stream()
            .findFirst()
            .flatMap(p -> ConsumerProtocol.subscription(p.metadata()))
            .map(ConsumerProtocol.Subscription::version)
            .orElse(0);
    return ConsumerProtocol.assignment(version, member.memberAssignment().assigned(), topics);
  }
}
