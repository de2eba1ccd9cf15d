package io.dure.log.producer;

/**
 * The state of a producer in a log, used by operators to find hanging transactions.
 *
 * @param lastSequence -1 if no batch of this epoch is known
 * @param coordinatorEpoch the coordinator epoch of the producer's last marker, or -1
 * @param txnFirstOffset the first offset of its open transaction, or -1
 */
public record ProducerState(
    long producerId,
    short epoch,
    int lastSequence,
    long lastTimestampMs,
    int coordinatorEpoch,
    long txnFirstOffset) {}
