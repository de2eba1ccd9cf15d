package io.dure.runtime.partition.repair;

import io.dure.base.DiskException;
import io.dure.rpc.PeerRequest.PrepareCopy;
import io.dure.runtime.partition.replica.ReplicaHost;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The follower's side of {@link PrepareCopy}; see {@link io.dure.log.PurgeGuard#prepareCopy}. A
 * follower whose log is stale discards it and is then ready.
 */
public final class CopyPreparation {
  private static final Logger LOG = LoggerFactory.getLogger(CopyPreparation.class);

  private CopyPreparation() {}

  /** Returns whether the follower is ready for the records. */
  public static boolean prepare(ReplicaHost host, int epoch, long purgedEnd) {
    if (host.isClosed()
        || !host.partition().isCopying()
        || host.partition().adoptedEpoch() != epoch) {
      return false;
    }
    try {
      if (host.log().purgeGuard().prepareCopy(epoch, purgedEnd)) {
        return true;
      }
    } catch (DiskException e) {
      host.writeFailed(e);
      return false;
    }
    LOG.warn(
        "the replica in {} ends at offset {}, but its leader has purged tombstones or"
            + " transaction markers below offset {}; the replica will be rebuilt and is incomplete"
            + " until it has caught up",
        host.directory(),
        host.log().endOffset(),
        purgedEnd);
    host.discardLog();
    return false;
  }
}
