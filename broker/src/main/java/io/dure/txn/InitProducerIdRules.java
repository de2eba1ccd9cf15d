package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;

/**
 * The rules of InitProducerId: a producer gets its id and epoch and fences the previous user of the
 * transactional id (KIP-98), or continues with a higher epoch (KIP-360). Stateless.
 */
final class InitProducerIdRules {
  private final TxnSettings settings;

  InitProducerIdRules(TxnSettings settings) {
    this.settings = settings;
  }

  TxnRuleResult decide(TxnCommand.Init init, TxnDecisionBuilder turn) {
    if (init.timeoutMs() <= 0 || init.timeoutMs() > settings.maxTimeoutMs()) {
      return refused(WireError.INVALID_TRANSACTION_TIMEOUT);
    }
    Optional<Transaction> known = turn.find(init.transactionalId());
    if (known.isEmpty()) {
      return first(init, turn);
    }
    Transaction current = known.get();
    if (init.expected().filter(expected -> !mayBe(expected, current)).isPresent()) {
      return refused(WireError.PRODUCER_FENCED);
    }
    return switch (current.state()) {
      case PREPARE_COMMIT, PREPARE_ABORT -> new TxnRuleResult.Later();
      case ONGOING -> fence(init, current, turn);
      case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> next(init, current, turn);
    };
  }

  private TxnRuleResult first(TxnCommand.Init init, TxnDecisionBuilder turn) {
    if (turn.ids() >= settings.maxIds() || !turn.admit(init.transactionalId(), Set.of())) {
      return refused(WireError.POLICY_VIOLATION);
    }
    if (init.freshId().isEmpty()) {
      return new TxnRuleResult.Answered(new TxnAnswer.NeedsId());
    }
    return give(
        init, Transaction.fresh(init.freshId().getAsLong(), init.timeoutMs(), turn.wallMs()), turn);
  }

  /**
   * Whether the expected producer can be the current one: it has the same id, or the id whose
   * epochs were used up before it got the current one.
   */
  private static boolean mayBe(ProducerRef expected, Transaction current) {
    return expected.id() == current.producerId()
        || (expected.id() == current.previousProducerId()
            && Transaction.isExhausted(expected.epoch()));
  }

  /**
   * Aborts the ongoing transaction; the producer gets its epoch when that is complete. A fenced
   * producer that names its own epoch must not abort the transaction of its successor.
   */
  private static TxnRuleResult fence(
      TxnCommand.Init init, Transaction current, TxnDecisionBuilder turn) {
    if (init.expected().filter(expected -> !expected.equals(current.producer())).isPresent()) {
      return refused(WireError.PRODUCER_FENCED);
    }
    // A producer that names the current epoch ends its own transaction, and gets the next epoch, as
    // a repeated request would. Otherwise the epoch rises by two, which fences the current
    // producer.
    boolean itself = init.expected().isPresent() && !Transaction.isExhausted(current.epoch());
    turn.conclude(
        init.transactionalId(),
        itself
            ? current.preparedAndBumped(false, Transaction.NO_ID, turn.wallMs())
            : current.fencedAndAborted(turn.wallMs()));
    return new TxnRuleResult.Later();
  }

  private static TxnRuleResult next(
      TxnCommand.Init init, Transaction current, TxnDecisionBuilder turn) {
    Optional<Short> expected = init.expected().map(ProducerRef::epoch);
    if (expected.isPresent() && expected.get() != current.epoch()) {
      // The answer to a first request may have been lost. No other producer has asked since, or the
      // last epoch would not be stored.
      return expected.get() == current.lastEpoch()
          ? new TxnRuleResult.Answered(new TxnAnswer.Given(WireError.NONE, current.producer()))
          : refused(WireError.PRODUCER_FENCED);
    }
    short last = expected.orElse(Transaction.NO_EPOCH);
    if (!Transaction.isExhausted(current.epoch())) {
      return give(init, current.bumped(last, init.timeoutMs(), turn.wallMs()), turn);
    }
    if (init.freshId().isEmpty()) {
      return new TxnRuleResult.Answered(new TxnAnswer.NeedsId());
    }
    long freshId = init.freshId().getAsLong();
    return give(init, current.rotated(freshId, last, init.timeoutMs(), turn.wallMs()), turn);
  }

  private static TxnRuleResult give(
      TxnCommand.Init init, Transaction next, TxnDecisionBuilder turn) {
    turn.store(init.transactionalId(), next);
    return new TxnRuleResult.Answered(new TxnAnswer.Given(WireError.NONE, next.producer()));
  }

  private static TxnRuleResult refused(WireError error) {
    return new TxnRuleResult.Answered(TxnAnswer.Given.refused(error));
  }
}
