package io.dure.quorum;

import io.dure.base.Assurance;
import io.dure.base.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Delays a candidate that has won a pre-vote with a bare majority while {@link
 * Assurance#requiresWait}. The wait does not consume an epoch. Owned by its {@link Quorum}.
 *
 * <p>A rejection ends the wait only if the voter is incomplete. Any other voter may reject the
 * request because its log is longer, and must then win the election itself.
 */
final class MissingVoterWait {
  /**
   * Shorter waits are not reported, because voters that start together do not respond
   * simultaneously.
   */
  private static final long REPORT_AFTER_MS = 1_000;

  private enum Phase {
    SILENT,
    REPORTED,
    EXPIRED
  }

  private final QuorumContext context;
  private final Map<NodeId, Assurance> responses = new HashMap<>();
  private Optional<AwaitedVoters> awaited = Optional.empty();
  private Phase phase = Phase.SILENT;

  MissingVoterWait(QuorumContext context) {
    this.context = context;
  }

  /**
   * Returns the wait of this node's candidacy, from its start until the first tick of an open
   * epoch.
   */
  Optional<AwaitedVoters> awaited() {
    return awaited;
  }

  void onPreVoteStarted() {
    responses.clear();
  }

  void onResponse(NodeId voter, boolean granted, Assurance assurance) {
    if (granted || assurance == Assurance.INCOMPLETE) {
      responses.put(voter, assurance);
    }
  }

  /** Resets the state after an election, so that the next election gets a full wait. */
  void reset() {
    awaited = Optional.empty();
    phase = Phase.SILENT;
  }

  /** Returns whether a candidate with a majority of pre-votes has to wait, and starts the wait. */
  boolean checkAndStartWait() {
    List<NodeId> voters = context.voters();
    responses.put(context.self, context.assurance());
    responses.keySet().retainAll(voters);
    long waitMs = context.settings.uncleanRestartWaitMs();
    if (waitMs == 0
        || !Assurance.requiresWait(responses.values(), voters.size() / 2 + 1, voters.size())) {
      awaited = awaited.map(before -> new AwaitedVoters(missing(), before.sinceMs()));
      return false;
    }
    long sinceMs = awaited.map(AwaitedVoters::sinceMs).orElse(context.nowMs());
    var now = new AwaitedVoters(missing(), sinceMs);
    awaited = Optional.of(now);
    long waitedMs = context.nowMs() - sinceMs;
    if (waitedMs >= waitMs && phase != Phase.EXPIRED) {
      phase = Phase.EXPIRED;
      context.emit(new QuorumEffect.WaitExpired(now.voters()));
    } else if (waitedMs >= REPORT_AFTER_MS && phase == Phase.SILENT) {
      phase = Phase.REPORTED;
      context.emit(new QuorumEffect.WaitsForVoters(now.voters(), waitMs - waitedMs));
    }
    return phase != Phase.EXPIRED;
  }

  private List<NodeId> missing() {
    return context.voters().stream().filter(voter -> !responses.containsKey(voter)).toList();
  }
}
