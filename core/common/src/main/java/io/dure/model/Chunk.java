package io.dure.model;

/**
 * An object with contiguous committed batches of one partition.
 *
 * @param from the first offset (inclusive)
 * @param end the offset after the last batch (exclusive)
 * @param epoch the leader epoch of the last batch
 * @param maxTimestampMs the largest timestamp of its batches, or -1
 * @param sizeBytes the size of the object
 */
public record Chunk(
    ChunkSeries series, long from, long end, int epoch, long maxTimestampMs, long sizeBytes) {
  /** Returns the copy of this chunk in another series. */
  public Chunk in(ChunkSeries other) {
    return new Chunk(other, from, end, epoch, maxTimestampMs, sizeBytes);
  }
}
