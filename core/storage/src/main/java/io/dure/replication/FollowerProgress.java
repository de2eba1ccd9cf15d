package io.dure.replication;

import io.dure.base.NodeId;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of the progress of one follower or learner in one epoch. Mutable; owned by the
 * leader's {@link Replica}.
 *
 * <p>{@code joined} and {@code durableEnd} stay valid until the follower's disk loses data. The
 * state of the stream is reset with every Begin.
 */
final class FollowerProgress {
  private static final long NOT_LAGGING = -1;

  /**
   * A follower enters the ISR when it has everything that the log contained at most this long ago.
   * Commits may then have to wait for it, because a learner votes or another broker is stopped.
   */
  private static final long ENTRY_LAG_MS = 1_000;

  final NodeId node;
  final Retry retry;

  private boolean voter;
  private boolean joined;
  private long durableEnd;

  private boolean begun;
  private long beganAt;
  private boolean sending;
  private long nextOffset;
  private long sentHighWatermark = -1;
  private boolean resendHighWatermark = true;
  private final int windowBytes;

  /** Absent until records are sent, and in an idle replica. */
  private @Nullable SendWindow window;

  private long lagTarget;
  private long laggingSinceMs = NOT_LAGGING;
  private boolean nearlyCaughtUp;
  private boolean reportedInSync;

  FollowerProgress(NodeId node, boolean voter, ReplicaSettings settings) {
    this.node = node;
    this.voter = voter;
    this.retry = new Retry(settings);
    this.windowBytes = settings.windowBytes();
  }

  boolean votes() {
    return voter;
  }

  /** Sets whether the follower votes; its joined state and durable end offset stay valid. */
  void votes(boolean now) {
    voter = now;
  }

  boolean joined() {
    return joined;
  }

  /** Returns the follower's durable end offset (exclusive). */
  long durableEnd() {
    return durableEnd;
  }

  /** Returns whether the follower has responded to the last Begin with its log end offset. */
  boolean begun() {
    return begun;
  }

  /**
   * Returns whether the follower responds, and has reported the records before {@code end}, even if
   * they are not durable.
   */
  boolean hasReceived(long end) {
    return begun && joined && Math.max(beganAt, durableEnd) >= end;
  }

  boolean sending() {
    return sending;
  }

  long nextOffset() {
    return nextOffset;
  }

  boolean isWindowFull() {
    return window != null && window.isFull(windowBytes);
  }

  /** See {@link SendWindow#isPaced}. */
  boolean isPaced(long nowMs) {
    return window != null && window.isPaced(nowMs);
  }

  boolean anythingInFlight() {
    return window != null && !window.isEmpty();
  }

  /**
   * Returns whether a response is outstanding: to a Begin, to records in flight, or a confirmation
   * of joining from a follower that has all records.
   */
  boolean isResponsePending(long logEnd) {
    return !begun || anythingInFlight() || (!joined && nextOffset == logEnd);
  }

  boolean nothingInFlight() {
    return !anythingInFlight() && !sending;
  }

  boolean hasHighWatermark(long highWatermark) {
    return sentHighWatermark >= highWatermark && !resendHighWatermark;
  }

  /**
   * Records that the high watermark was sent with records. A follower that lacks earlier records
   * ignores both, so the high watermark must also be sent separately.
   */
  void onHighWatermarkSentWithRecords(long highWatermark) {
    sentHighWatermark = highWatermark;
  }

  void onHighWatermarkSent(long highWatermark) {
    sentHighWatermark = highWatermark;
    resendHighWatermark = false;
  }

  /** Stops sending until the follower responds to a Begin or a ResetLog. */
  void awaitBegan() {
    begun = false;
    clearInFlight();
  }

  void onBegan(long end) {
    if (end < durableEnd) {
      // The follower's disk has lost data, so it must rejoin before it counts again.
      joined = false;
      durableEnd = 0;
    }
    begun = true;
    beganAt = end;
    nextOffset = end;
    resendHighWatermark = true;
    clearInFlight();
  }

  void startSending() {
    sending = true;
  }

  /**
   * Records that the host sent records up to {@code end} (exclusive), and returns whether it sent
   * any.
   */
  boolean onSent(long end, int sizeBytes, long nowMs) {
    sending = false;
    if (end <= nextOffset) {
      return false;
    }
    if (window == null) {
      window = new SendWindow();
    }
    window.onSent(end, sizeBytes, nowMs);
    nextOffset = end;
    return true;
  }

  /**
   * Allows another request to the host after the host sent nothing or did not report the result.
   */
  void abortSend() {
    sending = false;
  }

  /**
   * Records an acknowledgment, and returns whether it changed anything. An acknowledgment from
   * before the follower joined is replaced when it joins, because it may describe a replica that
   * has since been deleted.
   */
  boolean onFollowerAck(boolean nowJoined, long end) {
    boolean joins = nowJoined && !joined;
    boolean changed = joins || (nowJoined == joined && end > durableEnd);
    if (changed) {
      joined = nowJoined;
      durableEnd = end;
    }
    if (window != null) {
      window.onDurable(end);
    }
    return changed;
  }

  /**
   * Updates how long the follower has been lagging. The lag is measured against one log end offset
   * at a time, because the log grows continuously under load.
   */
  void measureLag(long logEnd, long nowMs) {
    if (durableEnd < lagTarget) {
      return;
    }
    boolean all = durableEnd >= logEnd;
    nearlyCaughtUp =
        all
            || (laggingSinceMs == NOT_LAGGING
                ? nearlyCaughtUp
                : nowMs - laggingSinceMs <= ENTRY_LAG_MS);
    lagTarget = logEnd;
    laggingSinceMs = all ? NOT_LAGGING : nowMs;
  }

  boolean inSync(long nowMs, long lagMs) {
    return joined
        && begun
        && (voter || nearlyCaughtUp)
        && (laggingSinceMs == NOT_LAGGING || nowMs - laggingSinceMs <= lagMs);
  }

  /** A follower may lag more while it is in the ISR than when it enters. */
  boolean belongsInIsr(long nowMs, long lagMs) {
    return inSync(nowMs, lagMs) && (reportedInSync || nearlyCaughtUp);
  }

  boolean reportedInSync() {
    return reportedInSync;
  }

  void reportInSync(boolean inSync) {
    reportedInSync = inSync;
  }

  /** Frees the window's memory if nothing is in flight. */
  void releaseMemory() {
    if (!anythingInFlight()) {
      window = null;
    }
  }

  private void clearInFlight() {
    sending = false;
    window = null;
  }
}
