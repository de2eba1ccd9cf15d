package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Optional;

/**
 * The rules of EndTxn, with which a producer ends its transaction. Stateless.
 *
 * <p>Older clients keep their epoch, so a repeated request is recognized by the state that it would
 * lead to. In version 2 each transaction has its own epoch. A request with the epoch before the
 * current one is a repetition. One with the current epoch is about a transaction of which the
 * coordinator may not know yet; it can be aborted at any time, but not committed.
 */
final class EndTxnRules {
  private static final short LAST_GIVEN_EPOCH = Short.MAX_VALUE - 1;

  private EndTxnRules() {}

  static TxnRuleResult decide(TxnCommand.End end, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(end.transactionalId());
    if (known.isEmpty()) {
      return refused(WireError.INVALID_PRODUCER_ID_MAPPING);
    }
    return end.bumpsEpoch() ? version2(end, known.get(), turn) : older(end, known.get(), turn);
  }

  // ---- older clients

  private static TxnRuleResult older(
      TxnCommand.End end, Transaction current, TxnDecisionBuilder turn) {
    if (current.producerId() != end.producer().id()) {
      return refused(WireError.INVALID_PRODUCER_ID_MAPPING);
    }
    if (current.epoch() != end.producer().epoch()) {
      return refused(WireError.PRODUCER_FENCED);
    }
    return switch (current.state()) {
      case ONGOING -> {
        turn.conclude(end.transactionalId(), current.prepared(end.commit(), turn.wallMs()));
        yield given(end.producer());
      }
      case EMPTY -> refused(WireError.INVALID_TXN_STATE);
      case PREPARE_COMMIT, PREPARE_ABORT ->
          isOutcome(end, current)
              ? new TxnRuleResult.Later()
              : refused(WireError.INVALID_TXN_STATE);
      case COMPLETE_COMMIT, COMPLETE_ABORT ->
          isOutcome(end, current) ? given(end.producer()) : refused(WireError.INVALID_TXN_STATE);
    };
  }

  /** Whether the transaction has the requested outcome. */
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
    ProducerRef asking = end.producer();
    if (current.state().isEnding() && current.successor().equals(asking)) {
      // The producer was answered before the markers are written, and now ends its next
      // transaction.
      return new TxnRuleResult.Later();
    }
    boolean newId =
        current.previousProducerId() == asking.id()
            && asking.epoch() == LAST_GIVEN_EPOCH
            && current.epoch() == 0;
    if (current.producerId() != asking.id() && !newId) {
      return refused(WireError.INVALID_PRODUCER_ID_MAPPING);
    }
    if (current.isOrphaned()) {
      return fenced();
    }
    boolean repeated = newId || current.epoch() == asking.epoch() + 1;
    boolean same = current.producer().equals(asking);
    return switch (current.state()) {
      case EMPTY, ONGOING -> same ? conclude(end, current, turn) : fenced();
      case PREPARE_COMMIT, PREPARE_ABORT -> {
        if (!repeated) {
          yield fenced();
        }
        yield isOutcome(end, current) ? new TxnRuleResult.Later() : otherOutcome(end, current);
      }
      case COMPLETE_COMMIT, COMPLETE_ABORT -> {
        if (repeated) {
          yield isOutcome(end, current) ? given(current.producer()) : otherOutcome(end, current);
        }
        yield same ? conclude(end, current, turn) : fenced();
      }
    };
  }

  /**
   * The error for a request with the other outcome. A commit after the timeout is fenced, as the
   * transaction was aborted for it.
   */
  private static TxnRuleResult otherOutcome(TxnCommand.End end, Transaction current) {
    return end.commit() && current.lastedTooLong()
        ? fenced()
        : refused(WireError.INVALID_TXN_STATE);
  }

  private static TxnRuleResult conclude(
      TxnCommand.End end, Transaction current, TxnDecisionBuilder turn) {
    if (end.commit() && current.state() != TransactionState.ONGOING) {
      return refused(WireError.INVALID_TXN_STATE);
    }
    long next = Transaction.NO_ID;
    if (Transaction.isExhausted(current.epoch())) {
      if (end.freshId().isEmpty()) {
        return new TxnRuleResult.Answered(new TxnAnswer.NeedsId());
      }
      next = end.freshId().getAsLong();
    }
    Transaction prepared = current.preparedAndBumped(end.commit(), next, turn.wallMs());
    turn.conclude(end.transactionalId(), prepared);
    return given(prepared.successor());
  }

  private static TxnRuleResult given(ProducerRef producer) {
    return new TxnRuleResult.Answered(new TxnAnswer.Given(WireError.NONE, producer));
  }

  private static TxnRuleResult fenced() {
    return refused(WireError.PRODUCER_FENCED);
  }

  private static TxnRuleResult refused(WireError error) {
    return new TxnRuleResult.Answered(TxnAnswer.Given.refused(error));
  }
}
