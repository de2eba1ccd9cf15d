package io.dure.rpc;

import java.util.Optional;

/**
 * The contents of a replica, committed or not.
 *
 * @param joinedEpoch the last epoch that it joined; negative if it has no valid joined epoch
 * @param end the log end offset (exclusive); -1 if the replica is offline and the offset is unknown
 * @param flaw the reason why it is incomplete; empty if it is complete
 */
public record ReplicaReport(
    int joinedEpoch, int lastEpoch, long start, long end, long sizeBytes, Optional<String> flaw) {
  public boolean isUsable() {
    return end >= 0;
  }
}
