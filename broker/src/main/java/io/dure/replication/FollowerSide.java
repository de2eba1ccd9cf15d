package io.dure.replication;

import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.util.Optional;

/**
 * The follower role of a replica: cuts what its leader never had, copies the rest, and acknowledges
 * what is durable. Methods that change the role take the current one and return the next. Owned by
 * one {@link Replica}.
 */
final class FollowerSide {
  private final ReplicaContext context;
  private final Retry retry;
  private long gapReportedAt = -1;

  /** The newest epoch of which this log may contain records, or may have contained deleted ones. */
  private int recordedEpoch;

  /** Everything before was compacted before this process started, so it was committed. */
  private long compactedEnd;

  /** Whether the log must be reset before anything is copied in this epoch. */
  private boolean discarding;

  FollowerSide(ReplicaContext context) {
    this.context = context;
    this.recordedEpoch = context.epoch();
    this.retry = new Retry(context.settings);
  }

  /** Resets the retries, as a new role has begun. */
  void entered() {
    gapReportedAt = -1;
    discarding = false;
    retry.reset();
  }

  void compactedBefore(long end) {
    compactedEnd = end;
  }

  /** This replica leads, and appends records of its own epoch. */
  void leads() {
    recordedEpoch = context.epoch();
  }

  void sendFollow(NodeId leader) {
    context.send(leader, new ReplicaMessage.Follow(context.epoch()));
    retry.onSent(context.nowMs());
  }

  /**
   * This replica was there during the election, so the leader's Begin will reach it. Asking for one
   * at once would double the messages of a failover.
   */
  void awaitBegin() {
    retry.onSent(context.nowMs());
  }

  /**
   * Asks the leader for a Begin again once the last request has timed out. To be called when the
   * leader sent something else, as its Begin must have been lost, and on each tick.
   */
  void repeatFollow(NodeId leader) {
    if (retry.due(context.nowMs())) {
      sendFollow(leader);
    }
  }

  /** Marks the replica as incomplete, and stops copying until its log has been reset. */
  Role discardLog(NodeId leader) {
    discarding = true;
    context.lostRecords();
    retry.onSent(context.nowMs());
    return new Role.Following(leader);
  }

  /** Requests a Begin once the log that is to be discarded is durably marked as incomplete. */
  void onPersisted(Role role) {
    if (discarding && context.isStateDurable() && role instanceof Role.Following(NodeId leader)) {
      sendFollow(leader);
    }
  }

  /**
   * Requests a ResetLog, but only when the replica is durably incomplete: otherwise a restart could
   * find an empty log that counts in elections.
   */
  private Role onBeginWhileDiscarding(Role role, NodeId leader, EpochHistory startLog) {
    if (!context.isStateDurable()) {
      return role;
    }
    retry.onSent(context.nowMs());
    context.send(leader, new ReplicaMessage.Began(context.epoch(), startLog.start() - 1));
    return new Role.AwaitingReset(leader, Math.max(startLog.end(), context.history().end()));
  }

  Role onBegin(Role role, NodeId leader, EpochHistory startLog) {
    if (discarding) {
      return onBeginWhileDiscarding(role, leader, startLog);
    }
    boolean isCopying = role instanceof Role.Copying;
    if (!isCopying) {
      cutRecordsWithWrongEpoch(startLog);
    }
    EpochHistory own = context.history();
    long startEnd = startLog.end();
    boolean prefix = isCopying || isOfThisEpoch(own, startLog);
    if ((!prefix && !comparable(own, startLog)) || (!isCopying && hasLostRecords(startLog, own))) {
      retry.onSent(context.nowMs());
      // An end below the leader's start, so that the leader answers with a ResetLog.
      long end = Math.min(own.end(), startLog.start() - 1);
      context.send(leader, new ReplicaMessage.Began(context.epoch(), end));
      return new Role.AwaitingReset(leader, startEnd);
    }
    if (!prefix) {
      context.cutTo(own.commonEndWith(startLog));
    }
    recordedEpoch = context.epoch();
    // The end in the first Begin counts: with later ones a follower of a busy leader might never
    // join.
    long joinsAt = role instanceof Role.Copying copying ? copying.startEnd() : startEnd;
    sendBegan(leader);
    context.joinIfDurable(joinsAt);
    if (context.flushedEnd() > context.history().start() || context.hasJoined()) {
      context.send(leader, acked());
    }
    return new Role.Copying(leader, joinsAt);
  }

  /**
   * No checksum covers the epoch of a batch, so damage can give the last batch of a log the epoch
   * that is led now. It shows in that the leader began the epoch elsewhere. The batch may have been
   * acknowledged, so the replica is incomplete until it has copied it again.
   */
  private void cutRecordsWithWrongEpoch(EpochHistory startLog) {
    EpochHistory own = context.history();
    if (own.lastEpoch() != context.epoch()) {
      return;
    }
    long first = Math.max(own.start(), own.entries().getLast().start());
    long begunAt = startLog.endOf(context.epoch() - 1).end();
    boolean tooEarly = first < begunAt && first >= startLog.start();
    boolean tooLate = first > begunAt && first > own.start();
    if (tooEarly || tooLate) {
      context.lostRecords();
      context.cutTo(first);
    }
  }

  /**
   * Marks the replica as incomplete if its log ends before {@code end}, which it has acknowledged
   * in this epoch. It cuts nothing after such an acknowledgement while the epoch lasts, so its disk
   * has lost durable records.
   */
  void onAcknowledged(long end) {
    if (context.history().end() < end && !context.state().isIncomplete()) {
      context.lostRecords();
    }
  }

  private void sendBegan(NodeId leader) {
    gapReportedAt = -1;
    context.send(leader, new ReplicaMessage.Began(context.epoch(), context.history().end()));
  }

  /**
   * Whether this log is a prefix of the leader's without a comparison: it holds a record of this
   * epoch, copied from the same leader before a restart. Or it is empty, as everything before its
   * start is committed.
   */
  private boolean isOfThisEpoch(EpochHistory own, EpochHistory startLog) {
    return own.lastEpoch() == context.epoch()
        || (own.start() == own.end() && own.end() >= startLog.start());
  }

  /**
   * Whether the leader lacks committed records of this log, because an unclean election chose a
   * replica without them. The records before this log's start were committed in the epoch of its
   * first record or earlier, so a leader with a later epoch there has lost them. An empty log whose
   * epoch was not stored before a power cut tells nothing.
   */
  private boolean hasLostRecords(EpochHistory startLog, EpochHistory own) {
    if (!context.isNamed() || own.lastEpoch() == context.epoch() || context.hasJoined()) {
      return false; // the metadata log has no unclean elections
    }
    int first = own.start() == own.end() ? recordedEpoch : own.epochAt(own.start());
    return own.commonEndWith(startLog) < Math.max(context.highWatermark(), compactedEnd)
        || (first >= 0 && startLog.epochAt(own.start() - 1) > first);
  }

  /**
   * Whether the offset at which the two logs diverge can be found: they share an epoch, or this log
   * has no records before the leader's start.
   */
  private static boolean comparable(EpochHistory own, EpochHistory startLog) {
    if (own.end() < startLog.start()) {
      return false;
    }
    if (own.start() >= startLog.start() || own.start() == own.end()) {
      return true;
    }
    for (EpochHistory.Entry entry : own.entries()) {
      for (EpochHistory.Entry other : startLog.entries()) {
        if (entry.epoch() == other.epoch()) {
          return true;
        }
      }
    }
    return false;
  }

  void onAppend(Role.Copying role, ReplicaMessage.Append append) {
    BatchSpan records = append.records();
    long end = context.history().end();
    if (records.end() <= end) {
      context.send(role.leader(), acked());
    } else if (records.from() == end) {
      context.append(records);
    } else {
      reportGap(role.leader(), end);
      return;
    }
    onAdvance(append.highWatermark());
  }

  /**
   * Asks the leader to continue at {@code end}. Sent once per gap, as every message after the lost
   * one shows the same gap.
   */
  private void reportGap(NodeId leader, long end) {
    if (gapReportedAt != end) {
      gapReportedAt = end;
      context.send(leader, new ReplicaMessage.Began(context.epoch(), end));
    }
  }

  void onAdvance(long toldHighWatermark) {
    context.commitTo(Math.min(toldHighWatermark, context.history().end()));
  }

  /**
   * Drops the whole log and starts anew where the leader's starts; everything before that is
   * committed.
   */
  Role restartAt(NodeId leader, long startEnd, ReplicaMessage.ResetLog resetLog) {
    long start = resetLog.start();
    context.resetTo(start, resetLog.producers());
    recordedEpoch = context.epoch();
    compactedEnd = 0;
    discarding = false;
    sendBegan(leader);
    context.commitTo(start);
    return new Role.Copying(leader, startEnd);
  }

  /** The metadata now name the epoch that this replica copies in, so it may join. */
  void onNamed(Role.Copying role) {
    context.joinIfDurable(role.startEnd());
  }

  /** More of the log is durable, so the replica may join, and acknowledges. */
  void onFlushed(Role.Copying role) {
    context.joinIfDurable(role.startEnd());
    context.send(role.leader(), acked());
  }

  ReplicaMessage acked() {
    return new ReplicaMessage.Acked(context.epoch(), context.hasJoined(), context.flushedEnd());
  }

  void onConnected(Role role, NodeId peer) {
    if (!Replica.leaderIn(role, context.self).equals(Optional.of(peer))) {
      return;
    }
    switch (role) {
      case Role.Following _ -> {
        retry.reset();
        sendFollow(peer);
      }
      case Role.Copying _ -> context.send(peer, acked());
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }
}
