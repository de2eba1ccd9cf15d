package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Handles AddPartitionsToTxn, which adds partitions to a transaction or verifies them. Stateless.
 */
final class AddPartitionsRules {
  private final TxnSettings settings;
  private final TxnAdmission admission;

  AddPartitionsRules(TxnSettings settings, TxnAdmission admission) {
    this.admission = admission;
    this.settings = settings;
  }

  TxnRuleResult add(TxnCommand.Add add, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(add.transactionalId());
    if (add.clientVersion() >= Transaction.VERSION_2
        && known.filter(it -> it.hasTimedOut(add.producer())).isPresent()) {
      return respond(add.partitions(), TxnResponse.TIMED_OUT);
    }
    WireError error = checkProducer(known, add.producer());
    if (error != WireError.NONE) {
      return respond(add.partitions(), error);
    }
    Transaction current = known.orElseThrow();
    if (current.state().isEnding()) {
      return new TxnRuleResult.Deferred();
    }
    if (current.state() == TransactionState.ONGOING
        && current.partitions().containsAll(add.partitions())) {
      return respond(add.partitions(), WireError.NONE);
    }
    Set<NamedPartition> all = new HashSet<>(current.partitions());
    all.addAll(add.partitions());
    if (all.size() > settings.maxPartitions()
        || !admission.admit(add.transactionalId(), all, turn)) {
      // Older clients do not support TRANSACTION_ABORTABLE, which causes a client to abort and
      // continue.
      return respond(
          add.partitions(),
          add.clientVersion() >= Transaction.VERSION_2
              ? WireError.TRANSACTION_ABORTABLE
              : WireError.POLICY_VIOLATION);
    }
    turn.store(
        add.transactionalId(),
        current.withPartitionsAdded(add.partitions(), add.clientVersion(), turn.wallMs()));
    return respond(add.partitions(), WireError.NONE);
  }

  TxnRuleResult verify(TxnCommand.Verify verify, TxnDecisionBuilder turn) {
    Optional<Transaction> known = turn.find(verify.transactionalId());
    WireError error = checkProducer(known, verify.producer());
    if (error != WireError.NONE) {
      return respond(verify.partitions(), error);
    }
    Transaction current = known.orElseThrow();
    if (current.state().isEnding()) {
      return new TxnRuleResult.Deferred();
    }
    Map<NamedPartition, WireError> errors = new HashMap<>();
    for (NamedPartition each : verify.partitions()) {
      errors.put(
          each,
          current.partitions().contains(each) ? WireError.NONE : WireError.TRANSACTION_ABORTABLE);
    }
    return new TxnRuleResult.Answered(new TxnResponse.Partitions(errors));
  }

  /**
   * Returns NONE if the producer is the current owner of the transactional ID. While a transaction
   * is completing, the owner is identified by the producer ID and epoch of the next transaction.
   */
  private static WireError checkProducer(Optional<Transaction> known, ProducerRef producer) {
    Optional<ProducerRef> user = known.map(Transaction::successor);
    if (user.isEmpty() || user.get().id() != producer.id()) {
      return WireError.INVALID_PRODUCER_ID_MAPPING;
    }
    return user.get().epoch() == producer.epoch() ? WireError.NONE : WireError.PRODUCER_FENCED;
  }

  private static TxnRuleResult respond(Set<NamedPartition> partitions, WireError error) {
    return new TxnRuleResult.Answered(TxnResponse.Partitions.all(partitions, error));
  }
}
