package io.dure.txn;

/** A record in the log of a shard. */
public sealed interface TxnRecord {
  String transactionalId();

  /** The new state of a transactional id. */
  record Stored(String transactionalId, Transaction transaction) implements TxnRecord {}

  /** The transactional id has expired and is removed. */
  record Forgotten(String transactionalId) implements TxnRecord {}
}
