package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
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
 * The start offset of one partition's log, and how its replicas agree on it. Accessed only from the
 * partition's event loop.
 *
 * <p>The leader moves the start, because of the topic's retention or a DeleteRecords request. The
 * followers adopt it; none deletes records by its own clock. Every start lies at or below a high
 * watermark. So a replica may adopt the largest start that it received, from any replica, in any
 * order and repeatedly, as soon as it knows all records before it to be committed.
 *
 * <p>A DeleteRecords request is answered when the start is durable on all replicas in sync, which
 * are a commit quorum at least. So every election learns of it, and the appointment tells all
 * replicas: deleted records stay deleted when leaders and replicas change.
 */
public final class LogStartOffset {
  /** The replica whose log start this is. */
  interface Host {
    Set<NodeId> inSync();

    void checkLeadership(Consumer<Boolean> done);

    void onStartMoved(long batchStart);
  }

  /** Period in which the start is sent again to followers that have not confirmed it. */
  private static final long RESEND_MS = 500;

  /** Bound of the DeleteRecords requests that wait at one partition. More are refused. */
  private static final int MAX_WAITING = 1_000;

  /** Wall time at which no record has exceeded its retention time. */
  private static final long NOTHING_IS_OLD = Long.MIN_VALUE;

  private final Host host;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final PartitionState partition;
  private long wanted;
  private long nextCheckMs = Long.MIN_VALUE;
  private long lastSentMs = Long.MIN_VALUE / 2;
  private Map<NodeId, Long> durableStarts = Map.of();
  private long reportedDurable;
  private List<Waiting> waiting = List.of();

  private record Waiting(
      long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {}

  LogStartOffset(
      Host host, PartitionState partition, GroupCommitLog groupCommitLog, LoopContext context) {
    this.host = host;
    this.context = context;
    this.groupCommitLog = groupCommitLog;
    this.partition = partition;
  }

  // ---- retention ----

  /** Applies changed settings with the next tick, not with the next regular check. */
  void settingsChanged() {
    nextCheckMs = Long.MIN_VALUE + 1;
  }

  /** Whether the next tick looks for records that exceed the retention. */
  boolean isRetentionDue(long nowMs) {
    return nowMs >= nextCheckMs
        && partition.leads()
        && groupCommitLog.log().settings().retention().isLimited();
  }

  /** Deletes records that exceed the retention; by age only while the wall clock is plausible. */
  void onTick(long nowMs) {
    // The set of replicas in sync may have changed.
    completeDeletes();
    expire(nowMs);
    if (!partition.leads()) {
      return;
    }
    repeatToFollowers(nowMs);
    if (!partition.isOpened() || nowMs < nextCheckMs) {
      return;
    }
    long everyMs = context.settings().retentionCheckMs();
    if (nextCheckMs == Long.MIN_VALUE) {
      // Spreads the first checks after a start, so that partitions are not all checked at once.
      nextCheckMs =
          nowMs + Math.floorMod((partition.image().id().hashCode() * 0x9E3779B9) >>> 1, everyMs);
      return;
    }
    nextCheckMs = nowMs + everyMs;
    if (groupCommitLog.log().settings().retention().isLimited()) {
      long wallMs = context.clock().wallMs();
      boolean plausible = context.clock().wallIsPlausible();
      moveTo(
          groupCommitLog
              .log()
              .keptFrom(partition.highWatermark(), plausible ? wallMs : NOTHING_IS_OLD));
    }
  }

  // ---- DeleteRecords ----

  /**
   * Deletes the records before {@code offset}, or all committed ones if it is -1. Answers when
   * every replica in sync has durably done so. A newer leader may have committed more records, so
   * this node confirms its leadership first if the result depends on the end of the log.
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
        refuse(caller, done, WireError.NOT_LEADER_OR_FOLLOWER);
      }
    });
  }

  private void deleteNow(
      long offset, long deadlineMs, Executor caller, Consumer<DeleteOutcome> done) {
    long to = offset == -1 ? partition.highWatermark() : offset;
    if (!partition.isOpened()) {
      refuse(caller, done, WireError.NOT_LEADER_OR_FOLLOWER);
    } else if (to < 0 || to > partition.highWatermark()) {
      refuse(caller, done, WireError.OFFSET_OUT_OF_RANGE);
    } else if (waiting.size() >= MAX_WAITING) {
      refuse(caller, done, WireError.REQUEST_TIMED_OUT);
    } else {
      if (waiting.isEmpty()) {
        waiting = new ArrayList<>(1);
      }
      waiting.add(new Waiting(to, deadlineMs, caller, done));
      moveTo(to);
      if (groupCommitLog.log().durableStart() < to) {
        groupCommitLog.makeStartDurable();
      }
      repeatToFollowers(context.clock().nowMs());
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
   * The smallest durable start of the replicas in sync; -1 if they are fewer than a commit quorum.
   */
  private long lowWatermark() {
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
   * Fails requests that timed out. A request waits beyond its deadline until the start is durable
   * on this node's disk: the deadline is for the other replicas.
   */
  private void expire(long nowMs) {
    if (!waiting.isEmpty()) {
      long durable = groupCommitLog.log().durableStart();
      removeDeletes(each -> each.deadlineMs() <= nowMs && each.offset() <= durable)
          .forEach(each -> refuse(each.caller(), each.done(), WireError.REQUEST_TIMED_OUT));
    }
  }

  private List<Waiting> removeDeletes(Predicate<Waiting> which) {
    List<Waiting> out = waiting.stream().filter(which).toList();
    if (!out.isEmpty()) {
      waiting.removeAll(out);
    }
    return out;
  }

  private void refuse(Executor caller, Consumer<DeleteOutcome> done, WireError error) {
    Loop.reply(caller, done, new DeleteOutcome.Refused(error, groupCommitLog.log().startOffset()));
  }

  // ---- agreement of the replicas ----

  /**
   * Moves the start to {@code offset} as soon as this replica knows the records before it to be
   * committed.
   */
  private void moveTo(long offset) {
    wanted = Math.max(wanted, offset);
    onCommitted();
  }

  void onCommitted() {
    long to = Math.min(wanted, partition.highWatermark());
    if (to > groupCommitLog.log().startOffset()) {
      groupCommitLog.moveStart(to);
      host.onStartMoved(groupCommitLog.log().history().start());
      sendToFollowers(_ -> true);
    }
  }

  public void onTold(NodeId from, PeerMessage.LogStart message) {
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
   * A new epoch begins, whose appointment names the start {@code deletedBefore}. A later start that
   * was wanted and not reached is dropped: no client was told of it, and if the partition had to go
   * on without the replicas that held its last records, its offsets may be used again.
   */
  void onEpoch(long deletedBefore) {
    wanted = deletedBefore;
    onCommitted();
  }

  /** A flush has ended, so the start may be durable now. */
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
   * Reports the log start only once this log matches the leader's. After an unclean election an old
   * start may lie above new records, and the leader would delete them.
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

  /** Messages on the previous connection may be lost, so the start is sent again. */
  void onPeerConnected(NodeId peer) {
    if (partition.leads() && groupCommitLog.log().startOffset() > 0) {
      send(peer);
    }
  }

  /**
   * A follower begins to copy. It may have lost its log since it confirmed the start, and a copy
   * begins with a whole batch. So it has to confirm the start again.
   */
  void onFollowerBegan(NodeId follower) {
    if (durableStarts.containsKey(follower)) {
      durableStarts.remove(follower);
      send(follower);
    }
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
        .forEach(each -> refuse(each.caller(), each.done(), WireError.NOT_LEADER_OR_FOLLOWER));
  }

  private void repeatToFollowers(long nowMs) {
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
