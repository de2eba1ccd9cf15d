package io.dure.runtime.partition.replica;

import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.model.Traffic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/**
 * Counts the traffic of one event loop's partitions by topic. A topic's counters outlast its
 * replicas, because a sum that decreased when a replica moves would look like a restart.
 * Thread-safe.
 */
public final class TopicTraffic {
  private static final int MIN_TOPICS = 64;

  private static final class Counters {
    final LongAdder records = new LongAdder();
    final LongAdder appendedBytes = new LongAdder();
    final LongAdder fetchedBytes = new LongAdder();
    volatile boolean isListed;

    /** What {@link #takeNew} has returned so far. Accessed only from the event loop. */
    Traffic taken = Traffic.NONE;

    void appended(long count, long bytes) {
      records.add(count);
      appendedBytes.add(bytes);
    }

    Traffic read() {
      return new Traffic(records.sum(), appendedBytes.sum(), fetchedBytes.sum());
    }
  }

  private final Predicate<TopicId> exists;
  private final Counters total = new Counters();
  private final Map<PartitionId, Long> newlyFetched = new ConcurrentHashMap<>();
  private final Map<TopicId, Counters> topics = new ConcurrentHashMap<>();

  /** The topics with traffic that {@link #takeNew} has not returned. */
  private final Set<TopicId> listed = ConcurrentHashMap.newKeySet();

  /** The number of topics at which those that no longer exist are removed. */
  private volatile int cleanupSize = MIN_TOPICS;

  TopicTraffic(Predicate<TopicId> exists) {
    this.exists = exists;
  }

  public void appended(TopicId topic, long records, long bytes) {
    total.appended(records, bytes);
    Counters counters = of(topic);
    counters.appended(records, bytes);
    list(topic, counters);
  }

  public void fetched(PartitionId partition, long bytes) {
    total.fetchedBytes.add(bytes);
    Counters counters = of(partition.topic());
    counters.fetchedBytes.add(bytes);
    list(partition.topic(), counters);
    newlyFetched.merge(partition, bytes, Long::sum);
  }

  private void list(TopicId topic, Counters counters) {
    if (!counters.isListed) {
      counters.isListed = true;
      listed.add(topic);
    }
  }

  /** Passes on the traffic of each topic since the last call. Only for the event loop. */
  public void takeNew(BiConsumer<TopicId, Traffic> to) {
    for (TopicId topic : List.copyOf(listed)) {
      listed.remove(topic);
      Counters counters = topics.get(topic);
      if (counters != null) {
        counters.isListed = false; // before the reading, so that later traffic lists it again
        Traffic now = counters.read();
        to.accept(topic, now.minus(counters.taken));
        counters.taken = now;
      }
    }
  }

  /** Returns the bytes that were fetched from a partition since the last call. */
  public long takeFetched(PartitionId partition) {
    return Objects.requireNonNullElse(newlyFetched.remove(partition), 0L);
  }

  /** Drops the counts of {@link #takeFetched} for the partitions that have left this loop. */
  public void retainFetched(Set<PartitionId> hosted) {
    newlyFetched.keySet().retainAll(hosted);
  }

  private Counters of(TopicId topic) {
    Counters known = topics.get(topic);
    if (known != null) {
      return known;
    }
    if (topics.size() >= cleanupSize) {
      topics.keySet().removeIf(exists.negate());
      listed.removeIf(exists.negate());
      cleanupSize = 2 * topics.size() + MIN_TOPICS;
    }
    return topics.computeIfAbsent(topic, _ -> new Counters());
  }

  /** Returns the traffic of all topics, including those that no longer exist. */
  public Traffic total() {
    return total.read();
  }

  /** Adds the traffic of each topic to a sum. */
  public void addTo(Map<TopicId, Traffic> sum) {
    topics.forEach((topic, counters) -> sum.merge(topic, counters.read(), Traffic::plus));
  }
}
