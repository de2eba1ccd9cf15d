package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import java.util.List;

/**
 * A request to write the markers of one transaction. The host has the partition leaders write them,
 * however long that takes, and then reports {@link TxnCommand.MarkersWritten}. A marker may be
 * written twice.
 *
 * @param producer the producer whose transaction is ending, with the epoch that the markers carry
 * @param transactionVersion the client's transaction version; with version 2, nothing has been
 *     written with this epoch yet
 * @param partitions the partitions, sorted
 */
public record MarkerRequest(
    String transactionalId,
    ProducerRef producer,
    boolean commit,
    short transactionVersion,
    List<NamedPartition> partitions) {
  public MarkerRequest {
    partitions = List.copyOf(partitions);
  }

  static MarkerRequest of(String transactionalId, Transaction ending) {
    return new MarkerRequest(
        transactionalId,
        ending.producer(),
        ending.state() == TransactionState.PREPARE_COMMIT,
        ending.clientVersion(),
        ending.partitions().stream().sorted().toList());
  }
}
