package io.dure.sim.backup;

import io.dure.backup.SteppedDownloads;
import io.dure.backup.format.Keys;
import io.dure.backup.read.GapException;
import io.dure.backup.read.Series;
import io.dure.backup.store.BucketReader;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.log.format.LogRecord;
import io.dure.metadata.backup.RemoteRange;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.Chunk;
import io.dure.model.PartitionBackup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Offsets that a restore point or a remote range requires to be readable.
 *
 * @param homeUrl the backup that a reader tries first
 */
record Need(PartitionId partition, String homeUrl, Span span) {
  /** Returns the spans of a cluster's committed ranges. */
  static List<Need> ofRanges(Deployment site) {
    return site.image().backup().remote().values().stream()
        .flatMap(it -> of(it.partition(), site.url(), it.range()))
        .toList();
  }

  static Stream<Need> of(PartitionId partition, String homeUrl, RemoteRange range) {
    return range.spans().stream()
        .filter(it -> it.from() < it.end())
        .map(it -> new Need(partition, homeUrl, it));
  }

  /** Returns the tiered records of a point. */
  static List<Need> ofSpans(StoredPoint stored) {
    Map<PartitionId, RemoteRange> ranges = stored.point().ranges();
    return partitionsOf(stored)
        .flatMap(it -> of(it, stored.url(), ranges.getOrDefault(it, RemoteRange.NONE)))
        .toList();
  }

  /** Returns the records of a point that were on the disks. */
  static List<Need> ofLogs(StoredPoint stored) {
    Map<PartitionId, PartitionBackup> all = stored.point().partitions();
    List<Need> needs = new ArrayList<>();
    for (PartitionId id : partitionsOf(stored).toList()) {
      PartitionBackup log = Objects.requireNonNull(all.get(id));
      log.last()
          .filter(_ -> log.start() < log.end())
          .map(it -> new Need(id, stored.url(), Span.of("", it, log.start(), log.end(), 0, -1)))
          .ifPresent(needs::add);
    }
    return needs;
  }

  private static Stream<PartitionId> partitionsOf(StoredPoint stored) {
    return stored.point().topics().stream()
        .filter(it -> !stored.isPurged(it.id()))
        .flatMap(it ->
            IntStream.range(0, it.partitions().size()).mapToObj(i -> new PartitionId(it.id(), i)));
  }

  /** Returns whether a reader of these offsets may use a chunk, at least for its footer. */
  boolean mayUse(Keys.ChunkKey key) {
    Chunk chunk = key.chunk();
    TopicId topic = key.partition().topic();
    boolean isInSeries =
        (topic.equals(partition.topic()) && chunk.series().equals(span.last().series()))
            || span.origins().stream()
                .anyMatch(it -> it.topic().equals(topic) && it.series().equals(chunk.series()));
    return isInSeries
        && key.partition().index() == partition.index()
        && chunk.end() > span.from()
        && chunk.from() < span.last().end();
  }

  private Series series(Function<String, BucketReader> buckets) {
    return Series.of(buckets, Optional.of(homeUrl), partition, span);
  }

  /** Reads the records with the production reader. */
  List<LogRecord> read(Function<String, BucketReader> buckets) {
    return new SteppedDownloads()
        .read(series(buckets), span.from(), span.end()).stream()
            .flatMap(it -> LogRecord.in(it).stream())
            .filter(it -> span.from() <= it.offset() && it.offset() < span.end())
            .toList();
  }

  boolean isReadable(Function<String, BucketReader> buckets) {
    try {
      new SteppedDownloads().read(series(buckets), span.from(), span.end());
      return true;
    } catch (GapException _) {
      return false;
    }
  }
}
