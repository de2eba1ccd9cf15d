/**
 * The core of the transaction coordinator. It supports Kafka's transaction version 2 (KIP-890) and
 * earlier versions.
 *
 * <p>{@link io.dure.txn.TxnShard} holds the transactional IDs in one partition of {@code
 * __transaction_state}. It turns a {@link io.dure.txn.TxnCommand} into a {@link
 * io.dure.coordinator.Decision}: records to append to that partition, and replies and marker
 * requests ({@link io.dure.txn.MarkerRequest}), which are sent once all appended records are
 * committed. Replaying the records restores the state. The records use Kafka's format ({@link
 * io.dure.txn.TxnRecordCodec}). After a replay, {@code resume} requests again all markers that may
 * not have been written.
 *
 * <p>Transactions are atomic for three reasons. The outcome record (PrepareCommit or PrepareAbort)
 * is committed before the first marker is requested, and never changes. A transaction is complete
 * only when every partition has its marker. Until then, the transactional ID cannot start another
 * transaction.
 */
@NullMarked
package io.dure.txn;

import org.jspecify.annotations.NullMarked;
