package io.dure.txn;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Defers commits while a restore point reads the end offsets of all partitions. From its grant to
 * its release, every transaction of the shard has either all of its commit markers or none.
 */
final class CommitHold {
  /** The time after which commits continue, even if the controller has failed. */
  static final long MAX_MS = 1_000;

  private final UUID cut;
  private final long ticket;
  private final long sinceMs;
  private final Set<String> committing = new HashSet<>();
  private final List<DelayedTxnRequests.Parked> deferred = new ArrayList<>();

  CommitHold(UUID cut, long ticket, TxnTable table, TxnDecisionBuilder turn) {
    this.cut = cut;
    this.ticket = ticket;
    this.sinceMs = turn.nowMs();
    for (TxnResponse.Entry each : table.all()) {
      if (each.transaction().state() == TransactionState.PREPARE_COMMIT) {
        committing.add(each.transactionalId());
      }
    }
    grantIfIdle(turn);
  }

  private void grantIfIdle(TxnDecisionBuilder turn) {
    if (committing.isEmpty()) {
      turn.reply(ticket, response(true, turn));
    }
  }

  private TxnResponse response(boolean isIntact, TxnDecisionBuilder turn) {
    return new TxnResponse.Held(isIntact, turn.nowMs() - sinceMs);
  }

  boolean isFor(UUID other) {
    return cut.equals(other);
  }

  boolean isExpired(long nowMs) {
    return nowMs - sinceMs >= MAX_MS;
  }

  void defer(DelayedTxnRequests.Parked commit) {
    deferred.add(commit);
  }

  void onCompleted(String transactionalId, TxnDecisionBuilder turn) {
    if (committing.remove(transactionalId)) {
      grantIfIdle(turn);
    }
  }

  /** Returns the response to a release. */
  TxnResponse outcome(TxnDecisionBuilder turn) {
    return response(committing.isEmpty(), turn);
  }

  /** Denies the hold unless it has been granted, and returns the deferred commits. */
  List<DelayedTxnRequests.Parked> end(TxnDecisionBuilder turn) {
    if (!committing.isEmpty()) {
      turn.reply(ticket, response(false, turn));
    }
    return deferred;
  }
}
