package io.dure.operations;

import io.dure.admin.LagDiagnosis;
import io.dure.admin.PartitionLag;
import io.dure.admin.StreamsDescription;
import io.dure.base.NodeId;
import io.dure.model.LagProblem;
import io.dure.rpc.ConsoleRequest.Backlog;
import io.dure.rpc.ConsoleRequest.Backlogs;
import io.dure.rpc.ConsoleRequest.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the lag of groups, in records and as the age of the oldest unconsumed record. Queries
 * coordinators and leaders, and caches each group's result for a few seconds. Thread-safe.
 */
public final class GroupLag {
  private static final int MAX_CACHED_GROUPS = 500;

  /** The maximum number of partitions in one request to a leader. */
  private static final int MAX_PARTITIONS_PER_REQUEST = 200;

  /** The time after which the groups with the smallest lag are not examined for problems. */
  private static final long PROBLEMS_TIMEOUT_MS = 2_000;

  private final NodeView nodeView;
  private final CachedValue<LagProblems> problems;
  private final GroupReader reader;
  private final LagMonitor monitor;

  /** The key includes the state and the coordinator, so a change of either causes a reload. */
  private final Map<GroupReader.Group, Cached> cached =
      new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<GroupReader.Group, Cached> eldest) {
          return size() > MAX_CACHED_GROUPS;
        }
      };

  /** The recent results for one group. */
  private record Cached(
      CachedValue<List<Lag>> lags,
      CachedValue<List<Uncommitted>> uncommitted,
      CachedValue<GroupReader.Described> described) {
    Cached(LongSupplier wallMs) {
      this(new CachedValue<>(wallMs), new CachedValue<>(wallMs), new CachedValue<>(wallMs));
    }
  }

  /**
   * @param client the broker's own client, because all users share the results
   */
  public GroupLag(NodeView nodeView, ClusterClient client) {
    this.nodeView = nodeView;
    this.problems = new CachedValue<>(nodeView::wallMs);
    this.reader = new GroupReader(nodeView, client);
    this.monitor = new LagMonitor(nodeView, reader, new ClusterReader(nodeView, client));
  }

  /** Returns the reader, whose results are not cached. */
  public GroupReader reader() {
    return reader;
  }

  /** Returns the monitor of all groups, which has less detail but keeps a history. */
  public LagMonitor monitor() {
    return monitor;
  }

  private synchronized Cached cached(GroupReader.Group group) {
    return cached.computeIfAbsent(group, _ -> new Cached(nodeView::wallMs));
  }

  /** Discards the cached results after the group has been changed. */
  public void invalidate(GroupReader.Group group) {
    synchronized (this) {
      cached.keySet().removeIf(each -> each.id().equals(group.id()));
    }
    monitor.invalidate();
    problems.invalidate();
  }

  /** Returns the consumer groups that are stuck, far behind or not ready. */
  public LagProblems problems() {
    return problems.get(this::findProblems);
  }

  /** Returns the consumer groups that may have a problem, largest lag first. */
  public List<GroupReader.Group> suspects() {
    Map<String, Long> lags = new HashMap<>();
    monitor
        .current()
        .forEach(
            (group, topics) -> topics.forEach(it -> lags.merge(group, it.records(), Long::sum)));
    return monitor.list().groups().stream()
        .filter(it -> !it.isShare() && lags.getOrDefault(it.id(), 0L) > 1)
        .filter(
            it -> !it.isEmpty() || LagDiagnosis.isGrowing(monitor.history().of(it.id(), _ -> true)))
        .sorted(Comparator.comparing(it -> -lags.getOrDefault(it.id(), 0L)))
        .toList();
  }

  private LagProblems findProblems() {
    List<GroupReader.Group> suspects = suspects();
    long nowMs = nodeView.wallMs();
    var found = new ArrayList<LagProblem>();
    int examined = 0;
    for (int i = 0; i < suspects.size() && nodeView.wallMs() - nowMs < PROBLEMS_TIMEOUT_MS; i++) {
      GroupReader.Group group = suspects.get(i);
      try {
        var facts =
            GroupProgress.of(group, this, _ -> true, _ -> true).facts(group, monitor, nowMs);
        facts.problem(group.id()).ifPresent(found::add);
        examined++;
      } catch (ClusterClient.Rejected _) {
        // The coordinator has moved, so the group is reported as not examined.
      }
    }
    GroupReader.Listing listing = monitor.list();
    var notReady =
        listing.groups().stream()
            .filter(it -> it.state().equals(StreamsDescription.NOT_READY))
            .map(GroupReader.Group::id);
    return new LagProblems(
        found, suspects.size() - examined, notReady.sorted().toList(), !listing.isComplete());
  }

  public List<GroupReader.Member> members(GroupReader.Group group) {
    return describe(group).members();
  }

  /** Returns the description of a streams group, or empty for another type. */
  public Optional<StreamsDescription> streams(GroupReader.Group group) {
    return describe(group).streams();
  }

  private GroupReader.Described describe(GroupReader.Group group) {
    return cached(group).described().get(() -> reader.describe(group));
  }

  /**
   * The lag on one partition.
   *
   * @param end the high watermark, or -1 if the leader did not respond
   * @param seconds the age of the oldest unconsumed record; 0 if there is no lag, -1 if unknown
   */
  public record Lag(
      String topic, int partition, long committed, long start, long end, double seconds) {
    /** Returns the number of unconsumed records, or -1 if unknown. */
    public long records() {
      return end < 0 ? -1 : PartitionLag.of(committed, start, end).records();
    }

    /** Returns the number of records that are known to have been deleted unread. */
    public long deleted() {
      return PartitionLag.of(committed, start, Math.max(0, end)).deleted();
    }
  }

  /**
   * A partition without a committed offset, so its lag is unknown. It is assigned to a member, is
   * an input of a streams group, or may have records in a topic for which the group has offsets.
   *
   * @param end as in {@link Lag}
   */
  public record Uncommitted(String topic, int partition, long end) {}

  /** Returns the lag on each partition for which the group has committed an offset. */
  public List<Lag> of(GroupReader.Group group) {
    long nowMs = nodeView.wallMs();
    return cached(group).lags().get(() -> measure(reader.committed(group), nowMs));
  }

  /** Returns the partitions without a committed offset, sorted by topic and partition. */
  public List<Uncommitted> uncommitted(GroupReader.Group group) {
    long nowMs = nodeView.wallMs();
    Set<TopicPartition> committed =
        of(group).stream()
            .map(each -> new TopicPartition(each.topic(), each.partition()))
            .collect(Collectors.toSet());
    return cached(group).uncommitted().get(() -> findUncommitted(group, committed, nowMs)).stream()
        .filter(each -> !committed.contains(new TopicPartition(each.topic(), each.partition())))
        .toList();
  }

  private List<Uncommitted> findUncommitted(
      GroupReader.Group group, Set<TopicPartition> committed, long nowMs) {
    Set<TopicPartition> inputs =
        Stream.concat(
                members(group).stream().map(GroupReader.Member::partitions),
                streams(group).stream().map(StreamsDescription::inputPartitions))
            .flatMap(partitions -> partitions.entrySet().stream())
            .flatMap(topic ->
                topic.getValue().stream().map(index -> new TopicPartition(topic.getKey(), index)))
            .collect(Collectors.toSet());
    Stream<TopicPartition> consumed =
        committed.stream()
            .map(TopicPartition::topic)
            .distinct()
            .flatMap(name -> nodeView.image().topic(name).stream())
            .flatMap(topic ->
                IntStream.range(0, topic.partitions().size())
                    .mapToObj(index -> new TopicPartition(topic.name(), index)));
    List<GroupReader.Committed> ends =
        Stream.concat(inputs.stream(), consumed)
            .distinct()
            .filter(each -> !committed.contains(each))
            // For an offset past the end, the leader returns the end offset without reading a
            // record.
            .map(each -> new GroupReader.Committed(each.topic(), each.partition(), Long.MAX_VALUE))
            .filter(this::exists)
            .toList();
    return measure(ends, nowMs).stream()
        .filter(
            it -> it.end() != 0 || inputs.contains(new TopicPartition(it.topic(), it.partition())))
        .map(each -> new Uncommitted(each.topic(), each.partition(), each.end()))
        .sorted(Comparator.comparing(Uncommitted::topic).thenComparingInt(Uncommitted::partition))
        .toList();
  }

  /**
   * Returns whether the partition exists. Assignments of classic groups are written by clients and
   * may contain anything.
   */
  private boolean exists(GroupReader.Committed each) {
    return nodeView
        .image()
        .topic(each.topic())
        .filter(topic -> each.partition() >= 0 && each.partition() < topic.partitions().size())
        .isPresent();
  }

  private List<Lag> measure(List<GroupReader.Committed> committed, long nowMs) {
    Map<NodeId, List<GroupReader.Committed>> byLeader = new LinkedHashMap<>();
    for (GroupReader.Committed each : committed) {
      PeerConsoles.leader(nodeView, each.topic(), each.partition())
          .ifPresent(leader -> byLeader.computeIfAbsent(leader, _ -> new ArrayList<>()).add(each));
    }
    Map<TopicPartition, Backlog> backlogs = new HashMap<>();
    byLeader.forEach((leader, all) -> {
      for (int i = 0; i < all.size(); i += MAX_PARTITIONS_PER_REQUEST) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        all.subList(i, Math.min(all.size(), i + MAX_PARTITIONS_PER_REQUEST))
            .forEach(each ->
                offsets.put(new TopicPartition(each.topic(), each.partition()), each.offset()));
        nodeView
            .request(leader, new Backlogs(offsets))
            .ifPresent(response -> backlogs.putAll(response.backlogs()));
      }
    });
    return committed.stream().map(each -> lag(each, backlogs, nowMs)).toList();
  }

  private static Lag lag(
      GroupReader.Committed each, Map<TopicPartition, Backlog> backlogs, long nowMs) {
    var found =
        Optional.ofNullable(backlogs.get(new TopicPartition(each.topic(), each.partition())));
    long end = found.map(Backlog::end).orElse(-1L);
    long start = found.map(Backlog::start).orElse(0L);
    double seconds = -1;
    if (found.isPresent() && PartitionLag.of(each.offset(), start, end).records() == 0) {
      seconds = 0;
    } else if (found.isPresent() && found.get().oldestMs() >= 0) {
      seconds = Math.max(0, nowMs - found.get().oldestMs()) / 1e3;
    }
    return new Lag(each.topic(), each.partition(), each.offset(), start, end, seconds);
  }
}
