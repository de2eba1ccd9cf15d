package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.config.StorageKeys;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.format.ImageSnapshot;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.metadata.MetadataSnapshots.Encoded;
import io.dure.runtime.metadata.MetadataSnapshots.Stored;
import io.dure.runtime.metadata.SnapshotTransfer.DelayedReset;
import io.dure.runtime.peer.PeerMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Takes snapshots of the committed metadata, sends them to followers that lag too far behind,
 * installs snapshots from the leader, and deletes the log prefix that they cover. Writes one
 * snapshot at a time. Accessed only from the metadata loop; snapshots are encoded, decoded and
 * written on flush threads, because that takes time in proportion to the image.
 *
 * <p>The interval between snapshots grows with the number of partitions, so the cost per record is
 * constant. A sole voter has no other copy of its log, so one corrupt record would cost all later
 * changes. It therefore also takes a snapshot when it stops, and one second after a change, plus
 * one for every 2,000 partitions.
 */
final class MetadataSnapshotter {
  /** The configured interval between snapshots applies to each this many partitions. */
  private static final int PARTITIONS_PER_INTERVAL = 20_000;

  /** A sole voter's delay from a change to its snapshot, for each this many partitions. */
  private static final long SECOND_COPY_MS = 1_000;

  private static final int PARTITIONS_PER_SECOND_COPY = 2_000;

  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final MetadataSnapshots snapshots;
  private final SnapshotTransfer transfer;
  private final Supplier<ClusterImage> image;
  private final Consumer<ReplicaEvent> replica;
  private final Consumer<ClusterImage> install;

  /** The end offset (exclusive) that the newest durable snapshot covers. */
  private long end;

  /** The last time at which the image needed no second copy. */
  private long coveredMs;

  private boolean writing;
  private Optional<DelayedReset> delayedReset = Optional.empty();
  private boolean closed;

  /**
   * Creates the snapshotter.
   *
   * @param end the end offset of the snapshot found at startup
   * @param image returns the latest committed image
   * @param replica receives events for the metadata log's replica
   * @param install receives a snapshot from the leader once it is durable locally
   */
  MetadataSnapshotter(
      LoopContext context,
      GroupCommitLog groupCommitLog,
      MetadataSnapshots snapshots,
      long end,
      Supplier<ClusterImage> image,
      Consumer<ReplicaEvent> replica,
      Consumer<ClusterImage> install) {
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.snapshots = snapshots;
    this.transfer = new SnapshotTransfer(context, snapshots);
    this.end = end;
    this.coveredMs = context.clock().nowMs();
    this.image = image;
    this.replica = replica;
    this.install = install;
  }

  /**
   * Takes a snapshot if enough records were committed since the last one. Returns true if a
   * snapshot was started.
   */
  boolean takeIfDue() {
    if (writing || !isDue(image.get(), end, context.settings().get(StorageKeys.SNAPSHOT_RECORDS))) {
      return false;
    }
    long keepFrom = end;
    take(() -> dropLogBefore(keepFrom));
    return true;
  }

  /**
   * Gives a sole voter a second copy of its recent changes, because one corrupt record would
   * otherwise cost all later ones. Returns true if a snapshot was started.
   */
  boolean takeSecondCopyIfDue(long nowMs) {
    if (writing || !needsSecondCopy()) {
      coveredMs = nowMs;
      return false;
    }
    int delays = 1 + image.get().partitionCount() / PARTITIONS_PER_SECOND_COPY;
    if (nowMs - coveredMs < SECOND_COPY_MS * delays) {
      return false;
    }
    // A learner that has received an earlier snapshot needs the log, so it is trimmed rarely.
    long start = groupCommitLog.log().startOffset();
    long records = context.settings().get(StorageKeys.SNAPSHOT_RECORDS);
    long keepFrom = isDue(image.get(), start, 2 * records) ? end : start;
    take(() -> dropLogBefore(keepFrom));
    return true;
  }

  private boolean needsSecondCopy() {
    return image.get().endOffset() > end
        && image.get().voters().equals(List.of(context.settings().self()));
  }

  /**
   * Returns whether the image is far enough ahead of the last snapshot. The interval grows with the
   * image, so that the cost of snapshots per record does not.
   */
  static boolean isDue(ClusterImage image, long snapshotEnd, long configuredRecords) {
    int intervals = Math.max(1, Math.ceilDiv(image.partitionCount(), PARTITIONS_PER_INTERVAL));
    return image.endOffset() - snapshotEnd >= configuredRecords * intervals;
  }

  /** Replaces the corrupt log prefix up to {@code damageEnd} (exclusive) with a snapshot. */
  void replaceLogBefore(long damageEnd) {
    if (closed || writing) {
      return; // the next scrub detects it again
    }
    if (damageEnd <= end) {
      dropLogBefore(damageEnd);
    } else {
      take(() -> dropLogBefore(damageEnd));
    }
  }

  private void take(Runnable then) {
    ClusterImage now = image.get();
    int lastEpoch = groupCommitLog.log().history().epochAt(now.endOffset() - 1);
    write(new Stored(now.endOffset(), lastEpoch), () -> ImageSnapshot.write(now), then);
  }

  /** Writes a snapshot on a flush thread, which also calls {@code bytes}. */
  private void write(Stored name, Supplier<byte[]> bytes, Runnable then) {
    writing = true;
    context
        .flushes()
        .submit(
            () -> snapshots.write(name, bytes.get()),
            context.loop(),
            () -> {
              writing = false;
              end = name.end();
              then.run();
              resetIfCovered();
            });
  }

  /** Deletes the log below {@code start}, which is covered by a snapshot. */
  private void dropLogBefore(long start) {
    if (closed || start <= groupCommitLog.log().startOffset()) {
      return;
    }
    groupCommitLog
        .durability()
        .whenNotFlushing(() -> {
          groupCommitLog.log().advanceStart(start);
          replica.accept(new ReplicaEvent.StartMoved(start));
        });
  }

  // ---- transfer between nodes ----

  void onPeerConnected(NodeId peer) {
    transfer.onPeerConnected(peer);
  }

  void send(NodeId to, int epoch) {
    transfer.send(to, epoch);
  }

  void onPiece(NodeId from, PeerMessage.Snapshot piece) {
    if (piece.end() <= image.get().endOffset() || writing) {
      return;
    }
    transfer.onPiece(from, piece).ifPresent(this::decodeAndStore);
  }

  /** Ignores a snapshot that cannot be decoded; the leader sends it again. */
  private void decodeAndStore(Encoded arrived) {
    writing = true;
    context
        .flushes()
        .compute(
            arrived::decode,
            context.loop(),
            decoded -> {
              writing = false;
              if (decoded.isPresent() && !closed) {
                write(arrived.name(), arrived::bytes, () -> installIfOpen(decoded.get()));
              }
            });
  }

  private void installIfOpen(ClusterImage snapshot) {
    if (!closed) {
      install.accept(snapshot);
    }
  }

  /**
   * Handles the leader's request to reset the log to a later start offset. The reset is deferred
   * until a durable snapshot covers the records below that offset. The leader sends that snapshot,
   * or this node takes one if its image is recent enough.
   */
  void onReset(NodeId from, ReplicaMessage.ResetLog message) {
    delayedReset = Optional.of(new DelayedReset(from, message));
    resetIfCovered();
  }

  private void resetIfCovered() {
    if (closed || delayedReset.isEmpty() || writing) {
      return;
    }
    DelayedReset reset = delayedReset.get();
    long start = reset.message().start();
    if (start <= end) {
      delayedReset = Optional.empty();
      replica.accept(new ReplicaEvent.Received(reset.from(), reset.message()));
    } else if (start <= image.get().endOffset()) {
      take(() -> {});
    }
  }

  /** Runs {@code then} once a sole voter's last changes are in a snapshot. */
  void close(Runnable then) {
    closed = true;
    if (needsSecondCopy()) {
      take(then);
    } else {
      then.run();
    }
  }
}
