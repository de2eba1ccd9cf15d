package io.dure.backup.upload;

import io.dure.backup.format.ChunkFooter;
import io.dure.backup.format.Keys;
import io.dure.backup.store.BackupException;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.model.Chunk;
import io.dure.model.ChunkSeries;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The end of a partition's newest series, as its leader knows it. The backup itself is the only
 * record of this, so a new leader looks it up.
 *
 * @param leaderEpoch the epoch for which this is valid
 * @param highest the highest series that may have an object
 * @param tip empty if no series can be continued
 */
record UploadedEnd(int leaderEpoch, ChunkSeries highest, Optional<Tip> tip) {
  /**
   * The last known chunk of a series.
   *
   * @param earlierEnd the offset up to which an earlier leader may have continued the series with
   *     chunks that were missing from the listing; 0 if this leader has begun the series
   */
  record Tip(Chunk chunk, ChunkFooter.SeriesState state, long earlierEnd) {}

  /**
   * Finds the last chunk of the newest series, unless it ends at or before {@code logStart}. A long
   * series is bisected.
   *
   * @param logEnd the high watermark, which also guides the search
   */
  static UploadedEnd find(
      BucketReader bucket, PartitionId id, int leaderEpoch, long logStart, long logEnd) {
    Optional<ChunkSeries> newest =
        chunks(bucket.list(Keys.ofPartition(id), "", 1)).map(Chunk::series).findFirst();
    if (newest.isEmpty()) {
      return new UploadedEnd(leaderEpoch, ChunkSeries.NONE, Optional.empty());
    }
    Optional<Chunk> last = lastIn(bucket, id, newest.get(), logStart, logEnd);
    return new UploadedEnd(
        leaderEpoch, newest.get(), last.flatMap(it -> tipAt(bucket, id, it, logEnd)));
  }

  private static Optional<Chunk> lastIn(
      BucketReader bucket, PartitionId id, ChunkSeries series, long logStart, long logEnd) {
    Optional<Chunk> last = Optional.empty();
    String after = Keys.before(id, series, logStart);
    long high = logEnd;
    while (true) {
      long low = last.map(Chunk::end).orElse(high);
      long middle = low + (high - low) / 2;
      boolean skips =
          high - low >= BucketReader.PAGE && Keys.before(id, series, middle).compareTo(after) > 0;
      List<BucketReader.Entry> page =
          bucket.list(
              Keys.ofSeries(id, series),
              skips ? Keys.before(id, series, middle) : after,
              BucketReader.PAGE);
      if (skips && chunks(page).findAny().isEmpty()) {
        high = middle;
        continue;
      }
      last = Stream.concat(last.stream(), chunks(page)).reduce((_, later) -> later);
      if (page.size() < BucketReader.PAGE) {
        return last;
      }
      after = page.getLast().key();
    }
  }

  private static Stream<Chunk> chunks(List<BucketReader.Entry> page) {
    return page.stream().flatMap(it -> Keys.chunk(it.key()).stream()).map(Keys.ChunkKey::chunk);
  }

  private static Optional<Tip> tipAt(
      BucketReader bucket, PartitionId id, Chunk chunk, long logEnd) {
    try {
      return Optional.of(new Tip(chunk, ChunkFooter.read(bucket, id, chunk).series(), logEnd));
    } catch (BackupException e) {
      if (e.isDamage()) {
        return Optional.empty();
      }
      throw e;
    }
  }
}
