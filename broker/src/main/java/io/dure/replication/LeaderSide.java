package io.dure.replication;

import io.dure.base.Check;
import io.dure.base.NodeId;
import java.util.List;

/**
 * The leader role of a replica: sends Begin to every other replica, streams the records that each
 * lacks, and commits what q joined replicas hold durably. Owned by one {@link Replica}; the state
 * of the epoch is in its {@link Leadership}.
 */
final class LeaderSide {
  private final ReplicaContext context;

  LeaderSide(ReplicaContext context) {
    this.context = context;
  }

  /** Begins the epoch with all followers. The replica must already have the role of leader. */
  void begin(Leadership leadership) {
    Appointment appointment = leadership.appointment();
    Check.that(
        2 * appointment.commitQuorum() > appointment.replicas().size(),
        "a commit quorum of %d of %d replicas is no majority",
        appointment.commitQuorum(),
        appointment.replicas().size());
    context.emit(new ReplicaEffect.Leads(context.epoch()));
    context.joinIfDurable(leadership.startLog().end());
    for (FollowerProgress follower : leadership.followers()) {
      beginWith(follower);
    }
  }

  /** Takes the members of a repeated appointment, in which only the learners may differ. */
  void takeMembers(Leadership leadership, Appointment appointment) {
    Appointment now = leadership.appointment();
    Check.that(
        appointment.replicas().equals(now.replicas())
            && appointment.commitQuorum() == now.commitQuorum(),
        "the replicas of an epoch changed within it");
    beginWithAdded(leadership, appointment);
  }

  /**
   * Changes the voters within the epoch. For the metadata log only, whose quorum decides when that
   * is allowed.
   */
  void takeVoters(Leadership leadership, Appointment appointment) {
    beginWithAdded(leadership, appointment);
    commit(leadership);
  }

  private void beginWithAdded(Leadership leadership, Appointment appointment) {
    for (FollowerProgress added : leadership.takeMembers(appointment)) {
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
          follower.node, new ReplicaMessage.Acknowledged(context.epoch(), follower.durableEnd()));
    }
    context.send(follower.node, new ReplicaMessage.Begin(context.epoch(), context.history()));
  }

  /**
   * Sends Begin at once, because the follower does not know this epoch yet or its connection is
   * new.
   */
  void beginAnew(FollowerProgress follower) {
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
      pump(follower);
    }
  }

  private void restart(FollowerProgress follower) {
    follower.awaitBegan();
    follower.retry.waitMs(context.nowMs(), context.settings.longestTimeoutMs());
    context.send(
        follower.node, new ReplicaMessage.ResetLog(context.epoch(), context.history().start()));
  }

  void onAcked(Leadership leadership, FollowerProgress follower, ReplicaMessage.Acked acked) {
    if (acked.flushedEnd() > context.history().end()) {
      return;
    }
    if (follower.onAcked(acked.joined(), acked.flushedEnd())) {
      follower.retry.reset();
      follower.retry.waitMs(context.nowMs(), context.settings.recordsTimeoutMs());
      commit(leadership);
    }
    pump(follower);
  }

  /**
   * Commits what it can after this leader has joined its own epoch or made more of its log durable.
   */
  void onDurable(Leadership leadership) {
    context.joinIfDurable(leadership.startLog().end());
    commit(leadership);
  }

  /**
   * Commits what q joined replicas hold durably. Before q have joined nothing is committed; then at
   * least the log that this leader began with is.
   */
  private void commit(Leadership leadership) {
    long committed = leadership.committedEnd(context.hasJoined(), context.flushedEnd());
    if (committed < 0) {
      return;
    }
    Check.that(
        committed >= leadership.startLog().end(),
        "committed to %d, but the epoch began with %d",
        committed,
        leadership.startLog().end());
    boolean advanced = committed > context.highWatermark();
    context.commitTo(committed);
    if (advanced) {
      pumpAll(leadership);
    }
    if (!leadership.opened()) {
      // After commitTo, so that the host knows the high watermark when the epoch opens.
      leadership.open();
      context.emit(new ReplicaEffect.Opened(context.epoch()));
    }
  }

  void pumpAll(Leadership leadership) {
    List<FollowerProgress> followers = leadership.followers();
    for (int i = 0; i < followers.size(); i++) {
      pump(followers.get(i));
    }
  }

  /**
   * Sends the records that the follower lacks, as far as its window allows. If it has all records,
   * sends the high watermark alone.
   */
  private void pump(FollowerProgress follower) {
    if (!follower.begun() || follower.sending()) {
      return;
    }
    long next = follower.nextOffset();
    long mark = context.highWatermark();
    if (next < context.history().start()) {
      restart(follower);
    } else if (next < context.history().end()) {
      if (follower.windowOpen()) {
        follower.startSending();
        follower.toldWithRecords(mark);
        context.emit(new ReplicaEffect.SendRecords(follower.node, context.epoch(), next, mark));
      }
    } else if (follower.nothingInFlight() && !follower.knows(mark)) {
      follower.toldAlone(mark);
      context.send(follower.node, new ReplicaMessage.CommitAdvanced(context.epoch(), mark));
    }
  }

  void onSent(FollowerProgress follower, long end) {
    if (!follower.sending()) {
      return;
    }
    boolean first = !follower.anythingInFlight();
    if (!follower.onSent(end)) {
      follower.toldWithRecords(-1);
      return;
    }
    if (first) {
      follower.retry.waitMs(context.nowMs(), context.settings.recordsTimeoutMs());
    }
    pump(follower);
  }

  void onTick(Leadership leadership) {
    long nowMs = context.nowMs();
    long logEnd = context.history().end();
    for (FollowerProgress follower : leadership.followers()) {
      if (follower.owesAnswer(logEnd) && follower.retry.due(nowMs)) {
        beginWith(follower);
      } else {
        follower.sendingGaveUp();
        pump(follower);
      }
    }
    leadership
        .inSyncToReport(context.hasJoined(), logEnd, nowMs)
        .ifPresent(inSync -> context.emit(new ReplicaEffect.InSync(context.epoch(), inSync)));
  }

  /**
   * Whether no follower has anything left to receive or to answer, and no in-sync change to report.
   */
  boolean quiet(Leadership leadership) {
    return leadership.quiet(context.history().end(), context.highWatermark());
  }

  /** Runs {@code step} if {@code node} is a follower of this leader. */
  void with(Leadership leadership, NodeId node, LeaderStep step) {
    leadership.follower(node).ifPresent(follower -> step.run(leadership, follower));
  }

  /** A step of the leader for one of its followers. */
  interface LeaderStep {
    void run(Leadership leadership, FollowerProgress follower);
  }
}
