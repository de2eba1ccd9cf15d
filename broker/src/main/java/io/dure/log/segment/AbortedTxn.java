package io.dure.log.segment;

/**
 * An aborted transaction: readers of committed data skip its producer's transactional batches from
 * {@code firstOffset} to the marker.
 *
 * @param firstOffset the offset of its first batch (inclusive)
 * @param lastOffset the offset of its marker (inclusive)
 * @param lastStable the first offset of the oldest transaction still open at the marker, or else
 *     the offset after the marker. No transaction that is aborted later begins before it.
 */
public record AbortedTxn(long producerId, long firstOffset, long lastOffset, long lastStable) {}
