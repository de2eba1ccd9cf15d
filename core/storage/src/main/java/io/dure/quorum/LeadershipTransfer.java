package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Transfers the leadership of the metadata log to another voter before the election timeout of the
 * other voters expires (Ongaro's thesis, 3.10). Owned by its {@link Quorum}.
 *
 * <p>The leader requests that a voter with the whole log durably stored start an election
 * immediately. All election rules apply except one: the other voters need not have timed out on
 * their leader. A failed transfer therefore costs time, but never safety. After an election timeout
 * the transfer is aborted, and the leader continues.
 *
 * <p>The others vote despite their contact only to replace that epoch, so a delayed message deposes
 * no later leader. A stopping leader first waits until its decisions are committed, and exits if no
 * voter takes over within 0.6 s.
 */
final class LeadershipTransfer {
  private static final int NONE = Integer.MIN_VALUE;

  private final QuorumContext context;
  private final List<NodeId> requested = new ArrayList<>(2);
  private int endingEpoch = NONE;
  private int triedEpoch = NONE;
  private long deadlineMs;
  private long nextRequestMs;

  LeadershipTransfer(QuorumContext context) {
    this.context = context;
  }

  /** Returns whether a transfer has started and has neither succeeded nor been aborted. */
  boolean isInProgress() {
    return endingEpoch != NONE;
  }

  /**
   * Starts a transfer, unless the other voters cannot form a quorum without this node or a transfer
   * was already attempted in this epoch.
   */
  void begin() {
    if (context.replica.leads() && context.epoch() != triedEpoch && hasQuorumWithoutSelf()) {
      triedEpoch = context.epoch();
      endingEpoch = triedEpoch;
      deadlineMs = context.nowMs() + context.settings.electionTimeoutMs();
      nextRequestMs = context.nowMs();
      requested.clear();
    }
  }

  private boolean hasQuorumWithoutSelf() {
    long staying =
        context.voters().stream()
            .filter(this::maySucceed)
            .filter(context.replica::hasInSync)
            .count();
    return staying > context.voters().size() / 2;
  }

  private boolean maySucceed(NodeId voter) {
    return !voter.equals(context.self) && !context.liveness.isGone(voter);
  }

  /** Must be called after every event. */
  void proceed() {
    if (!isInProgress()) {
      return;
    }
    boolean succeeded = context.epoch() > endingEpoch && context.leader().isPresent();
    if (succeeded || context.nowMs() >= deadlineMs) {
      endingEpoch = NONE;
      context.liveness.onTransferEnded();
    } else if (context.replica.leads() && context.nowMs() >= nextRequestMs) {
      requestNext();
    }
  }

  /**
   * Requests that the next voter start an election, once everything is committed, because only this
   * leader can respond to requests that are waiting for a commit. Each voter gets one candidate
   * timeout before the next voter is tried.
   */
  private void requestNext() {
    if (context.replica.highWatermark() < context.replica.history().end()) {
      return;
    }
    context.voters().stream()
        .filter(this::maySucceed)
        .filter(context.replica::isFullyReplicatedTo)
        .filter(voter -> !requested.contains(voter))
        .findFirst()
        .ifPresentOrElse(this::sendTimeoutNow, requested::clear);
  }

  private void sendTimeoutNow(NodeId voter) {
    requested.add(voter);
    nextRequestMs = context.nowMs() + context.attempt.voteTimeoutMs();
    context.liveness.onTransferRequested(endingEpoch);
    context.send(voter, new QuorumMessage.TimeoutNow(endingEpoch));
  }
}
