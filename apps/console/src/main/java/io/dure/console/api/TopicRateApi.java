package io.dure.console.api;

import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.operations.ClusterReader;
import io.dure.operations.NodeView;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.text.JsonWriter;
import java.util.List;
import java.util.Map;

/**
 * Returns the write rate of a topic over time. The rate is derived from the offsets at the
 * boundaries of each interval, so no history is kept and it survives restarts.
 */
record TopicRateApi(NodeView nodeView, ClusterReader reader) {
  private static final int INTERVALS = 30;
  private static final long MIN_RANGE_MS = 60_000;
  private static final long DEFAULT_RANGE_MS = 3_600_000;
  private static final long MAX_RANGE_MS = 7 * 24 * 3_600_000L;

  /** After this time, the older intervals are omitted. */
  private static final long TIME_BUDGET_MS = 3_000;

  /** Lists the intervals, newest first. The list ends early if a leader does not respond. */
  Response list(Query query) {
    List<TopicPartition> partitions = TopicStatistics.partitions(TopicApi.topic(nodeView, query));
    long everyMs = query.number("range", DEFAULT_RANGE_MS, MIN_RANGE_MS, MAX_RANGE_MS) / INTERVALS;
    var json = new JsonWriter().begin().put("everyMs", everyMs).put("intervals", INTERVALS);
    json.array("samples", into -> writeSamples(into, partitions, everyMs));
    return Response.json(json.end().toString());
  }

  private void writeSamples(JsonWriter json, List<TopicPartition> partitions, long everyMs) {
    long nowMs = nodeView.wallMs();
    Map<TopicPartition, Long> ends = reader.offsets(partitions, ClusterReader.LATEST);
    if (ends.size() < partitions.size()) {
      return;
    }
    long later = 0;
    for (int i = 1; i <= INTERVALS && nodeView.wallMs() - nowMs < TIME_BUDGET_MS; i++) {
      long startMs = Math.max(0, nowMs - i * everyMs);
      Map<TopicPartition, Long> offsets = reader.offsets(partitions, startMs);
      if (offsets.size() < partitions.size()) {
        return;
      }
      long sinceStart =
          offsets.entrySet().stream()
              .filter(it -> it.getValue() >= 0)
              .mapToLong(it -> Math.max(0, ends.getOrDefault(it.getKey(), 0L) - it.getValue()))
              .sum();
      json.begin()
          .put("endMs", startMs + everyMs)
          .put("records", Math.max(0, sinceStart - later))
          .end();
      later = sinceStart;
    }
  }
}
