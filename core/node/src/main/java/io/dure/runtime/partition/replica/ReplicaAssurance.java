package io.dure.runtime.partition.replica;

import io.dure.base.Assurance;
import io.dure.base.Clock;
import io.dure.base.PartitionId;
import io.dure.durability.Verdict;
import io.dure.replication.Replica;
import io.dure.replication.Role;
import io.dure.runtime.host.MetadataView;
import java.util.OptionalLong;

/**
 * The {@link Assurance} that a replica includes in its fence responses. Accessed only from the
 * partition's event loop.
 *
 * <p>A replica stays unverified, even across a clean shutdown, until a leader has matched its log.
 * It is no witness while it is out of sync, or within 5 s of regaining contact. It ceases to be one
 * after a pause or 1.2 s without contact, because it may have been isolated.
 */
public final class ReplicaAssurance {
  /**
   * How long a replica may still be catching up after its broker has reconnected to the cluster.
   * After this time its leader has had the opportunity to report it as out of sync.
   */
  private static final long CATCH_UP_MS = 5_000;

  /** The verdict when the log was opened. */
  private final Verdict verdict;

  /** The last epoch in which a leader matched the replica in this process, or -1 if none. */
  private int matchedEpoch = -1;

  private long matchedMs;

  /** Whether the replica has lost its leader since that match, before it could catch up. */
  private boolean stale;

  ReplicaAssurance(Verdict verdict) {
    this.verdict = verdict;
  }

  /** Updates the state. Must be called after each step of the replica. */
  void onStep(Replica replica, Clock clock) {
    if (replica.epoch() > matchedEpoch
        && replica.hasJoined()
        && (replica.leads() || replica.role() instanceof Role.Copying)) {
      matchedEpoch = replica.epoch();
      matchedMs = clock.nowMs();
      stale = false;
    }
  }

  public boolean isUnverified(PartitionId id, MetadataView metadata) {
    return matchedEpoch < 0
        && verdict == Verdict.UNVERIFIED
        && metadata.wasAssignedAtUncleanStop(id);
  }

  /** Returns the assurance for a fence response that is sent now. */
  Assurance onFenceResponse(PartitionId id, Replica replica, MetadataView metadata, long nowMs) {
    if (replica.durable().isIncomplete()) {
      return Assurance.INCOMPLETE;
    }
    if (matchedEpoch < 0) {
      return isUnverified(id, metadata) ? Assurance.UNVERIFIED : Assurance.INTACT;
    }
    OptionalLong sinceMs = metadata.inContactSinceMs();
    boolean inContact =
        sinceMs.isPresent()
            && (sinceMs.getAsLong() <= matchedMs || nowMs - sinceMs.getAsLong() >= CATCH_UP_MS);
    if (!inContact && replica.epoch() > matchedEpoch) {
      stale = true;
    }
    return inContact && !stale ? Assurance.CURRENT : Assurance.INTACT;
  }
}
