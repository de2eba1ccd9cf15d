package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.Optional;
import java.util.Set;

/**
 * Handles InitProducerId: a producer obtains its ID and epoch and fences the previous owner of the
 * transactional ID (KIP-98), or continues with a bumped epoch (KIP-360). Stateless.
 */
final class InitProducerIdRules {
  private final TxnSettings settings;
  private final TxnAdmission admission;

  InitProducerIdRules(TxnSettings settings, TxnAdmission admission) {
    this.admission = admission;
    this.settings = settings;
  }

  TxnRuleResult decide(TxnCommand.Init init, TxnDecisionBuilder turn) {
    if (init.timeoutMs() <= 0 || init.timeoutMs() > settings.maxTimeoutMs()) {
      return rejected(WireError.INVALID_TRANSACTION_TIMEOUT);
    }
    Optional<Transaction> known = turn.find(init.transactionalId());
    if (known.isEmpty()) {
      return first(init, turn);
    }
    Transaction current = known.get();
    if (init.expected().filter(expected -> !matchesProducer(expected, current)).isPresent()) {
      return rejected(WireError.PRODUCER_FENCED);
    }
    return switch (current.state()) {
      case PREPARE_COMMIT, PREPARE_ABORT -> new TxnRuleResult.Deferred();
      case ONGOING -> fence(init, current, turn);
      case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> next(init, current, turn);
    };
  }

  private TxnRuleResult first(TxnCommand.Init init, TxnDecisionBuilder turn) {
    if (!admission.admit(init.transactionalId(), Set.of(), turn)) {
      return rejected(WireError.POLICY_VIOLATION);
    }
    if (init.freshId().isEmpty()) {
      return new TxnRuleResult.Answered(new TxnResponse.NeedsId());
    }
    return storeAndRespond(
        init, Transaction.fresh(init.freshId().getAsLong(), init.timeoutMs(), turn.wallMs()), turn);
  }

  /**
   * Returns whether the expected producer can be the current one: it has the same ID, or the
   * previous ID whose epochs were exhausted.
   */
  private static boolean matchesProducer(ProducerRef expected, Transaction current) {
    return expected.id() == current.producerId()
        || (expected.id() == current.previousProducerId()
            && Transaction.isExhausted(expected.epoch()));
  }

  /**
   * Aborts the ongoing transaction; the producer receives its epoch when the abort is complete. A
   * fenced producer that specifies its own epoch must not abort its successor's transaction.
   */
  private static TxnRuleResult fence(
      TxnCommand.Init init, Transaction current, TxnDecisionBuilder turn) {
    if (init.expected().filter(expected -> !expected.equals(current.producer())).isPresent()) {
      return rejected(WireError.PRODUCER_FENCED);
    }
    // A producer that specifies the current epoch is ending its own transaction and receives the
    // next epoch, as a retry would. Otherwise the epoch is bumped by two, which fences the current
    // producer.
    boolean itself = init.expected().isPresent() && !Transaction.isExhausted(current.epoch());
    turn.conclude(
        init.transactionalId(),
        itself
            ? current.preparedAndBumped(false, Transaction.NO_ID, turn.wallMs())
            : current.fencedAndAborted(turn.wallMs()));
    return new TxnRuleResult.Deferred();
  }

  private static TxnRuleResult next(
      TxnCommand.Init init, Transaction current, TxnDecisionBuilder turn) {
    Optional<Short> expected = init.expected().map(ProducerRef::epoch);
    if (expected.isPresent() && expected.get() != current.epoch()) {
      // The response to the first request may have been lost. No other producer has initialized
      // since then, or the last epoch would not be stored.
      return expected.get() == current.lastEpoch()
          ? new TxnRuleResult.Answered(
              new TxnResponse.ProducerResult(WireError.NONE, current.producer()))
          : rejected(WireError.PRODUCER_FENCED);
    }
    short last = expected.orElse(Transaction.NO_EPOCH);
    // Mirrored topics reject an ID from before the first mirror. A running producer keeps its ID,
    // because its retry after a lost response could not be distinguished from a fenced producer.
    boolean outdated = expected.isEmpty() && current.producerId() < init.minId();
    if (!outdated && !Transaction.isExhausted(current.epoch())) {
      return storeAndRespond(init, current.bumped(last, init.timeoutMs(), turn.wallMs()), turn);
    }
    if (init.freshId().isEmpty()) {
      return new TxnRuleResult.Answered(new TxnResponse.NeedsId());
    }
    long freshId = init.freshId().getAsLong();
    return storeAndRespond(
        init, current.rotated(freshId, last, init.timeoutMs(), turn.wallMs()), turn);
  }

  private static TxnRuleResult storeAndRespond(
      TxnCommand.Init init, Transaction next, TxnDecisionBuilder turn) {
    turn.store(init.transactionalId(), next);
    return new TxnRuleResult.Answered(
        new TxnResponse.ProducerResult(WireError.NONE, next.producer()));
  }

  private static TxnRuleResult rejected(WireError error) {
    return new TxnRuleResult.Answered(TxnResponse.ProducerResult.rejected(error));
  }
}
