package io.dure.log.producer;

/**
 * The state of one producer in a log, by which operators find hanging transactions.
 *
 * @param lastSequence -1 if no batch of this epoch is known
 * @param coordinatorEpoch the coordinator's epoch in the producer's last marker, or -1
 * @param txnFirstOffset the first offset of its open transaction, or -1
 */
public record ProducerState(
    long producerId,
    short epoch,
    int lastSequence,
    long lastTimestampMs,
    int coordinatorEpoch,
    long txnFirstOffset) {}
