package io.dure.mirror.source;

import io.dure.base.Endpoint;
import io.dure.base.TopicId;
import io.dure.broker.request.Ids;
import io.dure.mirror.link.SourceLink;
import io.dure.mirror.link.SourceResult;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * A fetch from a source that neither waits for records nor uses a session. Sessions share its
 * parts.
 *
 * @param maxBytes the limit for the response, which the first batch may exceed
 */
public record FetchQuery(
    Map<SourcePartition, Position> positions, int maxBytes, boolean readCommitted) {
  /** The first version that identifies topics by ID. */
  public static final int TOPIC_ID_VERSION = 13;

  /**
   * The parameters of a partition's fetch.
   *
   * @param topicId zero to identify the topic by name
   * @param lastFetchedEpoch the source's epoch of the batch before {@code offset}, or -1
   * @param leaderEpoch the epoch of the source's leader, or -1
   */
  public record Position(TopicId topicId, long offset, int lastFetchedEpoch, int leaderEpoch) {}

  /** Returns a fetch of at most one batch, which checks no topic ID and no epoch. */
  public static FetchQuery probe(Map<SourcePartition, Long> offsets) {
    var positions = new LinkedHashMap<SourcePartition, Position>();
    offsets.forEach((partition, offset) ->
        positions.put(partition, new Position(TopicId.ZERO, offset, -1, -1)));
    return new FetchQuery(positions, 1, false);
  }

  public static int maxVersion(boolean hasTopicIds) {
    return hasTopicIds ? ApiKeys.FETCH.latestVersion(false) : TOPIC_ID_VERSION - 1;
  }

  /** Adds a partition to a request, in a form that is valid in every version from 12. */
  public static void add(FetchRequestData request, SourcePartition partition, Position at) {
    List<FetchRequestData.FetchTopic> topics = request.topics();
    if (topics.isEmpty() || !topics.getLast().topic().equals(partition.topic())) {
      topics.add(
          new FetchRequestData.FetchTopic()
              .setTopic(partition.topic())
              .setTopicId(Ids.wire(at.topicId())));
    }
    topics
        .getLast()
        .partitions()
        .add(
            new FetchRequestData.FetchPartition()
                .setPartition(partition.index())
                .setFetchOffset(at.offset())
                .setLastFetchedEpoch(at.lastFetchedEpoch())
                .setCurrentLeaderEpoch(at.leaderEpoch())
                .setPartitionMaxBytes(request.maxBytes()));
  }

  /** Sends the fetch to the partitions' leader. A throttled response contains no partitions. */
  public void send(
      MirrorServices services,
      Source source,
      Endpoint leader,
      Consumer<SourceResult<Map<SourcePartition, FetchResponseData.PartitionData>>> done) {
    var request =
        new FetchRequestData()
            .setMaxBytes(maxBytes)
            .setIsolationLevel((byte) (readCommitted ? 1 : 0));
    positions.forEach((partition, at) -> add(request, partition, at));
    int maxVersion =
        maxVersion(positions.values().stream().noneMatch(at -> at.topicId().equals(TopicId.ZERO)));
    var call =
        new SourceLink.Call(
            ApiKeys.FETCH, 12, maxVersion, _ -> request, services.timing().requestTimeoutMs());
    source
        .link()
        .send(
            leader,
            SourceLink.Channel.VERIFY,
            call,
            services.home(),
            result -> done.accept(result.flatMap(this::read)));
  }

  private SourceResult<Map<SourcePartition, FetchResponseData.PartitionData>> read(
      SourceLink.Response response) {
    var body = (FetchResponseData) response.body();
    if (body.errorCode() != WireError.NONE.code()) {
      return SourceErrors.failure(body.errorCode(), "READ on the topic");
    }
    var names = new HashMap<TopicId, String>();
    positions.forEach((partition, at) -> names.put(at.topicId(), partition.topic()));
    var partitions = new HashMap<SourcePartition, FetchResponseData.PartitionData>();
    for (var topic : body.responses()) {
      String name = nameOf(topic, response.version(), names);
      topic
          .partitions()
          .forEach(data -> partitions.put(new SourcePartition(name, data.partitionIndex()), data));
    }
    return new SourceResult.Ok<>(partitions);
  }

  /** Returns the name of a topic in a response, or an empty string if its ID is unknown. */
  public static String nameOf(
      FetchResponseData.FetchableTopicResponse topic, int version, Map<TopicId, String> names) {
    return version < TOPIC_ID_VERSION
        ? topic.topic()
        : names.getOrDefault(Ids.topic(topic.topicId()), "");
  }
}
