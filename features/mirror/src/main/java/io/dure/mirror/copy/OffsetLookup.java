package io.dure.mirror.copy;

import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Looks up the source's offsets for partitions that begin to copy, or whose fetch offset is out of
 * range. The error does not say on which side of the range the offset is.
 */
final class OffsetLookup {
  private final Source source;
  private final SourceMetadata metadata;

  /** The fetch offset of each partition when the lookup began. */
  private final Map<Route, Optional<Long>> routes = new LinkedHashMap<>();

  private final Optional<DeletedRecords> deleted;
  private final List<DeletedRecords.Overtaken> overtaken = new ArrayList<>();

  /**
   * Prepares a lookup.
   *
   * @param deleted empty if deleted records always stop a partition
   */
  OffsetLookup(
      Source source,
      SourceMetadata metadata,
      List<Route> waiting,
      Optional<DeletedRecords> deleted) {
    this.deleted = deleted;
    this.source = source;
    this.metadata = metadata;
    waiting.forEach(route -> routes.put(route, route.copier.copy().fetchOffset()));
  }

  void run(Runnable then) {
    List<SourcePartition> all = routes.keySet().stream().map(it -> it.copier.onSource()).toList();
    source.offsets(
        metadata,
        all,
        Source.Boundary.LOG_START,
        starts ->
            source.offsets(
                metadata,
                all,
                Source.Boundary.HIGH_WATERMARK,
                ends -> {
                  routes.forEach((route, offset) -> {
                    if (route.copier.isReady()
                        && offset.equals(route.copier.copy().fetchOffset())) {
                      SourcePartition partition = route.copier.onSource();
                      Objects.requireNonNull(starts.get(partition))
                          .handle(
                              start ->
                                  Objects.requireNonNull(ends.get(partition))
                                      .handle(end -> apply(route, start, end), route::fail),
                              route::fail);
                    }
                  });
                  deleted
                      .filter(_ -> !overtaken.isEmpty())
                      .ifPresentOrElse(it -> it.run(overtaken, then), then);
                }));
  }

  private void apply(Route route, long start, long end) {
    if (deleted.isPresent() && route.copier.copy().lacksRecordsBefore(start)) {
      overtaken.add(
          new DeletedRecords.Overtaken(
              route, route.copier.copy().fetchOffset().orElseThrow(), start));
      return;
    }
    route.onLookedUp();
    route.copier.update(copy -> {
      if (copy.fetchOffset().isEmpty()) {
        copy.beginAt(start);
      } else {
        copy.onOutOfRange(start, end);
      }
    });
  }
}
