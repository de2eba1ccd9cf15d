package io.dure.mirror.coordinator;

import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Reads the {@link SourceRange} of partitions. */
public final class RangeReader {
  private RangeReader() {}

  /**
   * Looks up the offsets, in the order of the components, so that a last stable offset below the
   * high watermark proves an open transaction. The result has an entry for each partition.
   */
  public static void read(
      Source source,
      SourceMetadata metadata,
      List<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<SourceRange>>> done) {
    Map<SourcePartition, List<Long>> offsets = new HashMap<>();
    Map<SourcePartition, SourceResult<SourceRange>> ranges = new HashMap<>();
    BiConsumer<SourcePartition, SourceResult<Long>> add =
        (partition, result) ->
            result.handle(
                offset -> offsets.computeIfAbsent(partition, _ -> new ArrayList<>()).add(offset),
                reason -> ranges.put(partition, new SourceResult.Failed<>(reason)));
    Tasks.run(
        List.of(
            Source.Boundary.LOG_START, Source.Boundary.HIGH_WATERMARK, Source.Boundary.LAST_STABLE),
        1,
        (boundary, next) ->
            source.offsets(
                metadata,
                partitions.stream().filter(it -> !ranges.containsKey(it)).toList(),
                boundary,
                results -> {
                  results.forEach(add);
                  next.run();
                }),
        () -> {
          offsets.forEach((partition, it) ->
              ranges.computeIfAbsent(
                  partition,
                  _ -> new SourceResult.Ok<>(new SourceRange(it.get(0), it.get(1), it.get(2)))));
          done.accept(ranges);
        });
  }
}
