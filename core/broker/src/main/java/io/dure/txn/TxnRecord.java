package io.dure.txn;

/** A record in a shard's log. */
public sealed interface TxnRecord {
  String transactionalId();

  /** The new state of a transactional ID. */
  record Stored(String transactionalId, Transaction transaction) implements TxnRecord {}

  /** The transactional ID has expired and is removed. */
  record Forgotten(String transactionalId) implements TxnRecord {}
}
