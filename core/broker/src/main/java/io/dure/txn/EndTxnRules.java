package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * Handles EndTxn, which a producer sends to commit or abort its transaction. Stateless.
 *
 * <p>Older clients keep their epoch, so a retry is recognized by the state that it would lead to.
 * In version 2, each transaction has its own epoch. A request with the previous epoch is a retry. A
 * request with the current epoch refers to a transaction that the coordinator may not have seen
 * yet; such a transaction can be aborted at any time, but not committed.
 *
 * <p>The coordinator does not know the last outcome of an evicted ID, so a commit never succeeds.
 * Its error is PRODUCER_FENCED, because Flink's committer logs that error and continues, whereas it
 * restarts the job after INVALID_PRODUCER_ID_MAPPING.
 */
final class EndTxnRules {
  private static final short MAX_CLIENT_EPOCH = Short.MAX_VALUE - 1;

  private EndTxnRules() {}

  static TxnRuleResult decide(TxnCommand.End end, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(end.transactionalId());
    if (known.isEmpty()) {
      return unknownProducer(end);
    }
    return end.bumpsEpoch() ? version2(end, known.get(), turn) : older(end, known.get(), turn);
  }

  /**
   * The ID may have been evicted, and may have another producer by now. Flink repeats the commits
   * of a savepoint, and recovers from PRODUCER_FENCED, but not from INVALID_PRODUCER_ID_MAPPING.
   * The outcome is unknown, so the commit must fail.
   */
  private static TxnRuleResult unknownProducer(TxnCommand.End end) {
    return end.commit() ? fenced() : rejected(WireError.INVALID_PRODUCER_ID_MAPPING);
  }

  // ---- older clients

  private static TxnRuleResult older(
      TxnCommand.End end, Transaction current, TxnDecisionBuilder turn) {
    if (current.producerId() != end.producer().id()) {
      return unknownProducer(end);
    }
    if (current.epoch() != end.producer().epoch()) {
      return rejected(WireError.PRODUCER_FENCED);
    }
    return switch (current.state()) {
      case ONGOING -> {
        turn.conclude(end.transactionalId(), current.prepared(end.commit(), turn.wallMs()));
        yield success(end.producer());
      }
      case EMPTY -> rejected(WireError.INVALID_TXN_STATE);
      case PREPARE_COMMIT, PREPARE_ABORT ->
          isOutcome(end, current)
              ? new TxnRuleResult.Deferred()
              : rejected(WireError.INVALID_TXN_STATE);
      case COMPLETE_COMMIT, COMPLETE_ABORT ->
          isOutcome(end, current) ? success(end.producer()) : rejected(WireError.INVALID_TXN_STATE);
    };
  }

  /** Returns whether the transaction has the requested outcome. */
  private static boolean isOutcome(TxnCommand.End end, Transaction current) {
    return switch (current.state()) {
      case PREPARE_COMMIT, COMPLETE_COMMIT -> end.commit();
      case PREPARE_ABORT, COMPLETE_ABORT -> !end.commit();
      case EMPTY, ONGOING -> false;
    };
  }

  // ---- version 2

  private static TxnRuleResult version2(
      TxnCommand.End end, Transaction current, TxnDecisionBuilder turn) {
    ProducerRef requester = end.producer();
    if (current.state().isEnding() && current.successor().equals(requester)) {
      // The producer received its response before the markers were written, and is now ending its
      // next transaction.
      return new TxnRuleResult.Deferred();
    }
    boolean newId =
        current.previousProducerId() == requester.id()
            && requester.epoch() == MAX_CLIENT_EPOCH
            && current.epoch() == 0;
    if (current.producerId() != requester.id() && !newId) {
      return unknownProducer(end);
    }
    if (current.isOrphaned()) {
      return fenced();
    }
    boolean repeated = newId || current.epoch() == requester.epoch() + 1;
    boolean same = current.producer().equals(requester);
    return switch (current.state()) {
      case EMPTY, ONGOING -> same ? conclude(end, current, turn) : fenced();
      case PREPARE_COMMIT, PREPARE_ABORT -> {
        if (!repeated) {
          yield fenced();
        }
        yield isOutcome(end, current) ? new TxnRuleResult.Deferred() : otherOutcome(end, current);
      }
      case COMPLETE_COMMIT, COMPLETE_ABORT -> {
        if (repeated) {
          yield isOutcome(end, current) ? success(current.producer()) : otherOutcome(end, current);
        }
        yield same ? conclude(end, current, turn) : fenced();
      }
    };
  }

  /** Returns the error for a request with the opposite outcome. */
  private static TxnRuleResult otherOutcome(TxnCommand.End end, Transaction current) {
    return rejected(
        current.hasTimedOut(end.producer()) ? TxnResponse.TIMED_OUT : WireError.INVALID_TXN_STATE);
  }

  private static TxnRuleResult conclude(
      TxnCommand.End end, Transaction current, TxnDecisionBuilder turn) {
    if (end.commit() && current.state() != TransactionState.ONGOING) {
      return rejected(WireError.INVALID_TXN_STATE);
    }
    long next = Transaction.NO_ID;
    if (Transaction.isExhausted(current.epoch())) {
      if (end.freshId().isEmpty()) {
        return new TxnRuleResult.Answered(new TxnResponse.NeedsId());
      }
      next = end.freshId().getAsLong();
    }
    Transaction prepared = current.preparedAndBumped(end.commit(), next, turn.wallMs());
    turn.conclude(end.transactionalId(), prepared);
    return success(prepared.successor());
  }

  private static TxnRuleResult success(ProducerRef producer) {
    return new TxnRuleResult.Answered(new TxnResponse.ProducerResult(WireError.NONE, producer));
  }

  private static TxnRuleResult fenced() {
    return rejected(WireError.PRODUCER_FENCED);
  }

  private static TxnRuleResult rejected(WireError error) {
    return new TxnRuleResult.Answered(TxnResponse.ProducerResult.rejected(error));
  }
}
