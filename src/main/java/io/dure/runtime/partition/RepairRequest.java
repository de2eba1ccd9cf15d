package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.log.LogRepair;
import io.dure.log.format.BatchSpan;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Request of a replica to another one for the records of a damaged range of its log: the batches
 * from {@code from} (inclusive) to {@code end} (exclusive) as the leader wrote them. The answer has
 * about 1 MiB of them, or nothing. Nodes of releases without this request answer nothing, too.
 *
 * @param compacted whether compacted batches are accepted. Earlier releases ask for them this way;
 *     this one sends a {@link CompactedRepairRequest}.
 */
public record RepairRequest(PartitionId partition, long from, long end, boolean compacted)
    implements ReplicaRequest {
  static final int BODY_BYTES = 2 * Long.BYTES;

  ByteBuffer encode() {
    short key = compacted ? PeerApiKey.RECORDS_AS_COMPACTED : PeerApiKey.RECORDS_AS_WRITTEN;
    return ReplicaRequest.header(key, partition, BODY_BYTES).putLong(from).putLong(end).flip();
  }

  @Override
  public Optional<ByteBuffer> respond(LoopReplicas replicas) {
    return replicas.host(partition).flatMap(this::answer);
  }

  /**
   * The answer of this replica. It holds committed records only: an incomplete or lagging replica
   * may have other records above the high watermark.
   */
  Optional<ByteBuffer> answer(ReplicaHost host) {
    if (end > host.partition().highWatermark()) {
      return Optional.empty();
    }
    try {
      LogRepair log = host.log().repair();
      return (compacted ? log.asCompacted(from, end) : log.asWritten(from, end))
          .map(BatchSpan::bytes);
    } catch (DiskException e) {
      host.lookForDamage(from);
      return Optional.empty();
    }
  }
}
