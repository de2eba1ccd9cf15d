package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.broker.request.Ids;
import io.dure.mirror.link.SourceResult;
import io.dure.mirror.link.SourceSettings;
import io.dure.mirror.source.SourceMetadata.Absence;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** Reads and validates the metadata of a source. */
final class MetadataQuery {
  private static final int MAX_BROKERS = 1_000;
  private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.{1,2}$)[\\w.-]{1,249}");
  private static final Pattern CLUSTER_ID = Pattern.compile("[ -~]{1,255}");
  private static final Map<WireError, Absence> ABSENT =
      Map.of(
          WireError.UNKNOWN_TOPIC_OR_PARTITION, Absence.NONEXISTENT,
          WireError.INVALID_TOPIC_EXCEPTION, Absence.NONEXISTENT,
          WireError.TOPIC_AUTHORIZATION_FAILED, Absence.DENIED);

  private MetadataQuery() {}

  /**
   * Returns the query.
   *
   * @param topics empty for all topics
   * @param clusterId the cluster to which the broker must belong
   */
  static SourceRequests.Query<SourceMetadata> of(
      Optional<Set<String>> topics, Optional<String> clusterId) {
    Optional<List<String>> names = topics.map(it -> it.stream().sorted().toList());
    return new SourceRequests.Query<>(
        ApiKeys.METADATA,
        7,
        13,
        _ ->
            new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(names.map(MetadataQuery::requested).orElse(null)),
        response -> read((MetadataResponseData) response.body(), clusterId));
  }

  private static List<MetadataRequestData.MetadataRequestTopic> requested(List<String> names) {
    return names.stream()
        .map(name -> new MetadataRequestData.MetadataRequestTopic().setName(name))
        .toList();
  }

  static boolean isTopicName(@Nullable String name) {
    return name != null && TOPIC_NAME.matcher(name).matches();
  }

  private static SourceResult<SourceMetadata> read(
      MetadataResponseData response, Optional<String> expectedId) {
    if (response.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(response.errorCode(), "DESCRIBE on the topics");
    }
    String clusterId = response.clusterId();
    if (clusterId == null || !CLUSTER_ID.matcher(clusterId).matches()) {
      return SourceErrors.invalid("no valid cluster ID");
    }
    if (expectedId.isPresent() && !expectedId.get().equals(clusterId)) {
      return new SourceResult.Failed<>(
          "the broker belongs to cluster %s, but the mirror's source is cluster %s"
              .formatted(clusterId, expectedId.get()));
    }
    // A broker that is starting knows no brokers and no topics, which must not look like deletions.
    if (response.brokers().isEmpty()) {
      return new SourceResult.Failed<>("the source's broker has not loaded its metadata yet");
    }
    if (response.brokers().size() > MAX_BROKERS) {
      return SourceErrors.tooMuch("brokers");
    }
    var brokers = new TreeMap<Integer, Endpoint>();
    for (MetadataResponseBroker broker : response.brokers()) {
      Optional<Endpoint> endpoint = SourceSettings.endpoint(broker.host(), broker.port());
      if (endpoint.isEmpty() || broker.nodeId() < 0) {
        return SourceErrors.invalid("an invalid address for broker " + broker.nodeId());
      }
      brokers.put(broker.nodeId(), endpoint.get());
    }
    var absent = new TreeMap<String, Absence>();
    var topics = new TreeMap<String, SourceMetadata.Topic>();
    for (MetadataResponseTopic topic : response.topics()) {
      WireError error = WireError.of(topic.errorCode());
      Absence absence = ABSENT.get(error);
      if (absence != null) {
        absent.put(String.valueOf(topic.name()), absence);
        continue;
      }
      if (!isTopicName(topic.name()) || topics.containsKey(topic.name())) {
        return SourceErrors.invalid("an invalid or repeated topic name");
      }
      if (topic.partitions().isEmpty()) {
        return new SourceResult.Failed<>(
            "the source reports no partitions for topic %s (%s)".formatted(topic.name(), error));
      }
      var partitions = new ArrayList<>(topic.partitions());
      partitions.sort(Comparator.comparingInt(MetadataResponsePartition::partitionIndex));
      var leaders = new ArrayList<Optional<SourceMetadata.Leader>>(partitions.size());
      for (MetadataResponsePartition partition : partitions) {
        if (partition.partitionIndex() != leaders.size()) {
          return SourceErrors.invalid("invalid partition numbers for topic " + topic.name());
        }
        leaders.add(
            Optional.ofNullable(brokers.get(partition.leaderId()))
                .map(it -> new SourceMetadata.Leader(it, Math.max(partition.leaderEpoch(), -1))));
      }
      topics.put(
          topic.name(),
          new SourceMetadata.Topic(
              topic.name(), Ids.topic(topic.topicId()), topic.isInternal(), List.copyOf(leaders)));
    }
    return new SourceResult.Ok<>(
        new SourceMetadata(
            clusterId,
            Collections.unmodifiableMap(brokers),
            Collections.unmodifiableMap(topics),
            Map.copyOf(absent)));
  }
}
