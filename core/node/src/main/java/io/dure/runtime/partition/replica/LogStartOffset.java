package io.dure.runtime.partition.replica;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.config.StorageKeys;
import io.dure.log.PartitionLog;
import io.dure.log.settings.Retention;
import io.dure.metadata.TopicOwner;
import io.dure.metadata.TopicOwner.Action;
import io.dure.metadata.backup.RemoteRange;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The log start offset of one partition, and the protocol by which its replicas agree on it.
 * Accessed only from the partition's event loop.
 *
 * <p>The leader advances the offset because of retention, a DeleteRecords request or a mirror.
 * Followers adopt it and never delete records based on their own clocks. A log start offset is
 * never above a high watermark, so a replica may adopt the largest offset it has received, from any
 * replica, in any order and repeatedly, once it knows that all earlier records are committed.
 *
 * <p>A DeleteRecords request completes when the offset is durable on all in-sync replicas, which
 * form at least a commit quorum. Every election therefore learns the offset, and the leader
 * appointment propagates it to all replicas, so deleted records stay deleted across leader and
 * replica changes.
 *
 * <p>A follower confirms the offset again in each epoch and whenever it starts replicating, because
 * it may have lost its log. Both of its recovery points must contain the offset, because the loss
 * of one is not detected.
 *
 * <p>A replica that starts at the offset receives the producer state, which takes up to about 150
 * bytes per producer. The leader sends it as soon as it has loaded that state, because a later
 * deletion would require another load.
 *
 * <p>Without the producer state, a replica that starts at the offset would, as a leader, append the
 * retry of a deleted batch again. It therefore persists that state first. A new leader applies the
 * largest offset of the fence responses before it serves reads.
 */
public final class LogStartOffset {
  /** The replica that owns this log start offset. */
  interface Host {
    Set<NodeId> inSync();

    void checkLeadership(Consumer<Boolean> done);

    void onStartMoved(long batchStart);
  }

  /** The interval at which the offset is resent to followers that have not confirmed it. */
  private static final long RESEND_MS = 500;

  /**
   * The maximum number of pending DeleteRecords requests per partition. Further requests are
   * rejected.
   */
  private static final int MAX_WAITING = 1_000;

  /** A wall clock time at which no record has exceeded its retention time. */
  private static final long NOTHING_EXPIRED_MS = Long.MIN_VALUE;

  private final Host host;
  private final MetadataView metadata;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final PartitionState partition;
  private long targetOffset;
  private long nextCheckMs = Long.MIN_VALUE;
  private long lastSentMs = Long.MIN_VALUE / 2;
  private Map<NodeId, Long> durableStarts = Map.of();
  private long reportedDurable;
  private List<PendingDelete> waiting = List.of();

  private record PendingDelete(
      long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {}

  LogStartOffset(
      Host host,
      PartitionState partition,
      GroupCommitLog groupCommitLog,
      ReplicaServices services) {
    this.host = host;
    this.metadata = services.metadata();
    this.context = services.context();
    this.groupCommitLog = groupCommitLog;
    this.partition = partition;
  }

  /**
   * Returns whether a mirror or a restore fills the log, so that its start follows the source
   * instead.
   */
  public boolean isReadOnly() {
    return TopicOwner.of(metadata.image(), partition.image().id().topic()).forbids(Action.APPEND);
  }

  /** Returns the offset at which the copy of a read-only topic begins, and otherwise 0. */
  private long copyOrigin() {
    return isReadOnly()
        ? metadata.image().mirrors().partition(partition.image().id()).origin().orElse(0L)
        : 0;
  }

  // ---- retention ----

  /** Applies changed settings on the next tick instead of at the next regular check. */
  void settingsChanged() {
    nextCheckMs = Long.MIN_VALUE + 1;
  }

  /** Returns true if the next tick will check retention. */
  boolean isRetentionDue(long nowMs) {
    return nowMs >= nextCheckMs
        && partition.leads()
        && groupCommitLog.log().settings().retention().isLimited();
  }

  /** Returns whether {@link #applyRetention} is due. */
  boolean onTick(long nowMs) {
    // The ISR may have changed.
    completeDeletes();
    expire(nowMs);
    if (!partition.leads()) {
      return false;
    }
    resendToFollowers(nowMs);
    if (!partition.isOpened() || nowMs < nextCheckMs) {
      return false;
    }
    long intervalMs = context.settings().get(StorageKeys.RETENTION_CHECK_MS);
    if (nextCheckMs == Long.MIN_VALUE) {
      // Stagger the first checks after startup, so that partitions are not all checked at the same
      // time.
      nextCheckMs =
          nowMs + Math.floorMod((partition.image().id().hashCode() * 0x9E3779B9) >>> 1, intervalMs);
      return false;
    }
    nextCheckMs = Clock.after(nowMs, intervalMs);
    return true;
  }

  /** Returns the limits that apply now, to the local and the remote records together. */
  public Retention retention() {
    return EffectiveRetention.of(
        metadata.image(), partition.image().id(), groupCommitLog.log(), context.clock().wallMs());
  }

  /**
   * Deletes the expired records of a leader. From the offset {@code completed} on, they are spared
   * within {@code share.retention.bytes}, unless the disk is nearly full. Time-based retention
   * applies only while the wall clock is plausible.
   *
   * @return false if the call is to be repeated after a load
   */
  boolean applyRetention(long completed) {
    Retention retention = retention();
    if (retention.isLimited()) {
      long wallMs = context.clock().wallMs();
      // Records expire in the order of their offsets, and the remote ones come first.
      RemoteRange range = metadata.image().backup().remoteOf(partition.image().id());
      boolean plausible =
          context.clock().wallIsPlausible()
              && range.below(groupCommitLog.log().startOffset()).stream()
                  .allMatch(span -> retention.hasExpired(span.maxTimestampMs(), wallMs));
      long unspared = context.diskSpace().isNearlyFull() ? Long.MAX_VALUE : completed;
      long expiryMs = plausible ? wallMs : NOTHING_EXPIRED_MS;
      PartitionLog log = groupCommitLog.log();
      Optional<Long> start =
          groupCommitLog
              .loads()
              .attempt(() ->
                  prepared(
                      log.retentionStartOffset(
                          retention, partition.highWatermark(), unspared, expiryMs)));
      start.ifPresent(this::moveTo);
      return start.isPresent();
    }
    return true;
  }

  // ---- DeleteRecords ----

  /**
   * Deletes the records below {@code offset}, or all committed records if it is -1. Completes when
   * every in-sync replica has durably deleted them. A newer leader may have committed more records,
   * so this node first confirms its leadership if the result depends on the log end.
   */
  public void delete(long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {
    if (offset != -1 && offset <= partition.highWatermark()) {
      deleteNow(offset, deadlineMs, caller, done);
      return;
    }
    host.checkLeadership(confirmed -> {
      if (confirmed) {
        deleteNow(offset, deadlineMs, caller, done);
      } else {
        reject(caller, done, WireError.NOT_LEADER_OR_FOLLOWER);
      }
    });
  }

  private void deleteNow(
      long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {
    long to = offset == -1 ? partition.highWatermark() : offset;
    if (!partition.isOpened()) {
      reject(caller, done, WireError.NOT_LEADER_OR_FOLLOWER);
    } else if (to < 0 || to > partition.highWatermark()) {
      reject(caller, done, WireError.OFFSET_OUT_OF_RANGE);
    } else if (waiting.size() >= MAX_WAITING) {
      reject(caller, done, WireError.REQUEST_TIMED_OUT);
    } else {
      if (waiting.isEmpty()) {
        waiting = new ArrayList<>(1);
      }
      // After a restart, the current start is not yet known to be durable on any replica.
      long start = Math.max(to, groupCommitLog.log().startOffset());
      waiting.add(new PendingDelete(start, deadlineMs, caller, done));
      moveTo(to);
      if (groupCommitLog.log().durableStart() < start) {
        groupCommitLog.makeStartDurable();
      }
      resendToFollowers(context.clock().nowMs());
      completeDeletes();
    }
  }

  boolean isWaiting() {
    return !waiting.isEmpty();
  }

  private void completeDeletes() {
    if (waiting.isEmpty()) {
      return;
    }
    long low = lowWatermark();
    removeDeletes(each -> each.offset() <= low)
        .forEach(each -> Loop.reply(each.caller(), each.done(), new DeleteOutcome.Deleted(low)));
  }

  /**
   * Returns the smallest durable log start offset in the ISR, or -1 if the ISR is smaller than a
   * commit quorum.
   */
  public long lowWatermark() {
    if (host.inSync().stream().filter(partition.image().replicas()::contains).count()
        < partition.commitQuorum()) {
      return -1;
    }
    long low = groupCommitLog.log().durableStart();
    for (NodeId replica : host.inSync()) {
      if (!replica.equals(context.settings().self())) {
        low = Math.min(low, durableStarts.getOrDefault(replica, 0L));
      }
    }
    return low;
  }

  /**
   * Fails requests that have timed out. The deadline applies only to the other replicas: a request
   * always waits until the offset is durable on the local disk.
   */
  private void expire(long nowMs) {
    if (!waiting.isEmpty()) {
      long durable = groupCommitLog.log().durableStart();
      removeDeletes(each -> each.deadlineMs() <= nowMs && each.offset() <= durable)
          .forEach(each -> reject(each.caller(), each.done(), WireError.REQUEST_TIMED_OUT));
    }
  }

  private List<PendingDelete> removeDeletes(Predicate<PendingDelete> which) {
    List<PendingDelete> out = waiting.stream().filter(which).toList();
    if (!out.isEmpty()) {
      waiting.removeAll(out);
    }
    return out;
  }

  private void reject(Executor caller, Consumer<DeleteOutcome> done, WireError error) {
    Loop.reply(caller, done, new DeleteOutcome.Rejected(error, groupCommitLog.log().startOffset()));
  }

  // ---- propagation between replicas ----

  /**
   * Advances the log start offset to {@code offset} once this replica knows that the earlier
   * records are committed.
   */
  public void moveTo(long offset) {
    targetOffset = Math.max(targetOffset, offset);
    onCommitted();
  }

  /**
   * Returns whether {@link #moveTo} can find the batch at an offset now, instead of after a load.
   */
  public boolean canMoveTo(long offset) {
    return offset <= groupCommitLog.log().startOffset()
        || (groupCommitLog.loads().isInMemory(offset, 1, true)
            && groupCommitLog.loads().attempt(true, () -> prepared(offset)).isPresent());
  }

  private long prepared(long start) {
    groupCommitLog.log().prepareStart(start);
    return start;
  }

  void onCommitted() {
    long to = Math.min(targetOffset, partition.highWatermark());
    if (to > groupCommitLog.log().startOffset()) {
      groupCommitLog.moveStart(to);
      host.onStartMoved(groupCommitLog.log().history().start());
      sendToFollowers(_ -> true);
    }
  }

  public void onLogStartReceived(NodeId from, PeerMessage.LogStart message) {
    if (!canMoveTo(message.start())) {
      int epoch = partition.adoptedEpoch();
      groupCommitLog
          .loads()
          .afterLoad(() -> {
            if (!groupCommitLog.isClosing() && epoch == partition.adoptedEpoch()) {
              onLogStartReceived(from, message);
            }
          });
      return;
    }
    moveTo(message.start());
    if (partition.leads()) {
      if (message.epoch() == partition.adoptedEpoch()) {
        if (durableStarts.isEmpty()) {
          durableStarts = new HashMap<>(4);
        }
        durableStarts.merge(from, message.durableStart(), Math::max);
        completeDeletes();
      }
    } else if (partition.adoptedLeader().equals(Optional.of(from))) {
      if (groupCommitLog.log().durableStart() < message.start()) {
        groupCommitLog.makeStartDurable();
      }
      report(from);
    }
  }

  /**
   * Handles a new epoch whose appointment specifies the log start offset {@code deletedBefore}. A
   * higher target that was never reached is discarded: it was not reported to any client, and its
   * offsets may be reused if the partition had to continue without the replicas that had its last
   * records.
   */
  void onEpoch(long deletedBefore) {
    targetOffset = deletedBefore;
    onCommitted();
  }

  /** Handles a completed flush, which may have made the log start offset durable. */
  void onFlushed() {
    if (groupCommitLog.log().durableStart() == reportedDurable) {
      return;
    }
    if (partition.leads()) {
      completeDeletes();
    } else {
      partition.adoptedLeader().ifPresent(this::report);
    }
  }

  /**
   * Reports the log start offset, but only once this log matches the leader's. After an unclean
   * election an old offset may be above new records, and the leader would delete them.
   */
  private void report(NodeId leader) {
    if (!partition.isCopying()) {
      return;
    }
    reportedDurable = groupCommitLog.log().durableStart();
    send(leader);
  }

  private void send(NodeId to) {
    context
        .sender()
        .send(
            to,
            new PeerMessage.LogStart(
                partition.image().id(),
                partition.adoptedEpoch(),
                groupCommitLog.log().startOffset(),
                groupCommitLog.log().durableStart()));
  }

  /**
   * Resends the log start offset, because messages on the previous connection may have been lost.
   */
  void onPeerConnected(NodeId peer) {
    if (partition.leads() && groupCommitLog.log().startOffset() > 0) {
      send(peer);
    }
  }

  /**
   * Requires a follower that starts replicating to confirm the log start offset again. It may have
   * lost its log since it last confirmed, and replication begins at a batch boundary.
   */
  void onFollowerBegan(NodeId follower) {
    if (durableStarts.containsKey(follower)) {
      durableStarts.remove(follower);
      send(follower);
    }
  }

  /** Hides the deleted records of a copy's first batch, which the previous leader may not have. */
  void onOpened() {
    moveTo(Math.min(copyOrigin(), partition.highWatermark()));
  }

  void onLeads() {
    durableStarts = Map.of();
    if (groupCommitLog.log().startOffset() > 0) {
      sendToFollowers(_ -> true);
    }
  }

  void onResigned() {
    durableStarts = Map.of();
    removeDeletes(_ -> true)
        .forEach(each -> reject(each.caller(), each.done(), WireError.NOT_LEADER_OR_FOLLOWER));
  }

  private void resendToFollowers(long nowMs) {
    if (groupCommitLog.log().startOffset() > 0 && nowMs - lastSentMs >= RESEND_MS) {
      sendToFollowers(each ->
          durableStarts.getOrDefault(each, 0L) < groupCommitLog.log().startOffset()
              && context.peerLiveness().reachable(each));
    }
  }

  private void sendToFollowers(Predicate<NodeId> which) {
    if (partition.leads()) {
      lastSentMs = context.clock().nowMs();
      partition.image().members().stream()
          .filter(each -> !each.equals(context.settings().self()))
          .filter(which)
          .forEach(this::send);
    }
  }
}
