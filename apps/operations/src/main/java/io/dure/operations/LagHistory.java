package io.dure.operations;

import io.dure.model.LagPoint;
import io.dure.operations.LagMonitor.TopicLag;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The recent lag of groups. Each topic of a group has its own series, so that a trend can exclude
 * the topics that a user may not describe. Thread-safe.
 */
public final class LagHistory {
  static final long INTERVAL_MS = 30_000;
  static final int MAX_SAMPLES = 60;

  /** The maximum number of pairs of group and topic. Further pairs have no history. */
  static final int MAX_SERIES = 5_000;

  private static final class Series {
    /** The lag in each slot; negative if it was not measured. */
    final long[] lags = new long[MAX_SAMPLES];

    /** The number of partitions that the lags cover. */
    private int partitions;

    Series() {
      Arrays.fill(lags, -1);
    }

    /** Discards the lags of other partitions, which cannot be compared with later ones. */
    void add(int slot, TopicLag lag) {
      if (partitions != lag.partitions()) {
        partitions = lag.partitions();
        Arrays.fill(lags, -1);
      }
      if (lags[slot] < 0 && lag.complete()) {
        lags[slot] = lag.records();
      }
    }

    boolean isEmpty() {
      return Arrays.stream(lags).allMatch(lag -> lag < 0);
    }
  }

  private final long[] timesMs = new long[MAX_SAMPLES];
  private final Map<String, Map<String, Series>> byGroup = new HashMap<>();
  private long samples;

  /**
   * Adds a sample if the interval has elapsed. Otherwise only completes the latest sample, so that
   * a new group has a first point immediately.
   */
  synchronized void add(long nowMs, Map<String, List<TopicLag>> lags) {
    if (samples == 0 || Math.abs(nowMs - timesMs[slot(samples - 1)]) >= INTERVAL_MS) {
      int next = slot(samples++);
      timesMs[next] = nowMs;
      for (Map<String, Series> topics : byGroup.values()) {
        topics.values().forEach(series -> series.lags[next] = -1);
        topics.values().removeIf(Series::isEmpty);
      }
      byGroup.values().removeIf(Map::isEmpty);
    }
    int slot = slot(samples - 1);
    int count = byGroup.values().stream().mapToInt(Map::size).sum();
    for (var group : lags.entrySet()) {
      for (TopicLag lag : group.getValue()) {
        Series series = byGroup.getOrDefault(group.getKey(), Map.of()).get(lag.topic());
        if (series == null && count < MAX_SERIES) {
          series = new Series();
          byGroup.computeIfAbsent(group.getKey(), _ -> new HashMap<>()).put(lag.topic(), series);
          count++;
        }
        if (series != null) {
          series.add(slot, lag);
        }
      }
    }
  }

  /**
   * Returns the total lag of a group on the selected topics, oldest first. Samples in which one of
   * the topics was not measured are omitted.
   */
  public synchronized List<LagPoint> of(String group, Predicate<String> topics) {
    List<Series> selected =
        byGroup.getOrDefault(group, Map.of()).entrySet().stream()
            .filter(entry -> topics.test(entry.getKey()))
            .map(Map.Entry::getValue)
            .toList();
    List<LagPoint> points = new ArrayList<>();
    for (long i = Math.max(0, samples - MAX_SAMPLES); i < samples && !selected.isEmpty(); i++) {
      int slot = slot(i);
      if (selected.stream().allMatch(series -> series.lags[slot] >= 0)) {
        long lag = selected.stream().mapToLong(series -> series.lags[slot]).sum();
        points.add(new LagPoint(timesMs[slot], lag));
      }
    }
    return points;
  }

  private static int slot(long sample) {
    return (int) (sample % MAX_SAMPLES);
  }
}
