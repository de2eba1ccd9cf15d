package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.ApiKeys;

/** A source that is queried through a link. Confined to the home event loop. */
final class LinkedSource implements Source {
  private final SourceRequests requests;
  private final Optional<String> clusterId;
  private final SourceBrokers brokers;
  private final SourceCoordinators coordinators;

  LinkedSource(SourceRequests requests, SourceBrokers brokers, Optional<String> clusterId) {
    this.requests = requests;
    this.brokers = brokers;
    this.clusterId = clusterId;
    this.coordinators = new SourceCoordinators(brokers);
  }

  @Override
  public SourceLink link() {
    return requests.link();
  }

  @Override
  public void metadata(Optional<Set<String>> topics, Consumer<SourceResult<SourceMetadata>> done) {
    brokers
        .sender(ApiKeys.METADATA)
        .ask(
            MetadataQuery.of(topics, clusterId),
            result -> {
              if (result instanceof SourceResult.Ok<SourceMetadata>(SourceMetadata metadata)) {
                brokers.learn(metadata);
              }
              done.accept(result);
            });
  }

  @Override
  public void metadataFrom(
      Endpoint broker, Optional<Set<String>> topics, Consumer<SourceResult<SourceMetadata>> done) {
    requests.ask(broker, MetadataQuery.of(topics, clusterId), done);
  }

  @Override
  public void offsets(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Boundary boundary,
      Consumer<Map<SourcePartition, SourceResult<Long>>> done) {
    new OffsetsQuery(requests, metadata, boundary).run(partitions, done);
  }

  @Override
  public void settingsOf(
      Optional<Endpoint> broker,
      Map<String, TopicId> topics,
      Consumer<Map<String, SourceResult<Map<String, SettingValue>>>> done) {
    var sender =
        broker.map(brokers::sender).orElseGet(() -> brokers.sender(ApiKeys.DESCRIBE_CONFIGS));
    var ids = MetadataQuery.of(Optional.of(topics.keySet()), clusterId);
    new SettingsQuery(SettingsQuery.Resource.TOPIC)
        .run(
            sender,
            requests.home(),
            topics.keySet(),
            results ->
                sender
                    .responder()
                    .ask(ids, after -> done.accept(confirmed(results, topics, after))));
  }

  private static <T> Map<String, SourceResult<T>> confirmed(
      Map<String, SourceResult<T>> results,
      Map<String, TopicId> topics,
      SourceResult<SourceMetadata> after) {
    topics.forEach((name, id) -> {
      SourceResult<SourceMetadata> same =
          after.flatMap(it ->
              it.confirms(name, id)
                  ? after
                  : new SourceResult.Failed<>("the topic was deleted on the source"));
      results.computeIfPresent(name, (_, read) -> read.flatMap(value -> same.map(_ -> value)));
    });
    return results;
  }

  @Override
  public void brokerSettings(
      SourceMetadata metadata, Consumer<SourceResult<Map<String, String>>> done) {
    int broker = Collections.min(metadata.brokers().keySet());
    String name = Integer.toString(broker);
    new SettingsQuery(SettingsQuery.Resource.BROKER)
        .run(
            brokers.sender(Objects.requireNonNull(metadata.brokers().get(broker))),
            requests.home(),
            List.of(name),
            read -> done.accept(Objects.requireNonNull(read.get(name)).map(SettingValue::values)));
  }

  @Override
  public void orphanedTransactions(
      SourceMetadata metadata,
      Collection<SourcePartition> partitions,
      Consumer<Map<SourcePartition, SourceResult<OrphanedTransaction>>> done) {
    new TransactionsQuery(requests, metadata).run(partitions, done);
  }

  @Override
  public void groups(SourceMetadata metadata, Consumer<SourceResult<List<Group>>> done) {
    new GroupsQuery().run(requests, metadata, done);
  }

  @Override
  public void groupOffsets(
      Collection<Group> groups,
      Optional<Set<SourcePartition>> named,
      Optional<Long> maxStateBytes,
      Consumer<Map<String, SourceResult<GroupOffsets>>> done) {
    new GroupOffsetsQuery(requests, coordinators, named, true, maxStateBytes).run(groups, done);
  }

  @Override
  public void committedOffsets(
      Collection<Group> groups, Consumer<Map<String, SourceResult<GroupOffsets>>> done) {
    new GroupOffsetsQuery(requests, coordinators, Optional.empty(), false, Optional.empty())
        .run(groups, done);
  }

  @Override
  public void groupSettings(
      Collection<Group> groups, Consumer<Map<String, SourceResult<CopiedGroupSettings>>> done) {
    new SettingsQuery(SettingsQuery.Resource.GROUP)
        .run(
            brokers.sender(ApiKeys.DESCRIBE_CONFIGS),
            requests.home(),
            groups.stream().filter(Group::hasSettings).map(Group::id).toList(),
            read -> {
              Map<String, SourceResult<CopiedGroupSettings>> results = new LinkedHashMap<>();
              for (Group group : groups) {
                var all = read.getOrDefault(group.id(), new SourceResult.Ok<>(Map.of()));
                results.put(group.id(), all.map(it -> CopiedGroupSettings.of(group, it)));
              }
              done.accept(results);
            });
  }

  @Override
  public void acls(Consumer<SourceResult<Acls>> done) {
    brokers.sender(ApiKeys.DESCRIBE_ACLS).ask(AclsQuery.all(), done);
  }
}
