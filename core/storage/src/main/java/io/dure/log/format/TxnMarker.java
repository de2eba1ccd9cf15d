package io.dure.log.format;

/**
 * A marker that ends a producer's transaction on a partition, as requested by the transaction
 * coordinator. It is stored as a control batch, which does not contain {@code transactionVersion};
 * that field is 0 in a marker read from a log.
 *
 * @param producerEpoch in transaction version 2 and later, one greater than the epoch of the
 *     transaction's records (KIP-890)
 * @param coordinatorEpoch the leader epoch of the coordinator's partition; a marker with a lower
 *     epoch than the producer's previous marker is from a fenced coordinator
 * @param transactionVersion 2 if the producer epoch is bumped for every transaction; otherwise 0 or
 *     1
 */
public record TxnMarker(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    boolean commit,
    short transactionVersion) {}
