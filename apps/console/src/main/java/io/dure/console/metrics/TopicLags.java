package io.dure.console.metrics;

import io.dure.admin.QueueTotals;
import io.dure.operations.GroupLag;
import io.dure.rpc.QueueReport;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.PriorityQueue;
import java.util.stream.Collectors;

/** Collects the lag of groups on their topics, and keeps the largest values. Not thread-safe. */
final class TopicLags {
  static final int MAX_PAIRS = 1_000;

  private static final Comparator<Lag> SMALLEST_FIRST =
      Comparator.comparingLong(Lag::records).thenComparing(Lag::group).thenComparing(Lag::topic);

  /**
   * @param uncommitted the partitions whose records are not counted, because they have no offset
   */
  private record Lag(
      String group, String topic, long records, OptionalDouble seconds, long uncommitted) {}

  private final PriorityQueue<Lag> largest = new PriorityQueue<>(SMALLEST_FIRST);
  private int omitted;

  /**
   * Adds a consumer group. A topic is omitted while the lag of one of its partitions is unknown.
   */
  void addGroup(
      String group, List<GroupLag.Lag> partitions, List<GroupLag.Uncommitted> uncommitted) {
    Map<String, Long> uncounted =
        uncommitted.stream()
            .filter(it -> it.end() != 0)
            .collect(Collectors.groupingBy(GroupLag.Uncommitted::topic, Collectors.counting()));
    partitions.stream()
        .collect(Collectors.groupingBy(GroupLag.Lag::topic))
        .forEach((topic, lags) -> {
          if (lags.stream().allMatch(it -> it.records() >= 0)) {
            long records = lags.stream().mapToLong(GroupLag.Lag::records).sum();
            OptionalDouble seconds =
                lags.stream().allMatch(it -> it.seconds() >= 0)
                    ? lags.stream().mapToDouble(GroupLag.Lag::seconds).max()
                    : OptionalDouble.empty();
            add(new Lag(group, topic, records, seconds, uncounted.getOrDefault(topic, 0L)));
          }
        });
  }

  /** Like {@link #addGroup}, for a share group. */
  void addQueue(String group, List<QueueReport.Partition> partitions) {
    partitions.stream()
        .collect(Collectors.groupingBy(QueueReport.Partition::topic))
        .forEach((topic, all) -> {
          QueueTotals totals = QueueTotals.of(all);
          if (totals.unmeasured() == 0) {
            OptionalDouble seconds =
                QueueTotals.oldestWaitingMs(all).stream().mapToDouble(ms -> ms / 1e3).findFirst();
            add(new Lag(group, topic, totals.lag(), seconds, 0));
          }
        });
  }

  private void add(Lag lag) {
    largest.add(lag);
    if (largest.size() > MAX_PAIRS) {
      largest.remove();
      omitted++;
    }
  }

  void addTo(Series page) {
    var records =
        page.labelled(
            "dure_topic_lag_records",
            "Lag of a group or queue on a topic, reported by its coordinator",
            "group",
            "topic");
    var seconds =
        page.labelled(
            "dure_topic_lag_seconds",
            "Time for which the oldest record of a topic has waited for a group or queue",
            "group",
            "topic");
    var uncommitted =
        page.labelled(
            "dure_topic_lag_uncounted_partitions",
            "Partitions with records that the lag omits, because the group has no offset for them",
            "group",
            "topic");
    for (Lag lag : largest) {
      List<String> labels = List.of(lag.group(), lag.topic());
      records.set(labels, (double) lag.records());
      lag.seconds().ifPresent(it -> seconds.set(labels, it));
      if (lag.uncommitted() > 0) {
        uncommitted.set(labels, (double) lag.uncommitted());
      }
    }
    page.gauge(
        "dure_topic_lags_omitted",
        "Pairs of a group and a topic that have no series, because there are too many",
        omitted);
  }
}
