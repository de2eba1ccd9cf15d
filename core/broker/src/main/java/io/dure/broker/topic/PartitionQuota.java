package io.dure.broker.topic;

import io.dure.broker.forward.AccessRule.Permitted;
import io.dure.broker.forward.EntryRule;
import io.dure.broker.forward.PartitionChanges;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;

/**
 * Applies the client's {@code controller_mutation_rate} quota to requests that create or delete
 * partitions. The quota is enforced by the node that receives the request. For clients that send
 * these requests to the controller, as Kafka's clients do, that is a single node for the whole
 * cluster.
 */
final class PartitionQuota {
  private static final int CREATE_TOPICS_STRICT_VERSION = 6;
  private static final int DELETE_TOPICS_STRICT_VERSION = 5;
  private static final int CREATE_PARTITIONS_STRICT_VERSION = 3;

  private PartitionQuota() {}

  static Permitted<CreateTopicsRequestData, CreateTopicsResponseData> of(
      CreateTopicsRequestData request, RequestContext context, ClusterImage image) {
    if (request.validateOnly()) {
      return Permitted.whole(request);
    }
    var changes = new PartitionChanges(context, CREATE_TOPICS_STRICT_VERSION);
    return new EntryRule<
            CreateTopicsRequestData,
            CreateTopicsResponseData,
            CreatableTopic,
            CreatableTopicResult>(
            CreateTopicsRequestData::topics,
            CreatableTopic::name,
            (topic, _) ->
                changes.tryRecord(topic.name(), partitions(topic, image))
                    ? Optional.empty()
                    : Optional.of(
                        CreateTopicsApi.rejected(
                            topic,
                            WireError.THROTTLING_QUOTA_EXCEEDED,
                            PartitionChanges.REJECTION)),
            CreateTopicsResponseData::topics)
        .check(request, context.access(), image)
        .then(response -> {
          response.topics().forEach(topic -> adjust(topic, changes));
          return response.setThrottleTimeMs(changes.throttle());
        });
  }

  /**
   * Returns the initial number of partitions to count, which is 0 if the topic exists and 1 if the
   * request does not specify a partition count.
   */
  private static int partitions(CreatableTopic topic, ClusterImage image) {
    return image.topic(topic.name()).isPresent()
        ? 0
        : Math.max(1, Math.max(topic.numPartitions(), topic.assignments().size()));
  }

  private static void adjust(CreatableTopicResult topic, PartitionChanges changes) {
    if (topic.errorCode() != WireError.NONE.code()) {
      changes.adjust(topic.name(), 0);
    } else if (topic.numPartitions() > 0) {
      changes.adjust(topic.name(), topic.numPartitions());
    }
  }

  static Permitted<CreatePartitionsRequestData, CreatePartitionsResponseData> of(
      CreatePartitionsRequestData request, RequestContext context, ClusterImage image) {
    if (request.validateOnly()) {
      return Permitted.whole(request);
    }
    var changes = new PartitionChanges(context, CREATE_PARTITIONS_STRICT_VERSION);
    return new EntryRule<
            CreatePartitionsRequestData,
            CreatePartitionsResponseData,
            CreatePartitionsTopic,
            CreatePartitionsTopicResult>(
            CreatePartitionsRequestData::topics,
            CreatePartitionsTopic::name,
            (topic, _) ->
                changes.tryRecord(topic.name(), added(topic, image))
                    ? Optional.empty()
                    : Optional.of(
                        new CreatePartitionsTopicResult()
                            .setName(topic.name())
                            .setErrorCode(WireError.THROTTLING_QUOTA_EXCEEDED.code())
                            .setErrorMessage(PartitionChanges.REJECTION)),
            CreatePartitionsResponseData::results)
        .check(request, context.access(), image)
        .then(response -> {
          response.results().stream()
              .filter(topic -> topic.errorCode() != WireError.NONE.code())
              .forEach(topic -> changes.adjust(topic.name(), 0));
          return response.setThrottleTimeMs(changes.throttle());
        });
  }

  private static int added(CreatePartitionsTopic topic, ClusterImage image) {
    return image
        .topic(topic.name())
        .map(now -> Math.max(0, topic.count() - now.partitions().size()))
        .orElse(0);
  }

  static Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> of(
      DeleteTopicsRequestData request, RequestContext context, ClusterImage image) {
    var changes = new PartitionChanges(context, DELETE_TOPICS_STRICT_VERSION);
    Map<DeleteTopicState, DeletableTopicResult> rejected = new LinkedHashMap<>();
    for (DeleteTopicState topic : DeleteTopicsApi.topics(request)) {
      Optional<TopicImage> now =
          topic.name() == null
              ? image.topic(Ids.topic(topic.topicId()))
              : image.topic(topic.name());
      if (!changes.tryRecord(topic, now.map(each -> each.partitions().size()).orElse(0))) {
        rejected.put(
            topic,
            DeleteTopicsApi.rejected(
                topic, WireError.THROTTLING_QUOTA_EXCEEDED, PartitionChanges.REJECTION));
      }
    }
    return DeleteTopicsRule.without(rejected, request)
        .then(response -> response.setThrottleTimeMs(changes.throttle()));
  }
}
