package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.Membership;
import io.dure.group.member.PartitionSet;

/** The rules of membership with the records of a KIP-848 group. */
public final class ConsumerMembership extends Membership<TopicId, ConsumerMember> {
  private final ConsumerGroup group;
  private final RecordSink recordSink;

  public ConsumerMembership(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    super(group, environment.settings(), recordSink.nowMs());
    this.group = group;
    this.recordSink = recordSink;
  }

  @Override
  protected void storeSuccessor(String memberId, ConsumerMember former) {
    recordSink.store(new ConsumerRecord.MemberStored(group.id(), memberId, former.subscription()));
  }

  @Override
  protected void storeTarget(String memberId, PartitionSet<TopicId> target) {
    recordSink.store(new ConsumerRecord.TargetStored(group.id(), memberId, target));
  }

  @Override
  protected void storeAssignment(String memberId, MemberAssignment<TopicId> assignment) {
    recordSink.store(new ConsumerRecord.AssignmentStored(group.id(), memberId, assignment));
  }

  @Override
  public void forget(String memberId) {
    recordSink.store(new ConsumerRecord.AssignmentForgotten(group.id(), memberId));
    recordSink.store(new ConsumerRecord.TargetForgotten(group.id(), memberId));
    recordSink.store(new ConsumerRecord.MemberForgotten(group.id(), memberId));
  }

  @Override
  protected void scheduleCheck(long atMs) {
    recordSink.scheduleCheck(group, atMs);
  }
}
