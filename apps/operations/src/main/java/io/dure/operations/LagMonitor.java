package io.dure.operations;

import io.dure.admin.PartitionLag;
import io.dure.admin.QueueTotals;
import io.dure.operations.GroupReader.Committed;
import io.dure.operations.GroupReader.Group;
import io.dure.rpc.AdminRequest.DescribeLagHistory;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import io.dure.rpc.QueueReport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the lag of all groups in records, with batched requests. It does so periodically on a
 * dedicated virtual thread, and whenever a page needs a more recent result. Thread-safe.
 */
public final class LagMonitor implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LagMonitor.class);

  /** The time after which the remaining share groups are not measured. */
  private static final long QUEUES_TIMEOUT_MS = 2_000;

  /** The maximum number of lagging partitions whose progress is tracked. */
  private static final int MAX_WAITING = 20_000;

  /**
   * The lag of a group on one topic.
   *
   * @param partitions the number of partitions on which the group has stored progress
   * @param complete whether the leaders of all partitions with a committed offset responded
   */
  public record TopicLag(String topic, int partitions, long records, boolean complete) {
    TopicLag plus(TopicLag other) {
      return new TopicLag(
          topic,
          partitions + other.partitions,
          records + other.records,
          complete && other.complete);
    }
  }

  /** A committed offset that has unconsumed records after it. */
  private record Position(String group, Committed committed) {}

  private final NodeView nodeView;
  private final GroupReader reader;
  private final ClusterReader cluster;
  private final LagHistory history = new LagHistory();
  private final CachedValue<Map<String, List<TopicLag>>> cache;
  private volatile Map<Position, Long> waitingSinceMs = Map.of();
  private volatile Optional<Thread> sampler = Optional.empty();
  private volatile OptionalLong startMs = OptionalLong.empty();

  LagMonitor(NodeView nodeView, GroupReader reader, ClusterReader cluster) {
    this.nodeView = nodeView;
    this.reader = reader;
    this.cluster = cluster;
    this.cache = new CachedValue<>(nodeView::wallMs);
  }

  /** Starts the periodic measurements, unless they were started before. */
  public synchronized void start() {
    if (startMs.isPresent()) {
      return;
    }
    startMs = OptionalLong.of(nodeView.wallMs());
    Thread thread = Thread.ofVirtual().name("console-lag").unstarted(this::sampleLoop);
    sampler = Optional.of(thread);
    thread.start();
  }

  private void sampleLoop() {
    while (sampler.isPresent()) {
      try {
        Thread.sleep(LagHistory.INTERVAL_MS);
        refresh();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt(); // closed
        return;
      } catch (IllegalStateException e) {
        log.debug("could not measure the lag of the groups", e);
      } catch (RuntimeException e) {
        log.warn("could not measure the lag of the groups", e);
      }
    }
  }

  /** Returns the lag by group, on the topics for which the group has stored progress. */
  public Map<String, List<TopicLag>> current() {
    return cache.get(this::measure);
  }

  /** Updates the history and the waiting times, unless the latest measurement is recent. */
  public void refresh() {
    var _ = current();
  }

  public LagHistory history() {
    return history;
  }

  /** Returns how long a group has been observed at this offset while records were waiting. */
  public long waitingMs(String group, Committed committed) {
    long nowMs = nodeView.wallMs();
    return nowMs - waitingSinceMs.getOrDefault(new Position(group, committed), nowMs);
  }

  /** Returns the observations of one group. A broker without a console starts them here. */
  public DescribeLagHistory.Response describe(DescribeLagHistory request) {
    start();
    refresh();
    long nowMs = nodeView.wallMs();
    Set<String> topics = Set.copyOf(request.topics());
    var waiting = new ArrayList<DescribeLagHistory.Waiting>();
    waitingSinceMs.forEach((position, sinceMs) -> {
      Committed at = position.committed();
      if (position.group().equals(request.groupId()) && topics.contains(at.topic())) {
        waiting.add(
            new DescribeLagHistory.Waiting(
                at.topic(), at.partition(), at.offset(), nowMs - sinceMs));
      }
    });
    return new DescribeLagHistory.Response(
        history.of(request.groupId(), topics::contains), waiting, observedMs());
  }

  /** Returns the time since {@link #start}. */
  public long observedMs() {
    return nodeView.wallMs() - startMs.orElseThrow();
  }

  void invalidate() {
    cache.invalidate();
  }

  /** Returns the groups of all live brokers. */
  public GroupReader.Listing list() {
    return reader.list();
  }

  private Map<String, List<TopicLag>> measure() {
    List<Group> groups = list().groups();
    Map<String, List<Committed>> committed =
        reader.committed(groups.stream().filter(it -> !it.isShare()).toList());
    Set<TopicPartition> partitions =
        committed.values().stream()
            .flatMap(List::stream)
            .map(Committed::topicPartition)
            .collect(Collectors.toSet());
    Map<TopicPartition, Long> ends = cluster.offsets(partitions, ClusterReader.LATEST);
    Set<TopicPartition> behind =
        committed.values().stream()
            .flatMap(List::stream)
            .filter(it -> it.offset() < ends.getOrDefault(it.topicPartition(), 0L))
            .map(Committed::topicPartition)
            .collect(Collectors.toSet());
    Map<TopicPartition, Long> starts = cluster.offsets(behind, ClusterReader.EARLIEST);
    long nowMs = nodeView.wallMs();

    Map<String, List<TopicLag>> lags = new TreeMap<>();
    Map<Position, Long> waiting = new HashMap<>();
    // Otherwise a group would be stuck from the moment at which its consumers start.
    Set<String> idle =
        groups.stream().filter(Group::isEmpty).map(Group::id).collect(Collectors.toSet());
    committed.forEach((group, offsets) -> {
      Map<String, TopicLag> topics = new TreeMap<>();
      for (Committed each : offsets) {
        Optional<PartitionLag> known =
            PartitionLag.of(
                Optional.of(each.offset()),
                Optional.ofNullable(starts.get(each.topicPartition())),
                Optional.ofNullable(ends.get(each.topicPartition())));
        long lag = known.map(PartitionLag::records).orElse(0L);
        topics.merge(
            each.topic(), new TopicLag(each.topic(), 1, lag, known.isPresent()), TopicLag::plus);
        if (lag > 0 && !idle.contains(group) && waiting.size() < MAX_WAITING) {
          var position = new Position(group, each);
          waiting.put(position, waitingSinceMs.getOrDefault(position, nowMs));
        }
      }
      lags.put(group, List.copyOf(topics.values()));
    });
    lags.putAll(queues(groups.stream().filter(Group::isShare).toList()));
    waitingSinceMs = waiting;
    history.add(nowMs, lags);
    return Map.copyOf(lags);
  }

  private Map<String, List<TopicLag>> queues(List<Group> groups) {
    long deadlineMs = nodeView.wallMs() + QUEUES_TIMEOUT_MS;
    Map<String, List<TopicLag>> lags = new HashMap<>();
    for (int i = 0; i < groups.size() && nodeView.wallMs() <= deadlineMs; i++) {
      String group = groups.get(i).id();
      try {
        Map<String, TopicLag> topics = new TreeMap<>();
        for (QueueReport.Partition each : reader.queue(group).partitions()) {
          QueueTotals totals = QueueTotals.of(each);
          topics.merge(
              each.topic(),
              new TopicLag(each.topic(), 1, totals.lag(), totals.unmeasured() == 0),
              TopicLag::plus);
        }
        lags.put(group, List.copyOf(topics.values()));
      } catch (ClusterClient.Rejected e) {
        log.debug("the lag of a share group is unknown: {}", e.getMessage());
      }
    }
    return lags;
  }

  @Override
  public void close() {
    Optional<Thread> running = sampler;
    sampler = Optional.empty();
    running.ifPresent(Thread::interrupt);
  }
}
