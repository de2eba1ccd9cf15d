package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The leader of {@code epoch} announces records from below its purged end to a follower; see {@link
 * io.dure.log.PurgeGuard#prepareCopy}. The response is one byte: 1 if the follower is ready for
 * them, otherwise 0. A follower whose log is outdated discards it, and is ready after that.
 */
record PrepareCopyRequest(PartitionId partition, int epoch, long purgedEnd)
    implements ReplicaRequest {
  static final int BODY_BYTES = Integer.BYTES + Long.BYTES;
  private static final Logger LOG = LoggerFactory.getLogger(PrepareCopyRequest.class);

  ByteBuffer encode() {
    return ReplicaRequest.header(PeerApiKey.PREPARE_COPY, partition, BODY_BYTES)
        .putInt(epoch)
        .putLong(purgedEnd)
        .flip();
  }

  /** A node of an earlier release responds with nothing. It cannot prepare, and must catch up. */
  static boolean isReady(Optional<ByteBuffer> response) {
    return response
        .map(bytes -> bytes.hasRemaining() && bytes.get(bytes.position()) == 1)
        .orElse(true);
  }

  @Override
  public Optional<ByteBuffer> respond(LoopReplicas replicas) {
    boolean ready = replicas.host(partition).map(this::prepare).orElse(false);
    return Optional.of(ByteBuffer.wrap(new byte[] {(byte) (ready ? 1 : 0)}));
  }

  private boolean prepare(ReplicaHost host) {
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
        "the replica in {} ends at offset {}, but its leader has purged tombstones or transaction"
            + " markers below offset {}: the replica is copied again, and is incomplete until then",
        host.folder(),
        host.log().endOffset(),
        purgedEnd);
    host.discardLog();
    return false;
  }
}
