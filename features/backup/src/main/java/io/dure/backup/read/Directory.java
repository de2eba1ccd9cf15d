package io.dure.backup.read;

import io.dure.backup.format.Keys;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;

/** The keys of one series in one backup. Its methods block. */
public record Directory(BucketReader bucket, PartitionId partition, ChunkSeries series) {
  /**
   * A page of a listing.
   *
   * @param after the key after which the listing continues; empty at its end
   */
  public record Page(List<Chunk> chunks, Optional<String> after) {}

  /** Returns the key of a chunk here. A copy of a chunk differs only in its series. */
  public String keyOf(Chunk chunk) {
    return Keys.ofChunk(partition, chunk.in(series));
  }

  String urlOf(Chunk chunk) {
    return bucket.urlOf(keyOf(chunk));
  }

  /** Lists the chunks that end after this offset. */
  public Page listFrom(long offset) {
    return listAfter(Keys.before(partition, series, offset));
  }

  /** Omits an object that does not have the size in its key, as after an interrupted copy. */
  public Page listAfter(String key) {
    List<BucketReader.Entry> entries =
        bucket.list(Keys.ofSeries(partition, series), key, BucketReader.PAGE);
    return new Page(
        entries.stream()
            .flatMap(it -> Keys.completeChunk(it).stream())
            .map(Keys.ChunkKey::chunk)
            .toList(),
        entries.size() < BucketReader.PAGE
            ? Optional.empty()
            : Optional.of(entries.getLast().key()));
  }
}
