package io.dure.mirror.coordinator;

import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/** Reads the {@link SourceRange} of partitions. */
public final class RangeReader {
  private static final List<Source.Boundary> BOUNDARIES =
      List.of(
          Source.Boundary.LOG_START, Source.Boundary.HIGH_WATERMARK, Source.Boundary.LAST_STABLE);

  private RangeReader() {}

  /**
   * Looks up the offsets, in the order of the components, so that a last stable offset below the
   * high watermark proves an open transaction. The result has an entry for each partition.
   */
  public static Async<Map<SourcePartition, SourceResult<SourceRange>>> read(
      Source source, SourceMetadata metadata, List<SourcePartition> partitions) {
    Map<SourcePartition, List<Long>> offsets = new HashMap<>();
    Map<SourcePartition, SourceResult<SourceRange>> ranges = new HashMap<>();
    BiConsumer<SourcePartition, SourceResult<Long>> add =
        (partition, result) ->
            result.handle(
                offset -> offsets.computeIfAbsent(partition, _ -> new ArrayList<>()).add(offset),
                reason -> ranges.put(partition, new SourceResult.Failed<>(reason)));
    return Async.each(
            BOUNDARIES,
            1,
            boundary -> {
              var readable = partitions.stream().filter(it -> !ranges.containsKey(it)).toList();
              Async<Map<SourcePartition, SourceResult<Long>>> read =
                  (done, _) -> source.offsets(metadata, readable, boundary, done);
              return read.accept(results -> results.forEach(add));
            })
        .map(_ -> {
          offsets.forEach((partition, it) ->
              ranges.computeIfAbsent(
                  partition,
                  _ -> new SourceResult.Ok<>(new SourceRange(it.get(0), it.get(1), it.get(2)))));
          return ranges;
        });
  }
}
