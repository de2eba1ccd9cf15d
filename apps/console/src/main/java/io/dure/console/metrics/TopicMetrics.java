package io.dure.console.metrics;

import io.dure.base.TopicId;
import io.dure.console.node.LocalNode.LocalReplica;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.Traffic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The series of the topics that have replicas or traffic on this broker. */
final class TopicMetrics {
  static final int MAX_TOPICS = 200;

  /**
   * @param hasReplicas false also if the event loops have not listed them in time
   */
  private record Usage(String topic, boolean hasReplicas, long sizeBytes, Traffic traffic) {
    long movedBytes() {
      return traffic.appendedBytes() + traffic.fetchedBytes();
    }
  }

  private TopicMetrics() {}

  static void add(
      Series page, ClusterImage image, List<LocalReplica> replicas, Map<TopicId, Traffic> traffic) {
    Map<TopicId, Long> sizes = new HashMap<>();
    replicas.forEach(it -> sizes.merge(it.partition().topic(), it.sizeBytes(), Long::sum));
    Set<TopicId> ids = new HashSet<>(sizes.keySet());
    ids.addAll(traffic.keySet());
    List<Usage> all = new ArrayList<>();
    long deletedBytes = 0;
    for (TopicId id : ids) {
      Optional<TopicImage> topic = image.forClients().topic(id);
      long bytes = sizes.getOrDefault(id, 0L);
      Traffic moved = traffic.getOrDefault(id, Traffic.NONE);
      topic.ifPresent(it -> all.add(new Usage(it.name(), sizes.containsKey(id), bytes, moved)));
      deletedBytes += topic.isEmpty() ? bytes : 0;
    }
    Set<Usage> selected = select(all);
    var size =
        page.labelled(
            "dure_topic_size_bytes", "Size of a topic's replicas on this broker", "topic");
    selected.stream()
        .filter(Usage::hasReplicas)
        .forEach(it -> size.set(it.topic(), (double) it.sizeBytes()));
    page.counters(
        "dure_topic_records_appended",
        "Records appended to a topic as leader",
        "topic",
        each(selected, Traffic::records));
    page.counters(
        "dure_topic_appended_bytes",
        "Bytes of record batches appended to a topic as leader",
        "topic",
        each(selected, Traffic::appendedBytes));
    page.counters(
        "dure_topic_fetched_bytes",
        "Bytes of a topic's record batches fetched by consumers",
        "topic",
        each(selected, Traffic::fetchedBytes));
    page.gauge(
        "dure_topics_omitted",
        "Topics on this broker that have no series, because there are too many",
        all.size() - selected.size());
    page.gauge(
        "dure_deleted_topics_bytes",
        "Size of the replicas of deleted topics that are still on this broker",
        (double) deletedBytes);
  }

  /** Takes the largest topics, and then the busiest, which a short retention can keep small. */
  private static Set<Usage> select(List<Usage> all) {
    Comparator<Usage> bySize =
        Comparator.comparingLong(Usage::sizeBytes).reversed().thenComparing(Usage::topic);
    Comparator<Usage> byTraffic =
        Comparator.comparingLong(Usage::movedBytes).reversed().thenComparing(bySize);
    return Stream.concat(
            all.stream().sorted(bySize).limit(MAX_TOPICS / 2), all.stream().sorted(byTraffic))
        .distinct()
        .limit(MAX_TOPICS)
        .collect(Collectors.toSet());
  }

  private static Map<String, Long> each(Set<Usage> topics, ToLongFunction<Traffic> counter) {
    return topics.stream()
        .collect(Collectors.toMap(Usage::topic, it -> counter.applyAsLong(it.traffic())));
  }
}
