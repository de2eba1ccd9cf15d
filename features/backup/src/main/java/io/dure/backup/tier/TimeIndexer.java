package io.dure.backup.tier;

import io.dure.backup.host.BackupServices;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.backup.read.SeriesCursor;
import io.dure.backup.store.Workers;
import io.dure.base.PartitionId;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.metadata.backup.TimeSection;
import io.dure.model.Chunk;
import io.dure.runtime.loop.Async;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Builds the index of timestamps for the spans that lack one, such as those of an earlier release,
 * from the keys of their chunks. Other records enter the index when they are verified. Confined to
 * the home event loop.
 *
 * <p>The index of a span has four sections and one more per 1,000 chunks, up to 128. Restore points
 * include the indexes if they have at most 25,000 sections in total.
 */
final class TimeIndexer {
  /** After these, the progress is committed, and the next partition has its turn. */
  private static final int CHUNKS_PER_STEP = 10_000;

  private final BackupServices services;

  /** The partitions whose step has failed, or has found only gaps. */
  private final Set<PartitionId> postponed = new HashSet<>();

  TimeIndexer(BackupServices services) {
    this.services = services;
  }

  void retryPostponed() {
    postponed.clear();
  }

  /** Returns whether an index has grown. Never fails, because a lookup also works without one. */
  Async<Boolean> step(PartitionId id, int epoch) {
    RemoteRange range = services.image().backup().remoteOf(id);
    if (postponed.contains(id)
        || range.spans().stream().allMatch(it -> it.indexedEnd() == it.end())) {
      return Async.of(false);
    }
    postponed.add(id);
    return services
        .work(Workers.Lane.UPLOAD, () -> range.map(it -> extend(id, it)))
        .then(next ->
            next.spans().equals(range.spans())
                ? Async.of(false)
                : services
                    .setRange(id, epoch, next, Optional.empty())
                    .accept(_ -> postponed.remove(id))
                    .map(_ -> true))
        .orElse(false, _ -> {});
  }

  /** Blocks. */
  private Span extend(PartitionId id, Span span) {
    var cursor = new SeriesCursor(Series.of(services::reader, services.ownUrl(), id, span));
    Span indexed = span;
    try {
      for (int i = 0; i < CHUNKS_PER_STEP && indexed.indexedEnd() < span.end(); i++) {
        Chunk chunk = cursor.at(indexed.indexedEnd()).chunk();
        indexed =
            indexed.indexing(
                new TimeSection(Math.min(chunk.end(), span.end()), chunk.maxTimestampMs(), 1));
      }
    } catch (GapException _) {
      // The index ends here, because the object may return with any timestamps.
    }
    return indexed;
  }
}
