package io.dure.mirror.copy;

import io.dure.base.Endpoint;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.FetchQuery;
import io.dure.mirror.source.MirrorServices;
import io.dure.mirror.source.SourcePartition;
import io.dure.model.CopyStop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds by bisection the partition whose next batch is too large to be received, and stops it. A
 * response is rejected by its length, which does not identify the partition.
 */
record LargeBatchSearch(
    MirrorServices services, Fetcher.Owner owner, Endpoint broker, Runnable done) {
  /** Searches partitions whose common response was too large. */
  void run(List<Route> suspects) {
    List<Route> half = suspects.subList(0, (suspects.size() + 1) / 2);
    Map<SourcePartition, FetchQuery.Position> positions = new LinkedHashMap<>();
    half.forEach(it -> it.position().ifPresent(at -> positions.put(it.copier.onSource(), at)));
    if (suspects.isEmpty()) {
      done.run();
      return;
    }
    new FetchQuery(positions, 1, false)
        .send(
            services,
            owner.source(),
            broker,
            result -> {
              if (!(result instanceof SourceResult.Failed<?> failure)) {
                run(suspects.subList(half.size(), suspects.size()));
              } else if (failure.tooLarge() && half.size() > 1) {
                run(half);
              } else {
                if (failure.tooLarge()) {
                  positions.values().forEach(at -> stop(half.getFirst(), at, failure.reason()));
                }
                done.run();
              }
            });
  }

  private static void stop(Route route, FetchQuery.Position at, String reason) {
    String detail =
        "The batch at offset %d is too large to be received from %s."
            .formatted(at.offset(), reason);
    if (route.position().equals(Optional.of(at))) {
      route.copier.update(
          it -> it.stop(new CopyStop(CopyStop.Cause.INVALID_BATCH, at.offset(), detail)));
    }
  }
}
