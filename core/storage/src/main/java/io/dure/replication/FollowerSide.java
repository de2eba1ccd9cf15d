package io.dure.replication;

import io.dure.base.NodeId;
import io.dure.log.format.BatchSpan;
import io.dure.log.format.EpochHistory;
import java.util.Optional;

/**
 * The follower role of a replica: truncates the records that its leader never had, replicates the
 * rest, and acknowledges what is durable. Methods that change the role take the current role and
 * return the next. Owned by one {@link Replica}.
 *
 * <p>A replica that is deleted and added again within one epoch also becomes incomplete if its
 * leader has an acknowledgement of the deleted log, because it cannot distinguish that from a lost
 * log.
 */
final class FollowerSide {
  private final ReplicaContext context;
  private final Retry retry;
  private long gapReportedAt = -1;

  /**
   * The newest epoch of which this log may contain records, or may have contained records that are
   * now deleted.
   */
  private int recordedEpoch;

  /**
   * All records before this offset were compacted before this process started, so they were
   * committed.
   */
  private long compactedEnd;

  /** Whether the log must be reset before anything is replicated in this epoch. */
  private boolean discarding;

  FollowerSide(ReplicaContext context) {
    this.context = context;
    this.recordedEpoch = context.epoch();
    this.retry = new Retry(context.settings);
  }

  /** Resets the retry state at the start of a new role. */
  void onRoleChanged() {
    gapReportedAt = -1;
    discarding = false;
    retry.reset();
  }

  void compactedBefore(long end) {
    compactedEnd = end;
  }

  /** Records that this replica is the leader and appends records of its own epoch. */
  void onBecameLeader() {
    recordedEpoch = context.epoch();
  }

  void sendFollow(NodeId leader) {
    context.send(leader, new ReplicaMessage.Follow(context.epoch()));
    retry.onSent(context.nowMs());
  }

  /**
   * Waits for a Begin without requesting it. This replica took part in the election, so the
   * leader's Begin will reach it; an immediate request would double the number of messages in a
   * failover.
   */
  void awaitBegin() {
    retry.onSent(context.nowMs());
  }

  /**
   * Requests a Begin again once the last request has timed out. Called on each tick, and when the
   * leader sends any other message, because its Begin must then have been lost.
   */
  void retryFollow(NodeId leader) {
    if (retry.isDue(context.nowMs())) {
      sendFollow(leader);
    }
  }

  /** Marks the replica as incomplete, and stops replicating until its log has been reset. */
  Role discardLog(NodeId leader) {
    discarding = true;
    context.markIncomplete();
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
      truncateRecordsWithWrongEpoch(startLog);
    }
    EpochHistory own = context.history();
    long startEnd = startLog.end();
    boolean prefix = isCopying || isKnownPrefix(own, startLog);
    if ((!prefix && !comparable(own, startLog))
        || (!isCopying && leaderLacksCommittedRecords(startLog, own))) {
      retry.onSent(context.nowMs());
      // Report an end below the leader's log start offset, so that the leader responds with a
      // ResetLog.
      long end = Math.min(own.end(), startLog.start() - 1);
      context.send(leader, new ReplicaMessage.Began(context.epoch(), end));
      return new Role.AwaitingReset(leader, startEnd);
    }
    if (!prefix) {
      context.truncateTo(own.commonEndWith(startLog));
    }
    recordedEpoch = context.epoch();
    // Use the end offset from the first Begin: with later ones, a follower of a busy leader might
    // never join.
    long joinsAt = role instanceof Role.Copying copying ? copying.startEnd() : startEnd;
    sendBegan(leader);
    context.joinIfDurable(joinsAt);
    if (context.flushedEnd() > context.history().start() || context.hasJoined()) {
      context.send(leader, followerAck());
    }
    return new Role.Copying(leader, joinsAt);
  }

  /**
   * Truncates records that wrongly carry the current epoch. No checksum covers the epoch of a
   * batch, so corruption can give the last batch of a log the current leader's epoch. This is
   * detected because the leader started the epoch at a different offset. The batch may have been
   * acknowledged, so the replica is incomplete until it has replicated the batch again.
   */
  private void truncateRecordsWithWrongEpoch(EpochHistory startLog) {
    EpochHistory own = context.history();
    if (own.lastEpoch() != context.epoch()) {
      return;
    }
    long first = Math.max(own.start(), own.entries().getLast().start());
    long begunAt = startLog.endOf(context.epoch() - 1).end();
    boolean tooEarly = first < begunAt && first >= startLog.start();
    boolean tooLate = first > begunAt && first > own.start();
    if (tooEarly || tooLate) {
      context.markIncomplete();
      context.truncateTo(first);
    }
  }

  /**
   * Marks the replica as incomplete if its log ends before {@code end}, which it has acknowledged
   * in this epoch. A replica never truncates within an epoch after such an acknowledgment, so its
   * disk must have lost durable records.
   */
  void onLeaderRecordedEnd(long end) {
    if (context.history().end() < end && !context.state().isIncomplete()) {
      context.markIncomplete();
    }
  }

  private void sendBegan(NodeId leader) {
    gapReportedAt = -1;
    context.send(leader, new ReplicaMessage.Began(context.epoch(), context.history().end()));
  }

  /**
   * Returns whether this log is known to be a prefix of the leader's without a comparison. That is
   * the case if it contains a record of this epoch, replicated from the same leader before a
   * restart, or if it is empty, since everything before its start is committed.
   */
  private boolean isKnownPrefix(EpochHistory own, EpochHistory startLog) {
    return own.lastEpoch() == context.epoch()
        || (own.start() == own.end() && own.end() >= startLog.start());
  }

  /**
   * Returns whether the leader lacks committed records of this log, because an unclean election
   * chose a replica without them. The records before this log's start were committed in the epoch
   * of its first record or earlier, so a leader with a later epoch at that position has lost them.
   * An empty log whose epoch was not stored before a power failure provides no evidence.
   */
  private boolean leaderLacksCommittedRecords(EpochHistory startLog, EpochHistory own) {
    if (!context.hasAppointedLeaders()
        || own.lastEpoch() == context.epoch()
        || context.hasJoined()) {
      return false; // the metadata log has no unclean elections
    }
    int first = own.start() == own.end() ? recordedEpoch : own.epochAt(own.start());
    return own.commonEndWith(startLog) < Math.max(context.highWatermark(), compactedEnd)
        || (first >= 0 && startLog.epochAt(own.start() - 1) > first);
  }

  /**
   * Returns whether the offset at which the two logs diverge can be determined: they share an
   * epoch, or this log has no records before the leader's log start offset.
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
      context.send(role.leader(), followerAck());
    } else if (records.from() == end) {
      context.append(records);
    } else {
      reportGap(role.leader(), end);
      return;
    }
    onAdvance(append.highWatermark());
  }

  /**
   * Requests that the leader resume at {@code end}. Sent once per gap, because every message after
   * the lost one reveals the same gap.
   */
  private void reportGap(NodeId leader, long end) {
    if (gapReportedAt != end) {
      gapReportedAt = end;
      context.send(leader, new ReplicaMessage.Began(context.epoch(), end));
    }
  }

  void onAdvance(long leaderHighWatermark) {
    context.commitTo(Math.min(leaderHighWatermark, context.history().end()));
  }

  /**
   * Discards the whole log and restarts it at the leader's log start offset; everything before that
   * offset is committed.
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

  /**
   * Called when the metadata contains the epoch in which this replica is replicating, so that it
   * may join.
   */
  void onEpochPublished(Role.Copying role) {
    context.joinIfDurable(role.startEnd());
  }

  /**
   * Called when more of the log is durable; joins the epoch if possible and sends an
   * acknowledgment.
   */
  void onFlushed(Role.Copying role) {
    context.joinIfDurable(role.startEnd());
    context.send(role.leader(), followerAck());
  }

  ReplicaMessage followerAck() {
    return new ReplicaMessage.FollowerAck(
        context.epoch(), context.hasJoined(), context.flushedEnd());
  }

  void onConnected(Role role, NodeId peer) {
    if (!role.knownLeader(context.self).equals(Optional.of(peer))) {
      return;
    }
    switch (role) {
      case Role.Following _ -> {
        retry.reset();
        sendFollow(peer);
      }
      case Role.Copying _ -> context.send(peer, followerAck());
      case Role.Unattached _, Role.AwaitingReset _, Role.Leading _ -> {}
    }
  }
}
