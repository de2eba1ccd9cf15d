package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.replication.ReplicaEffect;
import io.dure.rpc.PeerRequest.PrepareCopy;
import io.dure.runtime.host.LoopContext;
import java.util.HashMap;
import java.util.Map;

/**
 * The followers to which a leader may send records from below its purged end: those that have
 * confirmed a {@link PrepareCopy} with the current purged end. Accessed only from the partition's
 * event loop.
 */
final class PreparedCopies {
  private static final long TIMEOUT_MS = 5_000;

  /** One request. A response applies only to its own request. */
  private static final class Attempt {
    private final long purgedEnd;
    private boolean confirmed;

    Attempt(long purgedEnd) {
      this.purgedEnd = purgedEnd;
    }
  }

  private final PartitionId id;
  private final PartitionLog log;
  private final ReplicaServices services;
  private final Map<NodeId, Attempt> attempts = new HashMap<>(0);

  PreparedCopies(PartitionId id, PartitionLog log, ReplicaServices services) {
    this.id = id;
    this.log = log;
    this.services = services;
  }

  /**
   * Returns true if the records may be sent now. Otherwise requests the follower to prepare, and
   * the replica core retries on its next tick.
   */
  boolean maySend(ReplicaEffect.SendRecords wanted) {
    long purgedEnd = log.purgeGuard().purgedEnd();
    if (wanted.from() >= purgedEnd) {
      return true;
    }
    Attempt attempt = attempts.get(wanted.to());
    if (attempt != null && attempt.purgedEnd == purgedEnd) {
      return attempt.confirmed;
    }
    // The follower might discard the only intact copy of records that are corrupt on this replica.
    if (log.repair().damages().isEmpty()) {
      request(wanted.to(), new PrepareCopy(id, wanted.epoch(), purgedEnd));
    }
    return false;
  }

  /**
   * Invalidates a confirmation when the leader restarts replication to the follower, whose log may
   * have changed since.
   */
  void invalidate(NodeId follower) {
    attempts.remove(follower);
  }

  private void request(NodeId follower, PrepareCopy request) {
    var attempt = new Attempt(request.purgedEnd());
    attempts.put(follower, attempt);
    LoopContext context = services.context();
    services
        .brokerRequests()
        .request(
            follower,
            request,
            context.clock().nowMs() + TIMEOUT_MS,
            context.loop(),
            response -> {
              attempt.confirmed = response.map(PrepareCopy.Response::ready).orElse(false);
              if (!attempt.confirmed) {
                attempts.remove(follower, attempt);
              }
            },
            () -> attempts.remove(follower, attempt));
  }
}
