package io.dure.rpc;

import io.dure.codec.Tag;
import java.util.Optional;

/**
 * The contents of a replica, committed or not.
 *
 * @param joinedEpoch the last epoch that it joined; negative if it has no valid joined epoch
 * @param end the log end offset (exclusive); -1 if the replica is offline and the offset is unknown
 * @param flaw the reason why it is incomplete; empty if it is complete
 * @param remoteEnd the end (exclusive) of the records in tiered storage that it would keep as the
 *     leader; empty if there are none
 */
public record ReplicaReport(
    int joinedEpoch,
    int lastEpoch,
    long start,
    long end,
    long sizeBytes,
    Optional<String> flaw,
    @Tag(0) Optional<Long> remoteEnd) {
  public boolean isUsable() {
    return end >= 0;
  }
}
