package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.metadata.MetadataSnapshots.Encoded;
import io.dure.runtime.metadata.MetadataSnapshots.Stored;
import io.dure.runtime.peer.PeerMessage;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Transfers metadata snapshots between nodes. When a leader asks a follower to reset its log to a
 * later start offset, it also sends the newest snapshot. The follower defers the reset until the
 * snapshot is durable. Accessed only from the metadata loop.
 */
final class SnapshotTransfer {
  private static final int CHUNK_BYTES = 256 << 10;

  /** The maximum size of a snapshot that a node installs. */
  private static final int MAX_BYTES = 512 << 20;

  /**
   * The minimum interval between two snapshots sent to the same node. Within this interval the node
   * receives nothing and retries.
   */
  private static final long RESEND_MS = 2_000;

  /** A partially received snapshot. */
  private record PartialSnapshot(
      NodeId from, int epoch, long end, int lastEpoch, ByteBuffer bytes) {}

  private final LoopContext context;
  private final MetadataSnapshots snapshots;
  private final Map<NodeId, Long> sentMs = new HashMap<>();
  private Optional<PartialSnapshot> arriving = Optional.empty();

  SnapshotTransfer(LoopContext context, MetadataSnapshots snapshots) {
    this.context = context;
    this.snapshots = snapshots;
  }

  /** Sends the newest snapshot, unless one was sent to the node recently. */
  void send(NodeId to, int epoch) {
    long nowMs = context.clock().nowMs();
    Long before = sentMs.get(to);
    if (before != null && nowMs - before < RESEND_MS) {
      return;
    }
    sentMs.put(to, nowMs);
    context
        .flushes()
        .compute(
            snapshots::readNewest,
            context.loop(),
            newest -> newest.ifPresent(snapshot -> sendChunks(to, epoch, snapshot)));
  }

  private void sendChunks(NodeId to, int epoch, Encoded snapshot) {
    Stored newest = snapshot.name();
    ByteBuffer bytes = ByteBuffer.wrap(snapshot.bytes());
    for (int at = 0; at < bytes.capacity(); at += CHUNK_BYTES) {
      int size = Math.min(CHUNK_BYTES, bytes.capacity() - at);
      context
          .sender()
          .send(
              to,
              new PeerMessage.Snapshot(
                  epoch,
                  newest.end(),
                  newest.lastEpoch(),
                  bytes.capacity(),
                  at,
                  bytes.slice(at, size)));
    }
  }

  void onPeerConnected(NodeId peer) {
    sentMs.remove(peer);
  }

  /**
   * Handles a snapshot chunk. Chunks arrive in order; if one is missing, the entire snapshot is
   * discarded.
   */
  Optional<Encoded> onPiece(NodeId from, PeerMessage.Snapshot piece) {
    if (piece.position() == 0 && piece.totalBytes() <= MAX_BYTES) {
      arriving =
          Optional.of(
              new PartialSnapshot(
                  from,
                  piece.epoch(),
                  piece.end(),
                  piece.lastEpoch(),
                  ByteBuffer.allocate(piece.totalBytes())));
    }
    if (arriving.isEmpty()) {
      return Optional.empty();
    }
    PartialSnapshot now = arriving.get();
    if (!now.from().equals(from)
        || now.end() != piece.end()
        || now.epoch() != piece.epoch()
        || now.bytes().position() != piece.position()
        || now.bytes().remaining() < piece.bytes().remaining()) {
      arriving = Optional.empty();
      return Optional.empty();
    }
    now.bytes().put(piece.bytes().duplicate());
    if (now.bytes().hasRemaining()) {
      return Optional.empty();
    }
    arriving = Optional.empty();
    return Optional.of(new Encoded(new Stored(now.end(), now.lastEpoch()), now.bytes().array()));
  }

  /** A log reset that is waiting for a snapshot. */
  record DelayedReset(NodeId from, ReplicaMessage.ResetLog message) {}
}
