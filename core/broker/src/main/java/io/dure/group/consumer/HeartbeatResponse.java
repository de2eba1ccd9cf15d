package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.group.member.MemberRejection;
import io.dure.group.member.PartitionSet;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The response to a heartbeat.
 *
 * @param reason a human-readable error message, or an empty string if the request was accepted
 * @param assignment all partitions that the member may consume, or empty if unchanged
 */
public record HeartbeatResponse(
    WireError error,
    String reason,
    String memberId,
    int memberEpoch,
    int heartbeatIntervalMs,
    Optional<PartitionSet<TopicId>> assignment) {

  public static HeartbeatResponse rejected(MemberRejection rejection) {
    return rejected(rejection.error(), rejection.message());
  }

  public static HeartbeatResponse rejected(WireError error, String reason) {
    return new HeartbeatResponse(error, reason, "", 0, 0, Optional.empty());
  }
}
