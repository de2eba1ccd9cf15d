package io.dure.replication;

import io.dure.base.Check;
import io.dure.base.NodeId;
import io.dure.log.format.LogPosition;
import java.util.List;

/**
 * The leader role of a replica: sends Begin to every other replica, streams the records that each
 * lacks, and commits the records that q joined replicas have stored durably. Owned by one {@link
 * Replica}; the state of the epoch is in its {@link Leadership}.
 *
 * <p>A replica that restarts after joining counts only once it has reported its flushed offset.
 * Otherwise, the epoch could open with a high watermark below its starting offset.
 *
 * <p>A leader compares its log with the remote range in the image that has its appointment, by the
 * epoch of the last record and not only by its offset. Uncommitted records of a deposed leader
 * would otherwise take the place of remote ones. A range without records has no epochs, and is
 * compared only by its offset. A leader that discards its log rejects its pending appends, which
 * the new high watermark would otherwise acknowledge.
 */
final class LeaderSide {
  private final ReplicaContext context;

  LeaderSide(ReplicaContext context) {
    this.context = context;
  }

  /**
   * Restarts the log at the end of the remote records, unless it continues them. They are committed
   * and may have been consumed, so a leader that has lost them must not reuse their offsets. Must
   * precede the epoch, so that the followers see an ordinary log whose earlier records are deleted.
   */
  void resumeAfter(LogPosition remoteEnd) {
    if (!context.history().continues(remoteEnd)) {
      context.resetTo(remoteEnd.end(), ReplicaMessage.NO_PRODUCERS);
      context.commitTo(remoteEnd.end());
    }
  }

  /** Starts the epoch with all followers. The replica must already have the leader role. */
  void begin(Leadership leadership) {
    Appointment appointment = leadership.appointment();
    Check.that(
        2 * appointment.commitQuorum() > appointment.replicas().size(),
        "a commit quorum of %d out of %d replicas is not a majority",
        appointment.commitQuorum(),
        appointment.replicas().size());
    context.emit(new ReplicaEffect.BecameLeader(context.epoch()));
    context.joinIfDurable(leadership.startLog().end());
    for (FollowerProgress follower : leadership.followers()) {
      beginWith(follower);
    }
  }

  /** Applies the members of a repeated appointment, in which only the learners may differ. */
  void updateMembers(Leadership leadership, Appointment appointment) {
    Appointment now = leadership.appointment();
    Check.that(
        appointment.replicas().equals(now.replicas())
            && appointment.commitQuorum() == now.commitQuorum(),
        "the replicas must not change within an epoch");
    beginWithAdded(leadership, appointment);
  }

  /**
   * Changes the voters within the epoch. Only for the metadata log, whose quorum decides when this
   * is allowed.
   */
  void updateVoters(Leadership leadership, Appointment appointment) {
    beginWithAdded(leadership, appointment);
    commit(leadership);
  }

  private void beginWithAdded(Leadership leadership, Appointment appointment) {
    for (FollowerProgress added : leadership.updateMembers(appointment)) {
      beginWith(added);
    }
  }

  boolean isInSync(Leadership leadership, NodeId node) {
    return leadership.isInSync(node, context.hasJoined(), context.nowMs());
  }

  private void beginWith(FollowerProgress follower) {
    follower.awaitBegan();
    follower.retry.onSent(context.nowMs());
    if (follower.joined() && follower.durableEnd() > 0) {
      context.send(
          follower.node,
          new ReplicaMessage.LeaderRecordedEnd(context.epoch(), follower.durableEnd()));
    }
    context.send(follower.node, new ReplicaMessage.Begin(context.epoch(), context.history()));
  }

  /**
   * Sends Begin immediately, because the follower does not know this epoch yet or has reconnected.
   */
  void resendBegin(FollowerProgress follower) {
    follower.retry.reset();
    beginWith(follower);
  }

  void onBegan(FollowerProgress follower, long end) {
    if (end > context.history().end()) {
      return;
    }
    follower.retry.reset();
    if (end < context.history().start()) {
      restart(follower);
    } else {
      follower.onBegan(end);
      replicateTo(follower);
    }
  }

  private void restart(FollowerProgress follower) {
    follower.awaitBegan();
    follower.retry.setTimeout(context.nowMs(), context.settings.maxTimeoutMs());
    context.send(
        follower.node, new ReplicaMessage.ResetLog(context.epoch(), context.history().start()));
  }

  void onFollowerAck(
      Leadership leadership, FollowerProgress follower, ReplicaMessage.FollowerAck acked) {
    if (acked.flushedEnd() > context.history().end()) {
      return;
    }
    if (follower.onFollowerAck(acked.joined(), acked.flushedEnd())) {
      follower.retry.reset();
      follower.retry.setTimeout(context.nowMs(), context.settings.recordsTimeoutMs());
      commit(leadership);
    }
    replicateTo(follower);
  }

  /**
   * Advances the commit after this leader has joined its own epoch or made more of its log durable.
   */
  void onDurable(Leadership leadership) {
    context.joinIfDurable(leadership.startLog().end());
    commit(leadership);
  }

  /**
   * Commits the records that q joined replicas have stored durably. Nothing is committed until q
   * replicas have joined; from then on, at least the log that this leader started with is
   * committed.
   */
  private void commit(Leadership leadership) {
    long committed = leadership.committedEnd(context.hasJoined(), context.flushedEnd());
    if (committed < 0) {
      return;
    }
    Check.that(
        committed >= leadership.startLog().end(),
        "committed offset %d is below the epoch's start offset %d",
        committed,
        leadership.startLog().end());
    boolean advanced = committed > context.highWatermark();
    context.commitTo(committed);
    if (advanced) {
      replicateToAll(leadership);
    }
    if (!leadership.opened()) {
      // Runs after commitTo, so that the host knows the high watermark when the epoch opens.
      leadership.open();
      context.emit(new ReplicaEffect.Opened(context.epoch()));
    }
  }

  void replicateToAll(Leadership leadership) {
    List<FollowerProgress> followers = leadership.followers();
    for (int i = 0; i < followers.size(); i++) {
      replicateTo(followers.get(i));
    }
  }

  /**
   * Sends the records that the follower lacks, as far as its window allows. If it has all records,
   * sends only the high watermark.
   */
  private void replicateTo(FollowerProgress follower) {
    if (!follower.begun() || follower.sending()) {
      return;
    }
    long next = follower.nextOffset();
    long mark = context.highWatermark();
    if (next < context.history().start()) {
      restart(follower);
    } else if (next < context.history().end()) {
      if (!follower.isWindowFull() && !follower.isPaced(context.nowMs())) {
        sendRecords(follower);
      }
    } else if (follower.nothingInFlight() && !follower.hasHighWatermark(mark)) {
      follower.onHighWatermarkSent(mark);
      context.send(follower.node, new ReplicaMessage.CommitAdvanced(context.epoch(), mark));
    }
  }

  private void sendRecords(FollowerProgress follower) {
    long mark = context.highWatermark();
    follower.startSending();
    follower.onHighWatermarkSentWithRecords(mark);
    context.emit(
        new ReplicaEffect.SendRecords(follower.node, context.epoch(), follower.nextOffset(), mark));
  }

  /**
   * Sends the paced records before the leader is fenced. A distant follower would otherwise always
   * lack the newest records, and could not succeed the leader while clients write.
   */
  void sendPacedRecords(Leadership leadership) {
    for (FollowerProgress follower : leadership.followers()) {
      long next = follower.nextOffset();
      if (follower.anythingInFlight()
          && !follower.isWindowFull()
          && next >= context.history().start()
          && next < context.history().end()) {
        sendRecords(follower);
      }
    }
  }

  /** See {@link Replica#hasPacedRecords}. */
  boolean hasPacedRecords(Leadership leadership) {
    List<FollowerProgress> followers = leadership.followers();
    for (int i = 0; i < followers.size(); i++) {
      FollowerProgress follower = followers.get(i);
      if (follower.isPaced(context.nowMs()) && follower.nextOffset() < context.history().end()) {
        return true;
      }
    }
    return false;
  }

  void onSent(FollowerProgress follower, long end, int sizeBytes) {
    if (!follower.sending()) {
      return;
    }
    boolean first = !follower.anythingInFlight();
    if (!follower.onSent(end, sizeBytes, context.nowMs())) {
      follower.onHighWatermarkSentWithRecords(-1);
      return;
    }
    if (first) {
      follower.retry.setTimeout(context.nowMs(), context.settings.recordsTimeoutMs());
    }
    replicateTo(follower);
  }

  void onTick(Leadership leadership) {
    long nowMs = context.nowMs();
    long logEnd = context.history().end();
    for (FollowerProgress follower : leadership.followers()) {
      if (follower.isResponsePending(logEnd) && follower.retry.isDue(nowMs)) {
        beginWith(follower);
      } else {
        follower.abortSend();
        replicateTo(follower);
      }
    }
    leadership
        .pollInSyncChange(context.hasJoined(), logEnd, nowMs)
        .ifPresent(inSync -> context.emit(new ReplicaEffect.InSync(context.epoch(), inSync)));
  }

  /**
   * Returns whether no follower has anything left to receive or acknowledge, and no ISR change is
   * waiting to be reported.
   */
  boolean isIdle(Leadership leadership) {
    return leadership.isIdle(context.history().end(), context.highWatermark());
  }

  /** Runs {@code step} if {@code node} is a follower of this leader. */
  void withFollower(Leadership leadership, NodeId node, LeaderStep step) {
    leadership.follower(node).ifPresent(follower -> step.run(leadership, follower));
  }

  /** A step of the leader for one of its followers. */
  interface LeaderStep {
    void run(Leadership leadership, FollowerProgress follower);
  }
}
