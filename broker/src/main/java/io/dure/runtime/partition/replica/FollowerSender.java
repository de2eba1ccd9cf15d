package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchSpan;
import io.dure.metadata.PartitionImage;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.peer.PeerMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;

/**
 * Sends records and messages of one replica to the other replicas. It limits the records that wait
 * in memory for a connection, because all partitions may lag at once. Accessed only from the
 * partition's event loop.
 */
final class FollowerSender {
  /**
   * Bound of the records of all partitions that wait to be sent to one follower. It is below the
   * bound of the connection, and lower on a small heap.
   */
  private static final long BOUND_BYTES = 24L << 20;

  /**
   * The same bound for records that have to be read from the file, so that new records go first.
   */
  private static final long CATCH_UP_BYTES = 6L << 20;

  /**
   * The same bound for a learner that copies old records. This is not urgent, and must not delay
   * the records that producers wait for.
   */
  private static final long LEARNER_BYTES = 1L << 20;

  private final PartitionId id;
  private final LoopContext context;
  private final ReplicaServices services;
  private final LongConsumer onDamage;
  private final GroupCommitLog groupCommitLog;
  private final PreparedCopies preparedCopies;

  FollowerSender(
      PartitionId id,
      LoopContext context,
      ReplicaServices services,
      GroupCommitLog groupCommitLog,
      LongConsumer onDamage) {
    this.id = id;
    this.context = context;
    this.services = services;
    this.onDamage = onDamage;
    this.groupCommitLog = groupCommitLog;
    this.preparedCopies = new PreparedCopies(id, groupCommitLog.log(), services);
  }

  void message(NodeId to, ReplicaMessage message) {
    if (message instanceof ReplicaMessage.Begin || message instanceof ReplicaMessage.ResetLog) {
      preparedCopies.invalidate(to);
    }
    context.sender().send(to, new PeerMessage.Replication(id, message));
  }

  /**
   * Sends records to a follower. Returns the end (exclusive) of what was sent, or {@code
   * wanted.from()} if nothing was: too much waits already, the follower is not prepared for purged
   * records, the records were deleted, or they are damaged and have to be repaired first. The core
   * then asks again, or has the follower reset its log.
   *
   * @param upTo the end (exclusive) of the log as the core knows it
   */
  long records(ReplicaEffect.SendRecords wanted, long upTo, PartitionImage image) {
    if (wanted.from() < startOffset() || !context.sender().hasRoom(wanted.to(), boundBytes())) {
      return wanted.from();
    }
    if (!preparedCopies.maySend(wanted)) {
      return wanted.from();
    }
    Optional<BatchSpan> records;
    try {
      records =
          image.isLearner(wanted.to())
              ? forLearner(wanted.to(), wanted.from(), upTo)
              : groupCommitLog.readForPush(
                  wanted.from(), upTo, context.sender().hasRoom(wanted.to(), CATCH_UP_BYTES));
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      onDamage.accept(wanted.from());
      return wanted.from();
    }
    records.ifPresent(span ->
        message(
            wanted.to(), new ReplicaMessage.Append(wanted.epoch(), span, wanted.highWatermark())));
    return records.map(BatchSpan::end).orElse(wanted.from());
  }

  /**
   * Records for a learner. Empty if a throttle or a bound holds them back; the core asks again with
   * the next tick.
   */
  private Optional<BatchSpan> forLearner(NodeId to, long from, long upTo) {
    List<ReplicationThrottle.Limit> limits = services.copyLimits(id, to);
    long nowMs = context.clock().nowMs();
    int allowed = context.replicationThrottle().allowed(limits, GroupCommitLog.PUSH_BYTES, nowMs);
    if (allowed == 0) {
      return Optional.empty();
    }
    Optional<BatchSpan> records =
        groupCommitLog.readForPush(
            from, upTo, context.sender().hasRoom(to, LEARNER_BYTES), allowed);
    records.ifPresent(span -> context.replicationThrottle().sent(limits, span.sizeBytes(), nowMs));
    return records;
  }

  /**
   * A follower that resets its log to a later start also needs the producers of the dropped
   * records, or it would take their retries for new records. When the message cannot be sent now,
   * the replica core sends it again.
   */
  void restart(NodeId to, ReplicaMessage.ResetLog resetLog) {
    if (resetLog.start() == startOffset() && context.sender().hasRoom(to, boundBytes())) {
      message(
          to,
          new ReplicaMessage.ResetLog(
              resetLog.epoch(), resetLog.start(), groupCommitLog.log().producersAtStart()));
    }
  }

  private long boundBytes() {
    return Math.clamp(context.memory().budget().heapBytes() / 32, CATCH_UP_BYTES, BOUND_BYTES);
  }

  private long startOffset() {
    return groupCommitLog.log().history().start();
  }
}
