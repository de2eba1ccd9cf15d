package io.dure.mirror.coordinator;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.mirror.core.SourceRange;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.source.CopiedGroupSettings;
import io.dure.mirror.source.Source;
import io.dure.mirror.source.SourceMetadata;
import io.dure.mirror.source.SourcePartition;
import io.dure.rpc.MirrorRequest;
import io.dure.runtime.loop.Loop;
import io.dure.security.Acl;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/** A source with two brokers, whose state the test sets. */
final class FakeSource implements Source {
  static final Endpoint FIRST = new Endpoint("127.0.0.1", 1);
  static final Endpoint SECOND = new Endpoint("127.0.0.1", 2);

  final Map<String, SourceMetadata.Topic> topics = new TreeMap<>();
  final Map<String, Map<String, SettingValue>> settings = new TreeMap<>();
  final Map<SourcePartition, SourceRange> ranges = new HashMap<>();
  final Map<String, Group> groups = new TreeMap<>();
  final Map<String, GroupOffsets> groupOffsets = new TreeMap<>();
  final Map<String, Map<String, SettingValue>> groupSettings = new TreeMap<>();
  final List<Acl> acls = new ArrayList<>();

  /** The topics that only the second broker knows. The first answers all other queries. */
  final Set<String> unknownToFirst = new HashSet<>();

  /** The topics that the mirror may not describe. */
  final Set<String> denied = new HashSet<>();

  /** By group, the partitions whose first offset is pending. Kafka reports them only if named. */
  final Map<String, Set<SourcePartition>> firstPending = new HashMap<>();

  /** The names of the queries that fail. */
  final Set<String> failing = new HashSet<>();

  /** The groups that the user may not describe. Kafka omits them from its list. */
  final Set<String> deniedGroups = new HashSet<>();

  /** Runs when group offsets are about to be read. */
  Runnable beforeRead = () -> {};

  final Map<String, String> brokerSettings = new HashMap<>();
  final Map<SourcePartition, OrphanedTransaction> orphans = new HashMap<>();

  int queries;
  private final Loop loop;
  private int topicIds;

  FakeSource(Loop loop) {
    this.loop = loop;
  }

  /** Creates or replaces a topic, with partitions that end at the given offsets. */
  void create(String name, long... ends) {
    topics.put(
        name,
        new SourceMetadata.Topic(name, new TopicId(new UUID(9, ++topicIds)), false, List.of()));
    settings.put(
        name,
        new HashMap<>(
            Map.of(
                "retention.ms", new SettingValue("-1", false),
                "cleanup.policy", new SettingValue("delete", false))));
    Arrays.stream(ends).forEach(end -> addPartition(name, end));
  }

  void addPartition(String name, long end) {
    SourceMetadata.Topic topic = topics.get(name);
    var leaders = new ArrayList<>(topic.leaders());
    writeTo(name, leaders.size(), end);
    leaders.add(Optional.of(new SourceMetadata.Leader(FIRST, 1)));
    topics.put(name, new SourceMetadata.Topic(name, topic.id(), false, leaders));
  }

  void writeTo(String topic, int partition, long end) {
    ranges.put(new SourcePartition(topic, partition), new SourceRange(0, end, end));
  }

  /** Sets the group's only offset, which is for the first partition of the topic. */
  void commit(String group, String topic, long offset) {
    groups.putIfAbsent(group, new Group(group, "classic", false));
    groupOffsets.put(
        group,
        new GroupOffsets(
            Map.of(new SourcePartition(topic, 0), new MirrorRequest.CopiedOffset(offset, "m")),
            Set.of()));
  }

  void setActive(String group, boolean active) {
    groups.put(group, new Group(group, "classic", active));
  }

  private <T> SourceResult<T> result(String query, T value) {
    return failing.contains(query)
        ? new SourceResult.Failed<>("no " + query)
        : new SourceResult.Ok<>(value);
  }

  private <T> void reply(Consumer<T> done, T value) {
    queries++;
    loop.schedule(1, () -> done.accept(value));
  }

  @Override
  public SourceLink link() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void metadata(Optional<Set<String>> names, Consumer<SourceResult<SourceMetadata>> done) {
    metadataFrom(FIRST, names, done);
  }

  @Override
  public void metadataFrom(
      Endpoint broker, Optional<Set<String>> names, Consumer<SourceResult<SourceMetadata>> done) {
    var known = new TreeMap<>(topics);
    if (broker.equals(FIRST)) {
      known.keySet().removeAll(unknownToFirst);
    }
    known.keySet().removeAll(denied);
    var absent = new TreeMap<String, SourceMetadata.Absence>();
    for (String name : names.orElse(Set.of())) {
      if (!known.containsKey(name)) {
        absent.put(
            name,
            denied.contains(name)
                ? SourceMetadata.Absence.DENIED
                : SourceMetadata.Absence.NONEXISTENT);
      }
    }
    reply(
        done,
        result(
            "metadata", new SourceMetadata("source", Map.of(1, FIRST, 2, SECOND), known, absent)));
  }

  @Override
  public void offsets(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Boundary boundary,
      Consumer<Map<SourcePartition, SourceResult<Long>>> done) {
    Map<SourcePartition, SourceResult<Long>> offsets = new HashMap<>();
    for (SourcePartition partition : partitions) {
      SourceRange range = ranges.get(partition);
      if (range == null) {
        offsets.put(partition, new SourceResult.Failed<>("no leader"));
        continue;
      }
      long offset =
          switch (boundary) {
            case LOG_START -> range.start();
            case HIGH_WATERMARK -> range.highWatermark();
            case LAST_STABLE -> range.lastStable();
          };
      offsets.put(partition, result("offsets", offset));
    }
    reply(done, offsets);
  }

  @Override
  public void settingsOf(
      Optional<Endpoint> broker,
      Map<String, TopicId> ids,
      Consumer<Map<String, SourceResult<Map<String, SettingValue>>>> done) {
    Map<String, SourceResult<Map<String, SettingValue>>> results = new HashMap<>();
    ids.keySet()
        .forEach(name -> results.put(name, result("settings", Map.copyOf(settings.get(name)))));
    reply(done, results);
  }

  @Override
  public void brokerSettings(
      SourceMetadata metadata, Consumer<SourceResult<Map<String, String>>> done) {
    reply(done, result("brokerSettings", Map.copyOf(brokerSettings)));
  }

  @Override
  public void orphanedTransactions(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<OrphanedTransaction>>> done) {
    Map<SourcePartition, SourceResult<OrphanedTransaction>> results = new HashMap<>();
    partitions.stream()
        .filter(orphans::containsKey)
        .forEach(it -> results.put(it, result("transactions", orphans.get(it))));
    reply(done, results);
  }

  @Override
  public void groups(SourceMetadata metadata, Consumer<SourceResult<List<Group>>> done) {
    reply(
        done,
        result(
            "groups",
            groups.values().stream().filter(it -> !deniedGroups.contains(it.id())).toList()));
  }

  @Override
  public void committedOffsets(
      Collection<Group> listed, Consumer<Map<String, SourceResult<GroupOffsets>>> done) {
    groupOffsets(listed, Optional.empty(), Optional.empty(), done);
  }

  @Override
  public void groupOffsets(
      Collection<Group> listed,
      Optional<Set<SourcePartition>> named,
      Optional<Long> maxStateBytes,
      Consumer<Map<String, SourceResult<GroupOffsets>>> done) {
    beforeRead.run();
    Map<String, SourceResult<GroupOffsets>> results = new HashMap<>();
    for (Group group : listed) {
      if (deniedGroups.contains(group.id())) {
        results.put(group.id(), new SourceResult.Failed<>("denied"));
        continue;
      }
      GroupOffsets all =
          groupOffsets.getOrDefault(group.id(), new GroupOffsets(Map.of(), Set.of()));
      Set<SourcePartition> pending = new HashSet<>(all.pending());
      firstPending.getOrDefault(group.id(), Set.of()).stream()
          .filter(named.orElse(Set.of())::contains)
          .forEach(pending::add);
      results.put(
          group.id(),
          result(
              "groupOffsets",
              new GroupOffsets(
                  all.committed(),
                  pending,
                  all.lags(),
                  maxStateBytes.isPresent() ? all.states() : Map.of())));
    }
    reply(done, results);
  }

  @Override
  public void groupSettings(
      Collection<Group> listed, Consumer<Map<String, SourceResult<CopiedGroupSettings>>> done) {
    Map<String, SourceResult<CopiedGroupSettings>> results = new HashMap<>();
    for (Group group : listed) {
      var own = CopiedGroupSettings.of(group, groupSettings.getOrDefault(group.id(), Map.of()));
      results.put(
          group.id(),
          group.hasSettings() ? result("groupSettings", own) : new SourceResult.Ok<>(own));
    }
    reply(done, results);
  }

  @Override
  public void acls(Consumer<SourceResult<Acls>> done) {
    reply(done, result("acls", new Acls(true, List.copyOf(acls), List.of())));
  }
}
