package io.dure.model;

/**
 * A sequence of chunks that holds a partition's log without gaps. A partition's later series have
 * higher values.
 *
 * @param number at least the {@code nextSeries} of every restore point that preceded the series
 * @param epoch the leader epoch in which it began, which makes it unique
 */
public record ChunkSeries(long number, int epoch) implements Comparable<ChunkSeries> {
  public static final ChunkSeries NONE = new ChunkSeries(0, 0);

  @Override
  public int compareTo(ChunkSeries other) {
    return number == other.number
        ? Integer.compare(epoch, other.epoch)
        : Long.compare(number, other.number);
  }
}
