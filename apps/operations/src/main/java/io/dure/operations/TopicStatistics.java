package io.dure.operations;

import io.dure.base.TopicId;
import io.dure.metadata.TopicImage;
import io.dure.rpc.ConsoleRequest.Sizes;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * Measures the records, size and write rate of all topics in an image, with a few requests per
 * leader. The result is cached. Thread-safe.
 *
 * <p>Sorting a list needs a value for every row, so all topics and groups are measured with batched
 * requests, and cached for five times as long as that took, from 4 to 30 s. Time lag requires
 * reading a batch, so it is computed only for the visible groups.
 */
public final class TopicStatistics {
  private static final int MAX_PARTITIONS_PER_REQUEST = 2_000;

  /** An older measurement would give a long-term average instead of the current rate. */
  private static final long MAX_RATE_WINDOW_MS = 120_000;

  /**
   * The totals of one topic. A total is empty unless the leaders of all partitions responded.
   *
   * @param bytes the size of one replica of each partition
   * @param rate the records written per second since the previous measurement
   */
  public record Totals(OptionalLong records, OptionalLong bytes, OptionalDouble rate) {
    public static final Totals UNKNOWN =
        new Totals(OptionalLong.empty(), OptionalLong.empty(), OptionalDouble.empty());
  }

  /** The sum of the end offsets of each topic at one time. */
  private record Written(long atMs, Map<TopicId, Long> records) {}

  private final NodeView nodeView;
  private final ClusterReader reader;
  private final CachedValue<Map<TopicId, Totals>> cache;
  private volatile Written previous = new Written(0, Map.of());

  public TopicStatistics(NodeView nodeView, ClusterReader reader) {
    this.nodeView = nodeView;
    this.reader = reader;
    this.cache = new CachedValue<>(nodeView::wallMs);
  }

  /** Returns the totals by topic. Topics created in the last seconds may be missing. */
  public Map<TopicId, Totals> current() {
    return cache.get(() -> {
      var now = new Written(nodeView.wallMs(), new HashMap<>());
      Map<TopicId, Totals> totals = measure(nodeView.image().topics(), now);
      previous = now;
      return totals;
    });
  }

  /** Measures one topic, without the cache. */
  public Totals of(TopicImage topic) {
    return measure(List.of(topic), new Written(nodeView.wallMs(), new HashMap<>()))
        .getOrDefault(topic.id(), Totals.UNKNOWN);
  }

  /** Discards the cached result after a change. */
  public void invalidate() {
    cache.invalidate();
  }

  public static List<TopicPartition> partitions(TopicImage topic) {
    return IntStream.range(0, topic.partitions().size())
        .mapToObj(index -> new TopicPartition(topic.name(), index))
        .toList();
  }

  private Map<TopicId, Totals> measure(Collection<TopicImage> topics, Written now) {
    List<TopicPartition> all = topics.stream().flatMap(it -> partitions(it).stream()).toList();
    Map<TopicPartition, Long> ends = reader.offsets(all, ClusterReader.LATEST);
    // A leader that has not responded is not queried again.
    List<TopicPartition> available = all.stream().filter(ends::containsKey).toList();
    Map<TopicPartition, Long> starts = reader.offsets(available, ClusterReader.EARLIEST);
    Map<TopicPartition, Long> sizes = sizes(available);
    Map<TopicId, Totals> totals = new HashMap<>();
    for (TopicImage topic : topics) {
      List<TopicPartition> partitions = partitions(topic);
      OptionalLong start = sum(partitions, starts);
      OptionalLong end = sum(partitions, ends);
      end.ifPresent(records -> now.records().put(topic.id(), records));
      OptionalLong records =
          start.isPresent() && end.isPresent()
              ? OptionalLong.of(Math.max(0, end.getAsLong() - start.getAsLong()))
              : OptionalLong.empty();
      totals.put(topic.id(), new Totals(records, sum(partitions, sizes), rate(topic.id(), now)));
    }
    return Map.copyOf(totals);
  }

  private OptionalDouble rate(TopicId topic, Written now) {
    Long before = previous.records().get(topic);
    Long after = now.records().get(topic);
    long elapsedMs = now.atMs() - previous.atMs();
    return before == null || after == null || elapsedMs <= 0 || elapsedMs > MAX_RATE_WINDOW_MS
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.max(0, after - before) * 1e3 / elapsedMs);
  }

  private static OptionalLong sum(List<TopicPartition> keys, Map<TopicPartition, Long> values) {
    return values.keySet().containsAll(keys)
        ? OptionalLong.of(keys.stream().mapToLong(key -> values.getOrDefault(key, 0L)).sum())
        : OptionalLong.empty();
  }

  /** Returns the size of each leader's replica. Omits those whose leader does not respond. */
  public Map<TopicPartition, Long> sizes(List<TopicPartition> partitions) {
    Map<TopicPartition, Long> sizes = new HashMap<>();
    PeerConsoles.byLeader(nodeView, partitions)
        .forEach((leader, led) -> {
          for (int i = 0; i < led.size(); i += MAX_PARTITIONS_PER_REQUEST) {
            var batch = led.subList(i, Math.min(led.size(), i + MAX_PARTITIONS_PER_REQUEST));
            var response = nodeView.request(leader, new Sizes(List.copyOf(batch)));
            if (response.isEmpty()) {
              break;
            }
            sizes.putAll(response.get().bytes());
          }
        });
    return sizes;
  }
}
