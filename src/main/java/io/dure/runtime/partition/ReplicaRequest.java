package io.dure.runtime.partition;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.runtime.peer.PeerApiKey;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * A request of one replica of a partition to another. It consists of a {@link PeerApiKey}, the
 * topic id, the partition index and a body of a fixed size.
 */
public sealed interface ReplicaRequest
    permits CleanedEndRequest, CompactedRepairRequest, PrepareCopyRequest, RepairRequest {
  int HEADER_BYTES = Short.BYTES + 2 * Long.BYTES + Integer.BYTES;

  PartitionId partition();

  /** The response of this node, if it has one. To be called on the partition's event loop. */
  Optional<ByteBuffer> respond(LoopReplicas replicas);

  /** A buffer with the header, and with room for the body. */
  static ByteBuffer header(short key, PartitionId partition, int bodyBytes) {
    UUID topic = partition.topic().value();
    return ByteBuffer.allocate(HEADER_BYTES + bodyBytes)
        .putShort(key)
        .putLong(topic.getMostSignificantBits())
        .putLong(topic.getLeastSignificantBits())
        .putInt(partition.index());
  }

  /** The request; empty if the bytes are another kind of request. */
  static Optional<ReplicaRequest> decode(ByteBuffer request) {
    ByteBuffer in = request.duplicate();
    if (in.remaining() < HEADER_BYTES) {
      return Optional.empty();
    }
    short key = in.getShort();
    int bodyBytes = request.remaining() - HEADER_BYTES;
    return switch (key) {
      case PeerApiKey.RECORDS_AS_WRITTEN, PeerApiKey.RECORDS_AS_COMPACTED ->
          bodyBytes != RepairRequest.BODY_BYTES
              ? Optional.empty()
              : Optional.of(
                  new RepairRequest(
                      partition(in),
                      in.getLong(),
                      in.getLong(),
                      key == PeerApiKey.RECORDS_AS_COMPACTED));
      case PeerApiKey.RECORDS_IF_COMPATIBLE ->
          bodyBytes != CompactedRepairRequest.BODY_BYTES
              ? Optional.empty()
              : Optional.of(
                  new CompactedRepairRequest(
                      partition(in), in.getLong(), in.getLong(), in.getLong(), in.getLong()));
      case PeerApiKey.PREPARE_COPY ->
          bodyBytes != PrepareCopyRequest.BODY_BYTES
              ? Optional.empty()
              : Optional.of(new PrepareCopyRequest(partition(in), in.getInt(), in.getLong()));
      case PeerApiKey.CLEANED_END ->
          bodyBytes != 0 ? Optional.empty() : Optional.of(new CleanedEndRequest(partition(in)));
      default -> Optional.empty();
    };
  }

  private static PartitionId partition(ByteBuffer in) {
    return new PartitionId(new TopicId(new UUID(in.getLong(), in.getLong())), in.getInt());
  }
}
