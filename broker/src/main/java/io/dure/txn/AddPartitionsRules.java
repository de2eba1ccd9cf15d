package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rules of AddPartitionsToTxn, which adds partitions to a transaction or verifies them.
 * Stateless.
 */
final class AddPartitionsRules {
  private final TxnSettings settings;

  AddPartitionsRules(TxnSettings settings) {
    this.settings = settings;
  }

  TxnRuleResult add(TxnCommand.Add add, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(add.transactionalId());
    WireError error = checkProducer(known, add.producer());
    if (error != WireError.NONE) {
      return answered(add.partitions(), error);
    }
    Transaction current = known.orElseThrow();
    if (current.state().isEnding()) {
      // In version 2 the request comes from a partition's leader, which holds a verification guard.
      // The marker of the previous transaction makes the guard void, so the leader has to begin
      // again after it and must not wait.
      return add.clientVersion() >= Transaction.VERSION_2
          ? answered(add.partitions(), WireError.CONCURRENT_TRANSACTIONS)
          : new TxnRuleResult.Later();
    }
    if (current.state() == TransactionState.ONGOING
        && current.partitions().containsAll(add.partitions())) {
      return answered(add.partitions(), WireError.NONE);
    }
    Set<NamedPartition> all = new HashSet<>(current.partitions());
    all.addAll(add.partitions());
    if (all.size() > settings.maxPartitions() || !turn.admit(add.transactionalId(), all)) {
      // Older clients do not know TRANSACTION_ABORTABLE, after which a client aborts and continues.
      return answered(
          add.partitions(),
          add.clientVersion() >= Transaction.VERSION_2
              ? WireError.TRANSACTION_ABORTABLE
              : WireError.POLICY_VIOLATION);
    }
    turn.store(
        add.transactionalId(),
        current.joinedBy(add.partitions(), add.clientVersion(), turn.wallMs()));
    return answered(add.partitions(), WireError.NONE);
  }

  TxnRuleResult verify(TxnCommand.Verify verify, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(verify.transactionalId());
    WireError error = checkProducer(known, verify.producer());
    if (error != WireError.NONE) {
      return answered(verify.partitions(), error);
    }
    Transaction current = known.orElseThrow();
    if (current.state().isEnding()) {
      return answered(verify.partitions(), WireError.CONCURRENT_TRANSACTIONS);
    }
    Map<NamedPartition, WireError> errors = new HashMap<>();
    for (NamedPartition each : verify.partitions()) {
      errors.put(
          each,
          current.partitions().contains(each) ? WireError.NONE : WireError.TRANSACTION_ABORTABLE);
    }
    return new TxnRuleResult.Answered(new TxnAnswer.Partitions(errors));
  }

  /**
   * NONE if the producer is the current user of the transactional id. While a transaction is being
   * finished, that is the producer id and epoch for the next one.
   */
  private static WireError checkProducer(Optional<Transaction> known, ProducerRef producer) {
    Optional<ProducerRef> user = known.map(Transaction::successor);
    if (user.isEmpty() || user.get().id() != producer.id()) {
      return WireError.INVALID_PRODUCER_ID_MAPPING;
    }
    return user.get().epoch() == producer.epoch() ? WireError.NONE : WireError.PRODUCER_FENCED;
  }

  private static TxnRuleResult answered(Set<NamedPartition> partitions, WireError error) {
    return new TxnRuleResult.Answered(TxnAnswer.Partitions.all(partitions, error));
  }
}
