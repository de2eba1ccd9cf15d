package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.Participant;
import java.util.Optional;

/** A member of a group: its subscription and its current assignment. */
public record ConsumerMember(
    String id, MemberSubscription subscription, MemberAssignment<TopicId> memberAssignment)
    implements Participant<TopicId> {
  @Override
  public Optional<String> instanceId() {
    return subscription.instanceId();
  }

  @Override
  public int rebalanceTimeoutMs() {
    return subscription.rebalanceTimeoutMs();
  }

  @Override
  public Optional<Integer> classicSessionMs() {
    return subscription.classic().map(ClassicMemberMetadata::sessionTimeoutMs);
  }

  ConsumerMember with(MemberSubscription newSubscription) {
    return new ConsumerMember(id, newSubscription, memberAssignment);
  }

  ConsumerMember with(MemberAssignment<TopicId> newAssignment) {
    return new ConsumerMember(id, subscription, newAssignment);
  }
}
