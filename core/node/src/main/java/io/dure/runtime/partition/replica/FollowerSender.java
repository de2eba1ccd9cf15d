package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.format.BatchSpan;
import io.dure.metadata.PartitionImage;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent.Sent;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.peer.PeerMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Sends the records and messages of one replica to the other replicas. It limits the records queued
 * in memory per connection, because all partitions may lag at the same time. Accessed only from the
 * partition's event loop.
 */
final class FollowerSender {
  /**
   * The maximum bytes of records queued for one follower across all partitions. It is below the
   * connection's limit, and is reduced on a small heap.
   */
  private static final long MAX_QUEUED_BYTES = 24L << 20;

  /**
   * The corresponding limit for records that must be read from the file, so that new records take
   * priority.
   */
  private static final long CATCH_UP_BYTES = 6L << 20;

  /**
   * The corresponding limit for a learner that is replicating old records. This is not urgent and
   * must not delay the records that producers are waiting for.
   */
  private static final long LEARNER_BYTES = 1L << 20;

  private final PartitionId id;
  private final LoopContext context;
  private final ReplicaServices services;
  private final LongConsumer onDamage;
  private final Consumer<DiskException> onDiskFailure;
  private final Runnable retry;
  private final GroupCommitLog groupCommitLog;
  private final PreparedCopies preparedCopies;

  /**
   * @param retry makes the core request again the records that were not sent
   */
  FollowerSender(
      PartitionId id,
      LoopContext context,
      ReplicaServices services,
      GroupCommitLog groupCommitLog,
      LongConsumer onDamage,
      Consumer<DiskException> onDiskFailure,
      Runnable retry) {
    this.id = id;
    this.context = context;
    this.services = services;
    this.onDamage = onDamage;
    this.onDiskFailure = onDiskFailure;
    this.retry = retry;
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
   * Sends records to a follower. None are sent if too much is already queued, the follower is not
   * prepared for purged records, the records were deleted, or they are corrupt and must be repaired
   * first. The core then retries or has the follower reset its log.
   *
   * @param upTo the log end offset (exclusive) as known to the core
   */
  Sent records(ReplicaEffect.SendRecords wanted, long upTo, PartitionImage image) {
    if (wanted.from() < startOffset() || !context.sender().hasRoom(wanted.to(), maxQueuedBytes())) {
      return Sent.nothing(wanted);
    }
    if (!preparedCopies.maySend(wanted)) {
      return Sent.nothing(wanted);
    }
    Optional<BatchSpan> records;
    try {
      records =
          image.isLearner(wanted.to())
              ? forLearner(wanted, upTo, image)
              : read(wanted, upTo, GroupCommitLog.PUSH_BYTES, CATCH_UP_BYTES);
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      onDamage.accept(wanted.from());
      return Sent.nothing(wanted);
    }
    records.ifPresent(span ->
        message(
            wanted.to(), new ReplicaMessage.Append(wanted.epoch(), span, wanted.highWatermark())));
    return records.map(span -> Sent.of(wanted, span)).orElseGet(() -> Sent.nothing(wanted));
  }

  /**
   * Reads records for a learner. Returns empty if a throttle, a queue limit or {@link LearnerWaits}
   * applies; the core retries on the next tick.
   */
  private Optional<BatchSpan> forLearner(
      ReplicaEffect.SendRecords wanted, long upTo, PartitionImage image) {
    List<ReplicationThrottle.Limit> limits = services.copyLimits(id, wanted.to());
    long nowMs = context.clock().nowMs();
    int allowed = context.replicationThrottle().allowed(limits, GroupCommitLog.PUSH_BYTES, nowMs);
    if (allowed == 0
        || services
            .learnerWaits()
            .holds(image, groupCommitLog.log(), wanted.from(), services.metadata().image())) {
      return Optional.empty();
    }
    Optional<BatchSpan> records = read(wanted, upTo, allowed, LEARNER_BYTES);
    records.ifPresent(span -> context.replicationThrottle().sent(limits, span.sizeBytes(), nowMs));
    return records;
  }

  /**
   * Reads records from memory, or else from the file unless {@code queuedBytes} are queued for the
   * follower. A follower that needs committed records from the file is catching up.
   */
  private Optional<BatchSpan> read(
      ReplicaEffect.SendRecords wanted, long upTo, int maxBytes, long queuedBytes) {
    long from = wanted.from();
    Optional<BatchSpan> recent = groupCommitLog.readForPush(from, upTo, false, maxBytes);
    if (recent.isPresent() || !context.sender().hasRoom(wanted.to(), queuedBytes)) {
      return recent;
    }
    boolean isCommitted = from < wanted.highWatermark();
    CatchUpWindow window = services.catchUpWindow(wanted.to());
    int allowed = isCommitted ? (int) Math.min(maxBytes, window.allowedBytes(id, retry)) : maxBytes;
    if (allowed == 0) {
      return Optional.empty();
    }
    DeviceLoads loads = groupCommitLog.loads();
    Optional<BatchSpan> old =
        loads.attempt(true, () -> groupCommitLog.log().readSpan(from, allowed, upTo));
    if (old.isEmpty()) {
      loads.afterLoad(retry);
    }
    old.filter(_ -> isCommitted).ifPresent(span -> window.onSent(id, span.end(), span.sizeBytes()));
    return old;
  }

  /**
   * Sends a log reset. A follower that resets its log to a later start offset also needs the
   * producer state of the dropped records, or it would treat retries as new records. If the message
   * cannot be sent now, the replica core resends it.
   */
  void sendReset(NodeId to, ReplicaMessage.ResetLog resetLog) {
    if (resetLog.start() != startOffset() || !context.sender().hasRoom(to, maxQueuedBytes())) {
      return;
    }
    DeviceLoads loads = groupCommitLog.loads();
    Optional<ByteBuffer> producers = loads.attempt(true, groupCommitLog.log()::producersAtStart);
    if (producers.isPresent()) {
      message(to, new ReplicaMessage.ResetLog(resetLog.epoch(), resetLog.start(), producers.get()));
    } else {
      // By the core's next attempt, the start offset may have moved and need another load.
      loads.afterLoad(new DeferredReset(this, to, resetLog));
    }
  }

  /** Equal resets that wait for the same load are sent once. */
  private record DeferredReset(FollowerSender sender, NodeId to, ReplicaMessage.ResetLog resetLog)
      implements Runnable {
    @Override
    public void run() {
      if (sender.groupCommitLog.isClosing()) {
        return;
      }
      try {
        sender.sendReset(to, resetLog);
      } catch (DiskException e) {
        sender.onDiskFailure.accept(e);
      }
    }
  }

  private long maxQueuedBytes() {
    return Math.clamp(context.memory().heapBytes() / 32, CATCH_UP_BYTES, MAX_QUEUED_BYTES);
  }

  private long startOffset() {
    return groupCommitLog.log().history().start();
  }
}
