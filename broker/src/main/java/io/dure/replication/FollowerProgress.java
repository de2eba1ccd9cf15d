package io.dure.replication;

import io.dure.base.NodeId;

/**
 * Progress of one follower or learner, as its leader knows it, for one epoch. Mutable; owned by the
 * leader's {@link Replica}.
 *
 * <p>{@code joined} and {@code durableEnd} stay valid until the follower's disk loses something.
 * The state of the stream starts anew with every Begin.
 */
final class FollowerProgress {
  private static final long NOT_LAGGING = -1;
  private static final long[] NOTHING_SENT = {};

  /**
   * A learner is close behind the leader if it holds what the log held at most this long ago. Once
   * it votes, commits may have to wait for it.
   */
  private static final long LEARNER_LAG_MS = 1_000;

  final NodeId node;
  final Retry retry;

  private boolean voter;
  private boolean joined;
  private long durableEnd;

  private boolean begun;
  private boolean sending;
  private long nextOffset;
  private long toldHighWatermark = -1;
  private boolean tellAgain = true;
  private final int window;
  private long[] inFlightEnds = NOTHING_SENT;
  private int inFlightHead;
  private int inFlight;

  private long lagTarget;
  private long laggingSinceMs = NOT_LAGGING;
  private boolean closeBehind;
  private boolean reportedInSync;

  FollowerProgress(NodeId node, boolean voter, ReplicaSettings settings) {
    this.node = node;
    this.voter = voter;
    this.retry = new Retry(settings);
    this.window = settings.windowMessages();
  }

  boolean votes() {
    return voter;
  }

  /** Changes whether the follower votes; what it has joined and holds stays valid. */
  void votes(boolean now) {
    voter = now;
  }

  boolean joined() {
    return joined;
  }

  /** The end (exclusive) of what is durable on the follower. */
  long durableEnd() {
    return durableEnd;
  }

  /** Whether the follower has answered the last Begin with the end of its log. */
  boolean begun() {
    return begun;
  }

  boolean sending() {
    return sending;
  }

  long nextOffset() {
    return nextOffset;
  }

  boolean windowOpen() {
    return inFlight < window;
  }

  boolean anythingInFlight() {
    return inFlight > 0;
  }

  /**
   * Whether an answer is due: to a Begin, to records sent, or that the follower has joined although
   * it has all records.
   */
  boolean owesAnswer(long logEnd) {
    return !begun || inFlight > 0 || (!joined && nextOffset == logEnd);
  }

  boolean nothingInFlight() {
    return inFlight == 0 && !sending;
  }

  boolean knows(long highWatermark) {
    return toldHighWatermark >= highWatermark && !tellAgain;
  }

  /**
   * The high watermark was sent with records. A follower that misses earlier records ignores both,
   * so the high watermark has to be sent alone, too.
   */
  void toldWithRecords(long highWatermark) {
    toldHighWatermark = highWatermark;
  }

  void toldAlone(long highWatermark) {
    toldHighWatermark = highWatermark;
    tellAgain = false;
  }

  /** Stops sending until the follower answers a Begin or a ResetLog. */
  void awaitBegan() {
    begun = false;
    forgetInFlight();
  }

  void onBegan(long end) {
    if (end < durableEnd) {
      // The follower's disk has lost something, so it has to join once more before it counts again.
      joined = false;
      durableEnd = 0;
    }
    begun = true;
    nextOffset = end;
    tellAgain = true;
    forgetInFlight();
  }

  void startSending() {
    sending = true;
  }

  /**
   * Records that the host sent records up to {@code end} (exclusive), and returns whether it sent
   * any.
   */
  boolean onSent(long end) {
    sending = false;
    if (end <= nextOffset) {
      return false;
    }
    if (inFlightEnds.length == 0) {
      inFlightEnds = new long[window];
    }
    inFlightEnds[(inFlightHead + inFlight) % window] = end;
    inFlight++;
    nextOffset = end;
    return true;
  }

  /** Allows another request to the host, which sent nothing or did not report it. */
  void sendingGaveUp() {
    sending = false;
  }

  /**
   * Records an acknowledgement, and returns whether it changed anything. An acknowledgement from
   * before the follower joined is replaced when it joins, as it may describe a replica deleted
   * since.
   */
  boolean onAcked(boolean nowJoined, long end) {
    boolean joins = nowJoined && !joined;
    boolean news = joins || (nowJoined == joined && end > durableEnd);
    if (news) {
      joined = nowJoined;
      durableEnd = end;
    }
    while (inFlight > 0 && inFlightEnds[inFlightHead] <= end) {
      inFlightHead = (inFlightHead + 1) % window;
      inFlight--;
    }
    return news;
  }

  /**
   * Updates how long the follower has been behind. It is measured against one end of the log at a
   * time, as under load the log grows without pause.
   */
  void measureLag(long logEnd, long nowMs) {
    if (durableEnd < lagTarget) {
      return;
    }
    boolean all = durableEnd >= logEnd;
    closeBehind =
        all
            || (laggingSinceMs == NOT_LAGGING
                ? closeBehind
                : nowMs - laggingSinceMs <= LEARNER_LAG_MS);
    lagTarget = logEnd;
    laggingSinceMs = all ? NOT_LAGGING : nowMs;
  }

  boolean inSync(long nowMs, long lagMs) {
    return joined
        && begun
        && (voter || closeBehind)
        && (laggingSinceMs == NOT_LAGGING || nowMs - laggingSinceMs <= lagMs);
  }

  boolean reportedInSync() {
    return reportedInSync;
  }

  void reportInSync(boolean inSync) {
    reportedInSync = inSync;
  }

  /** Frees the window's memory if nothing is in it. */
  void rest() {
    if (inFlight == 0) {
      inFlightEnds = NOTHING_SENT;
    }
  }

  private void forgetInFlight() {
    sending = false;
    inFlightHead = 0;
    inFlight = 0;
  }
}
