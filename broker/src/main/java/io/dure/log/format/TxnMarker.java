package io.dure.log.format;

/**
 * A marker that ends a producer's transaction on one partition, as the transaction coordinator
 * requests it. In the log it is a control batch. That does not hold {@code transactionVersion},
 * which is 0 in a marker read from a log.
 *
 * @param producerEpoch from transaction version 2 on, one more than that of the transaction's
 *     records (KIP-890)
 * @param coordinatorEpoch the leader epoch of the coordinator's partition; a marker with a lower
 *     epoch than the producer's last one comes from a replaced coordinator
 * @param transactionVersion 2 if every transaction has its own producer epoch; 0 or 1 before that
 */
public record TxnMarker(
    long producerId,
    short producerEpoch,
    int coordinatorEpoch,
    boolean commit,
    short transactionVersion) {}
