package io.dure.group.consumer;

import java.util.Optional;

/** A member of a group: its subscription and its current assignment. */
public record ConsumerMember(
    String id, MemberSubscription subscription, MemberAssignment memberAssignment) {
  public boolean isClassic() {
    return subscription.classic().isPresent();
  }

  Optional<String> instanceId() {
    return subscription.instanceId();
  }

  public int epoch() {
    return memberAssignment.epoch();
  }

  ConsumerMember with(MemberSubscription newSubscription) {
    return new ConsumerMember(id, newSubscription, memberAssignment);
  }

  ConsumerMember with(MemberAssignment newAssignment) {
    return new ConsumerMember(id, subscription, newAssignment);
  }
}
