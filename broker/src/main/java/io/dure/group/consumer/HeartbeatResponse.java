package io.dure.group.consumer;

import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The answer to a heartbeat.
 *
 * @param reason why the request was refused, for people; empty text if it was not
 * @param assignment all partitions that the member may read; empty if nothing changed
 */
public record HeartbeatResponse(
    WireError error,
    String reason,
    String memberId,
    int memberEpoch,
    int heartbeatIntervalMs,
    Optional<PartitionSet> assignment) {

  public static HeartbeatResponse refused(WireError error, String reason) {
    return new HeartbeatResponse(error, reason, "", 0, 0, Optional.empty());
  }
}
