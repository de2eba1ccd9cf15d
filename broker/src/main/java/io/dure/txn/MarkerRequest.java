package io.dure.txn;

import io.dure.coordinator.ProducerRef;
import java.util.List;

/**
 * A request for the markers of one transaction. Its host has the partitions' leaders write them,
 * however long that takes, and then reports {@link TxnCommand.MarkersWritten}. A marker may be
 * written twice.
 *
 * @param producer the producer whose transaction ends, with the epoch that the markers carry
 * @param transactionVersion the transaction version of the client; with 2, nothing has been written
 *     with the epoch yet
 * @param partitions sorted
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
