package io.dure.group.consumer;

import java.util.Optional;

/** A member of a group: its subscription and its current assignment. */
public record ConsumerMember(
    String id, MemberSubscription terms, MemberAssignment memberAssignment) {
  public boolean isClassic() {
    return terms.classic().isPresent();
  }

  Optional<String> instanceId() {
    return terms.instanceId();
  }

  public int epoch() {
    return memberAssignment.epoch();
  }

  ConsumerMember with(MemberSubscription newTerms) {
    return new ConsumerMember(id, newTerms, memberAssignment);
  }

  ConsumerMember with(MemberAssignment newHolding) {
    return new ConsumerMember(id, terms, newHolding);
  }
}
