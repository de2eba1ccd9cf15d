package io.dure.rpc;

import java.util.Optional;

/**
 * The contents of a replica, committed or not.
 *
 * @param joinedEpoch the last epoch that it joined; negative if none is valid
 * @param end exclusive; -1 if the replica is offline and its end is unknown
 * @param flaw why it is incomplete; empty if it is complete
 */
public record ReplicaReport(
    int joinedEpoch, int lastEpoch, long start, long end, long sizeBytes, Optional<String> flaw) {
  public boolean isUsable() {
    return end >= 0;
  }
}
