package io.dure.group.consumer;

import io.dure.wire.WireError;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Removes members that leave, whose session has expired, or that do not revoke partitions in time.
 */
public final class MemberRemovals {

  private MemberRemovals() {}

  static HeartbeatResponse leave(
      ConsumerGroup group,
      HeartbeatRequest heartbeatRequest,
      GroupEnvironment environment,
      RecordSink recordSink) {
    ConsumerMember member = group.member(heartbeatRequest.memberId()).orElseThrow();
    if (heartbeatRequest.leavesTemporarily()) {
      new ConsumerMembership(group, environment, recordSink).leaveTemporarily(member);
    } else {
      remove(group, List.of(member), environment, recordSink);
    }
    return new HeartbeatResponse(
        WireError.NONE,
        "",
        heartbeatRequest.memberId(),
        heartbeatRequest.memberEpoch(),
        0,
        Optional.empty());
  }

  /** Removes members and reassigns their partitions to the remaining members. */
  public static void remove(
      ConsumerGroup group,
      Collection<ConsumerMember> gone,
      GroupEnvironment environment,
      RecordSink recordSink) {
    var membership = new ConsumerMembership(group, environment, recordSink);
    gone.forEach(member -> membership.forget(member.id()));
    TargetAssignments.startEpoch(group, environment, recordSink);
  }

  /** Computes a deferred target assignment if it is due, and schedules the next check. */
  public static void onTime(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    TargetAssignments.assignIfDue(group, environment, recordSink);
    new ConsumerMembership(group, environment, recordSink).scheduleDeadlines();
  }

  /**
   * Resets all session timeouts on a new coordinator, and applies changes to the cluster's topics.
   */
  public static void onResume(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    new ConsumerMembership(group, environment, recordSink)
        .resume(() -> TargetAssignments.startEpoch(group, environment, recordSink));
    if (environment.refresh().hasCredit()) {
      TargetAssignments.onTopics(group, environment, recordSink);
    } else {
      environment.refresh().add(group.id());
    }
    TargetAssignments.assignIfDue(group, environment, recordSink);
  }
}
