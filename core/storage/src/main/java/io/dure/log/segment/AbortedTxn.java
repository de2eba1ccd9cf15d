package io.dure.log.segment;

/**
 * An aborted transaction. Consumers that read committed data skip the producer's transactional
 * batches from {@code firstOffset} to the marker.
 *
 * @param firstOffset the offset of its first batch (inclusive)
 * @param lastOffset the offset of its marker (inclusive)
 * @param lastStable the first offset of the oldest transaction still open at the marker, or the
 *     offset after the marker if none was open. No transaction that is aborted later starts before
 *     this offset.
 */
public record AbortedTxn(long producerId, long firstOffset, long lastOffset, long lastStable) {}
