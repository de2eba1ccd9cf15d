package io.dure.backup.point;

import io.dure.backup.core.PointNeeds;
import io.dure.backup.core.RangeRules;
import io.dure.backup.host.BackupServices;
import io.dure.backup.read.Downloads;
import io.dure.backup.read.Gaps;
import io.dure.backup.read.Series;
import io.dure.base.PartitionId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.backup.RemoteRange.Span;
import io.dure.model.ChunkSeries;
import io.dure.runtime.loop.Async;
import io.dure.runtime.loop.Async.Unit;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The partitions that upload their local records again, because of damage or {@code backup create
 * --full}. Confined to the home event loop.
 */
final class ReplacedSeries {
  private static final int CONCURRENT_READS = 4;

  private final BackupServices services;
  private final Downloads downloads;
  private final Map<PartitionId, ChunkSeries> firstSeries = new HashMap<>();

  ReplacedSeries(BackupServices services, Downloads downloads) {
    this.downloads = downloads;
    this.services = services;
  }

  /** Returns the lowest series that each of these partitions may use. */
  Map<PartitionId, ChunkSeries> firstSeries() {
    return firstSeries;
  }

  /** Excludes a series and all earlier ones from new points, and returns whether that is new. */
  boolean add(PartitionId partition, ChunkSeries series) {
    var next = new ChunkSeries(series.number() + 1, 0);
    boolean isNew =
        services.image().partition(partition).isPresent()
            && next.compareTo(firstSeries.getOrDefault(partition, ChunkSeries.NONE)) > 0;
    if (isNew) {
      firstSeries.put(partition, next);
    }
    return isNew;
  }

  /**
   * Replaces the series of a point. A remote range has room for a limited number of series, so a
   * partition that has many reads its chunks instead, and replaces them only if they are damaged.
   */
  Async<Unit> addAll(PointNeeds point) {
    ClusterImage image = services.image();
    firstSeries.keySet().removeIf(it -> image.partition(it).isEmpty());
    Map<PartitionId, Span> toRead = new LinkedHashMap<>();
    for (PartitionId id : point.partitions().keySet()) {
      if (RangeRules.hasSpareSeries(image.backup().remoteOf(id))) {
        point.localOf(id).ifPresent(it -> add(id, it.last().series()));
      } else {
        point.localOf(id).ifPresent(it -> toRead.put(id, it));
      }
    }
    return Async.each(
        toRead.entrySet(), CONCURRENT_READS, it -> addIfDamaged(it.getKey(), it.getValue()));
  }

  private Async<Unit> addIfDamaged(PartitionId id, Span span) {
    Series series = Series.of(services.own(), id, span.last(), false);
    return Gaps.unreadable(downloads, series, span.from(), span.end())
        .accept(gaps -> gaps.forEach(it -> add(id, it.gap().series())));
  }
}
