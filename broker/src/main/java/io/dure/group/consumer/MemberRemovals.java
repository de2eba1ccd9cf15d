package io.dure.group.consumer;

import io.dure.wire.WireError;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * Removes members that leave, whose session has expired, or that do not revoke partitions in time.
 */
public final class MemberRemovals {
  /**
   * The time allowed for a live client to reconnect. A proxy restarts in a second or two, and
   * clients then back off for up to a second before each of connecting, finding the coordinator and
   * sending a heartbeat.
   */
  private static final int RECONNECT_MS = 5_000;

  private MemberRemovals() {}

  static HeartbeatResponse leave(
      ConsumerGroup group,
      HeartbeatRequest heartbeatRequest,
      GroupEnvironment environment,
      RecordSink recordSink) {
    Optional<ConsumerMember> found =
        heartbeatRequest.instanceId().isPresent()
            ? group.staticMember(heartbeatRequest.instanceId().get())
            : group.member(heartbeatRequest.memberId());
    if (found.isEmpty()) {
      return HeartbeatResponse.rejected(
          WireError.UNKNOWN_MEMBER_ID,
          heartbeatRequest.instanceId().isPresent()
              ? "Instance id " + heartbeatRequest.instanceId().get() + " is unknown."
              : "Member "
                  + heartbeatRequest.memberId()
                  + " is not a member of group "
                  + group.id()
                  + ".");
    }
    ConsumerMember member = found.get();
    if (!member.id().equals(heartbeatRequest.memberId())) {
      return Heartbeats.fenced(heartbeatRequest, member);
    }
    if (heartbeatRequest.memberEpoch() == MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH) {
      // The member keeps its partitions until it rejoins with its instance ID or its session
      // expires.
      MemberAssignment kept = member.memberAssignment();
      recordSink.store(
          new ConsumerRecord.AssignmentStored(
              group.id(),
              member.id(),
              new MemberAssignment(
                  MemberAssignment.LEAVE_STATIC_MEMBER_EPOCH,
                  kept.previousEpoch(),
                  MemberAssignment.Stage.STABLE,
                  kept.assigned(),
                  PartitionSet.NONE,
                  kept.assignmentEpochs().over(kept.assigned(), kept.epoch()))));
      group.deadlines().completeStep(member.id());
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
    gone.forEach(member -> forget(group, member.id(), recordSink));
    TargetAssignments.startEpoch(group, environment, recordSink);
  }

  static void forget(ConsumerGroup group, String memberId, RecordSink recordSink) {
    recordSink.store(new ConsumerRecord.AssignmentForgotten(group.id(), memberId));
    recordSink.store(new ConsumerRecord.TargetForgotten(group.id(), memberId));
    recordSink.store(new ConsumerRecord.MemberForgotten(group.id(), memberId));
  }

  /**
   * Shortens the session of a member whose connection was closed. If its process died, the other
   * members need not wait for the full session timeout; if it only lost the connection, its next
   * heartbeat arrives on a new one. A static member may be restarting, so its session is unchanged.
   *
   * @param lastHeartbeatId the last heartbeat on the closed connection; if the member has since
   *     sent a heartbeat on another connection, this call has no effect
   */
  public static void connectionLost(
      ConsumerGroup group,
      String memberId,
      String lastHeartbeatId,
      GroupEnvironment environment,
      RecordSink recordSink) {
    Optional<ConsumerMember> member = group.member(memberId).filter(m -> !m.isClassic());
    if (member.isEmpty() || member.get().instanceId().isPresent()) {
      return;
    }
    int intervalMs = Heartbeats.settledIntervalMs(group, environment.settings());
    if (group
        .deadlines()
        .suspect(memberId, lastHeartbeatId, recordSink.nowMs(), intervalMs, RECONNECT_MS)) {
      recordSink.scheduleCheck(group, group.deadlines().nextMs());
    }
  }

  /** Returns the members that have missed a deadline. */
  public static List<ConsumerMember> overdue(ConsumerGroup group, long nowMs) {
    return group.members().stream()
        .filter(m -> group.deadlines().isOverdue(m.id(), nowMs))
        .toList();
  }

  /** Computes a deferred target assignment if it is due, and schedules the next check. */
  public static void onTime(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    TargetAssignments.assignIfDue(group, environment, recordSink);
    recordSink.scheduleCheck(group, group.deadlines().nextMs());
  }

  /**
   * Resets all session timeouts on a new coordinator, and applies changes to the cluster's topics.
   */
  public static void onResume(
      ConsumerGroup group, GroupEnvironment environment, RecordSink recordSink) {
    for (ConsumerMember member : group.members()) {
      Heartbeats.expect(group, member, environment, recordSink);
    }
    if (environment.refresh().hasCredit()) {
      TargetAssignments.onTopics(group, environment, recordSink);
    } else {
      environment.refresh().add(group.id());
    }
    TargetAssignments.assignIfDue(group, environment, recordSink);
  }
}
