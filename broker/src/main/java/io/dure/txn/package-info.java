/**
 * The core of the transaction coordinator: Kafka's transactions of version 2 (KIP-890) and the
 * older ones.
 *
 * <p>{@link io.dure.txn.TxnShard} holds the transactional ids of one partition of {@code
 * __transaction_state}. It takes a {@link io.dure.txn.TxnCommand} and returns a {@link
 * io.dure.coordinator.Decision}: records to append to that partition, and replies and requests for
 * markers ({@link io.dure.txn.MarkerRequest}), which are sent when everything appended is
 * committed. Replaying the records restores the state. Their format is Kafka's ({@link
 * io.dure.txn.TxnRecordCodec}). After a replay, {@code resume} requests all markers again that may
 * not have been written.
 *
 * <p>A transaction is atomic for these reasons. The record of its outcome (PrepareCommit or
 * PrepareAbort) is committed before the first marker is requested, and never changes. The
 * transaction is complete only when every partition has its marker. Until then the transactional id
 * begins no other transaction.
 */
@NullMarked
package io.dure.txn;

import org.jspecify.annotations.NullMarked;
