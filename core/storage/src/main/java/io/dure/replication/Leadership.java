package io.dure.replication;

import io.dure.base.NodeId;
import io.dure.log.format.EpochHistory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The state of the epoch that a replica leads: the log that it started with, and the progress of
 * each follower. Mutable; owned by the leader's {@link Replica}, and discarded with the epoch.
 */
public final class Leadership {
  private final NodeId self;
  private final ReplicaSettings settings;
  private final EpochHistory startLog;
  private Appointment appointment;
  private long[] durableEnds = new long[0];
  private List<FollowerProgress> followers = List.of();
  private boolean opened;
  private boolean selfReported;
  private long inSyncDueMs = -1;

  Leadership(
      NodeId self, Appointment appointment, EpochHistory startLog, ReplicaSettings settings) {
    this.self = self;
    this.settings = settings;
    this.startLog = startLog;
    this.appointment = appointment;
    updateMembers(appointment);
  }

  public Appointment appointment() {
    return appointment;
  }

  /**
   * Returns the epochs, start offset and end offset of the leader's log at the time it became the
   * leader.
   */
  public EpochHistory startLog() {
    return startLog;
  }

  /**
   * Returns whether q replicas have joined, so that the log that this leader started with is
   * committed.
   */
  public boolean opened() {
    return opened;
  }

  void open() {
    opened = true;
  }

  List<FollowerProgress> followers() {
    return followers;
  }

  Optional<FollowerProgress> follower(NodeId node) {
    for (FollowerProgress follower : followers) {
      if (follower.node.equals(node)) {
        return Optional.of(follower);
      }
    }
    return Optional.empty();
  }

  /** Changes the members within the epoch, and returns the added members. */
  List<FollowerProgress> updateMembers(Appointment newer) {
    var before = followers;
    var now = new ArrayList<FollowerProgress>();
    var added = new ArrayList<FollowerProgress>();
    for (NodeId node : newer.replicas()) {
      addMember(node, true, now, added);
    }
    for (NodeId node : newer.learners()) {
      if (!newer.replicas().contains(node)) {
        addMember(node, false, now, added);
      }
    }
    appointment = newer;
    durableEnds = new long[newer.replicas().size()];
    followers = List.copyOf(now);
    return before.isEmpty() ? followers : added;
  }

  private void addMember(
      NodeId node, boolean voter, List<FollowerProgress> now, List<FollowerProgress> added) {
    if (node.equals(self)) {
      return;
    }
    Optional<FollowerProgress> known = follower(node);
    if (known.isPresent()) {
      known.get().votes(voter);
      now.add(known.get());
      return;
    }
    var fresh = new FollowerProgress(node, voter, settings);
    now.add(fresh);
    added.add(fresh);
  }

  /**
   * Returns the offset (exclusive) up to which q joined replicas have stored the log durably, or -1
   * while fewer have joined. A leader that is not itself a voter (the leader of the metadata log,
   * while its own removal is uncommitted) counts only the other replicas.
   *
   * <p>A follower that joined and was then restarted may not know yet how much of its log is
   * durable. It counts again once it acknowledges everything that the epoch started with, because
   * all of that is committed in an open epoch.
   *
   * @param ownJoined whether this leader has joined its own epoch
   */
  long committedEnd(boolean ownJoined, long ownFlushedEnd) {
    int joined = 0;
    if (ownJoined && appointment.replicas().contains(self)) {
      joined = insert(ownFlushedEnd, joined);
    }
    for (FollowerProgress follower : followers) {
      if (follower.votes() && follower.joined() && follower.durableEnd() >= startLog.end()) {
        joined = insert(follower.durableEnd(), joined);
      }
    }
    int quorum = appointment.commitQuorum();
    return joined < quorum ? -1 : durableEnds[quorum - 1];
  }

  /**
   * Returns the sum of the durable end offsets of all voting followers. It grows with every
   * acknowledgment from a voter, which shows that this leader is making progress; it is not an
   * offset.
   */
  public long acknowledged() {
    long sum = 0;
    for (FollowerProgress follower : followers) {
      sum += follower.votes() ? follower.durableEnd() : 0;
    }
    return sum;
  }

  /**
   * Returns the offset (exclusive) up to which records were sent to all followers that currently
   * accept records.
   */
  public long sentEnd() {
    long end = Long.MAX_VALUE;
    for (FollowerProgress follower : followers) {
      end = follower.begun() ? Math.min(end, follower.nextOffset()) : end;
    }
    return end;
  }

  /**
   * Returns whether q replicas have the records before {@code end}, so that their commit depends
   * only on disks.
   */
  public boolean hasReachedQuorum(long end) {
    return 1 + followers.stream().filter(it -> it.votes() && it.hasReceived(end)).count()
        >= appointment.commitQuorum();
  }

  /** Inserts an end offset, keeping the array in descending order. */
  private int insert(long end, int count) {
    int at = count;
    while (at > 0 && durableEnds[at - 1] < end) {
      durableEnds[at] = durableEnds[at - 1];
      at--;
    }
    durableEnds[at] = end;
    return count + 1;
  }

  /**
   * Returns the in-sync replicas, including learners, if they have changed and the change has
   * lasted for {@link ReplicaSettings#inSyncSettleMs}.
   */
  Optional<Set<NodeId>> pollInSyncChange(boolean ownJoined, long logEnd, long nowMs) {
    boolean changed = ownJoined != selfReported;
    for (FollowerProgress follower : followers) {
      follower.measureLag(logEnd, nowMs);
      changed |= follower.belongsInIsr(nowMs, settings.inSyncLagMs()) != follower.reportedInSync();
    }
    if (!changed) {
      inSyncDueMs = -1;
      return Optional.empty();
    }
    if (inSyncDueMs < 0) {
      inSyncDueMs = nowMs + settings.inSyncSettleMs();
    }
    if (nowMs < inSyncDueMs) {
      return Optional.empty();
    }
    inSyncDueMs = -1;
    return Optional.of(takeInSync(ownJoined, nowMs));
  }

  private Set<NodeId> takeInSync(boolean ownJoined, long nowMs) {
    var inSync = new HashSet<NodeId>();
    selfReported = ownJoined;
    if (ownJoined) {
      inSync.add(self);
    }
    for (FollowerProgress follower : followers) {
      boolean now = follower.belongsInIsr(nowMs, settings.inSyncLagMs());
      follower.reportInSync(now);
      if (now) {
        inSync.add(follower.node);
      }
    }
    return inSync;
  }

  /** Returns whether the node, which may be this leader, is in sync. */
  boolean isInSync(NodeId node, boolean ownJoined, long nowMs) {
    return node.equals(self)
        ? ownJoined
        : follower(node).filter(other -> other.inSync(nowMs, settings.inSyncLagMs())).isPresent();
  }

  /** Returns whether all members are in sync, are reported as such, and were sent all records. */
  boolean isStreaming(long logEnd) {
    if (!opened || !selfReported || inSyncDueMs >= 0) {
      return false;
    }
    for (FollowerProgress follower : followers) {
      boolean done =
          follower.begun()
              && follower.joined()
              && follower.reportedInSync()
              && follower.nextOffset() == logEnd;
      if (!done) {
        return false;
      }
    }
    return true;
  }

  /** Like {@link #isStreaming}, but the members also have nothing left to acknowledge. */
  boolean isIdle(long logEnd, long highWatermark) {
    for (FollowerProgress follower : followers) {
      if (!follower.nothingInFlight() || !follower.hasHighWatermark(highWatermark)) {
        return false;
      }
    }
    return isStreaming(logEnd);
  }
}
