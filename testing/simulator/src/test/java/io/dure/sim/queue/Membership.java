package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.sim.SimScheduler;
import io.dure.sim.broker.Client;
import io.dure.sim.queue.Brokers.Broker;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;

/** The heartbeats of one worker. */
final class Membership {
  private final Brokers brokers;
  private final SimScheduler scheduler;
  private final PartitionId coordinatorPartition;
  private final String group;
  private final String name;
  private int incarnation = 1;
  private int epoch;
  private boolean hasJoined;
  private boolean isSilent;

  Membership(
      Brokers brokers,
      SimScheduler scheduler,
      PartitionId coordinatorPartition,
      String group,
      String name) {
    this.brokers = brokers;
    this.scheduler = scheduler;
    this.coordinatorPartition = coordinatorPartition;
    this.group = group;
    this.name = name;
  }

  String memberId() {
    return name + "." + incarnation;
  }

  boolean hasJoined() {
    return hasJoined;
  }

  void setSilent(boolean silent) {
    isSilent = silent;
  }

  /** Joins as a new member, without leaving. */
  void restart() {
    incarnation++;
    epoch = 0;
    hasJoined = false;
  }

  void start() {
    heartbeatAfter(0);
  }

  private void heartbeatAfter(int ticks) {
    if (!isSilent && (epoch == 0 || ticks % 20 == 0)) {
      brokers.leaderOf(coordinatorPartition).ifPresent(this::heartbeat);
    }
    scheduler.afterMs(100, () -> heartbeatAfter(ticks + 1));
  }

  private void heartbeat(Broker coordinator) {

    String member = memberId();
    var request =
        new ShareGroupHeartbeatRequestData()
            .setGroupId(group)
            .setMemberId(member)
            .setMemberEpoch(epoch)
            .setSubscribedTopicNames(List.of(QueueProfile.TOPIC));
    brokers.heartbeat(coordinator, request, it -> onResponse(member, it));
  }

  private void onResponse(String member, ShareGroupHeartbeatResponseData response) {
    if (!member.equals(memberId())) {
      return;
    }
    if (response.errorCode() == WireError.NONE.code()) {
      epoch = response.memberEpoch();
      hasJoined = true;
    } else if (response.errorCode() == WireError.UNKNOWN_MEMBER_ID.code()
        || response.errorCode() == WireError.FENCED_MEMBER_EPOCH.code()) {
      epoch = 0;
    } else {
      Client.requireNotFatal(response.errorCode());
    }
  }
}
