package io.dure.broker.coordinator;

import io.dure.log.producer.VerificationGuard;

/**
 * Identifies the producer's transaction that a coordinator's records become part of.
 *
 * @param guard {@link VerificationGuard#NONE} if the transaction is already open on the partition
 */
public record VerifiedTransaction(long producerId, short producerEpoch, VerificationGuard guard) {}
