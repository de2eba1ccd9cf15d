package io.dure.quorum;

import io.dure.base.NodeId;
import java.util.ArrayList;
import java.util.List;

/**
 * Transfers the leadership of the metadata log to another voter before the others miss the leader
 * (Ongaro's thesis, 3.10). Owned by its {@link Quorum}.
 *
 * <p>The leader asks a voter that holds the whole log durably to stand at once. All rules of an
 * election hold but one: the others need not have missed their leader. So a failed transfer costs
 * time, but never safety. After an election timeout it is given up, and the leader goes on.
 */
final class LeadershipTransfer {
  private static final int NONE = Integer.MIN_VALUE;

  private final QuorumContext context;
  private final List<NodeId> asked = new ArrayList<>(2);
  private int endingEpoch = NONE;
  private int triedEpoch = NONE;
  private long untilMs;
  private long askNextMs;

  LeadershipTransfer(QuorumContext context) {
    this.context = context;
  }

  /** Whether a transfer has begun, and has neither succeeded nor been given up. */
  boolean isUnderWay() {
    return endingEpoch != NONE;
  }

  /**
   * Does nothing if the other voters could not lead without this node, or if this epoch has had a
   * transfer.
   */
  void begin() {
    if (context.replica.leads() && context.epoch() != triedEpoch && isSpared()) {
      triedEpoch = context.epoch();
      endingEpoch = triedEpoch;
      untilMs = context.nowMs() + context.settings.electionTimeoutMs();
      askNextMs = context.nowMs();
      asked.clear();
    }
  }

  private boolean isSpared() {
    long staying =
        context.voters().stream()
            .filter(this::mayFollow)
            .filter(context.replica::hasInSync)
            .count();
    return staying > context.voters().size() / 2;
  }

  private boolean mayFollow(NodeId voter) {
    return !voter.equals(context.self) && !context.liveness.isGone(voter);
  }

  /** Must be called after every event. */
  void proceed() {
    if (!isUnderWay()) {
      return;
    }
    boolean succeeded = context.epoch() > endingEpoch && context.leader().isPresent();
    if (succeeded || context.nowMs() >= untilMs) {
      endingEpoch = NONE;
      context.liveness.leadsOn();
    } else if (context.replica.leads() && context.nowMs() >= askNextMs) {
      requestNext();
    }
  }

  /**
   * Asks the next voter to stand, once everything is committed: requests that wait for a commit can
   * be answered by this leader only. Each voter has a candidate's timeout before the next one is
   * asked.
   */
  private void requestNext() {
    if (context.replica.highWatermark() < context.replica.history().end()) {
      return;
    }
    context.voters().stream()
        .filter(this::mayFollow)
        .filter(context.replica::holdsAll)
        .filter(voter -> !asked.contains(voter))
        .findFirst()
        .ifPresentOrElse(this::sendTimeoutNow, asked::clear);
  }

  private void sendTimeoutNow(NodeId voter) {
    asked.add(voter);
    askNextMs = context.nowMs() + context.settings.candidateTimeoutMs();
    context.liveness.ceded(endingEpoch);
    context.send(voter, new QuorumMessage.TimeoutNow(endingEpoch));
  }
}
