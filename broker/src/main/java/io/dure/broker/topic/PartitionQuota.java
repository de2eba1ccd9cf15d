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
 * What remains of requests that create or delete partitions after the quota {@code
 * controller_mutation_rate} of their client. It is enforced by the node that the client talks to:
 * for clients that look up the controller, as Kafka's do, that is one node for the whole cluster.
 */
final class PartitionQuota {
  private static final int CREATE_TOPICS_REFUSING = 6;
  private static final int DELETE_TOPICS_REFUSING = 5;
  private static final int CREATE_PARTITIONS_REFUSING = 3;

  private PartitionQuota() {}

  static Permitted<CreateTopicsRequestData, CreateTopicsResponseData> of(
      CreateTopicsRequestData request, RequestContext context, ClusterImage image) {
    if (request.validateOnly()) {
      return Permitted.whole(request);
    }
    var changes = new PartitionChanges(context, CREATE_TOPICS_REFUSING);
    return new EntryRule<
            CreateTopicsRequestData,
            CreateTopicsResponseData,
            CreatableTopic,
            CreatableTopicResult>(
            CreateTopicsRequestData::topics,
            CreatableTopic::name,
            (topic, _) ->
                changes.take(topic.name(), partitions(topic, image))
                    ? Optional.empty()
                    : Optional.of(
                        CreateTopicsApi.refused(
                            topic, WireError.THROTTLING_QUOTA_EXCEEDED, PartitionChanges.REFUSAL)),
            CreateTopicsResponseData::topics)
        .check(request, context.access(), image)
        .then(response -> {
          response.topics().forEach(topic -> settle(topic, changes));
          return response.setThrottleTimeMs(changes.waitMs());
        });
  }

  /** A topic that exists is not created. Without a number, one partition is counted at first. */
  private static int partitions(CreatableTopic topic, ClusterImage image) {
    return image.topic(topic.name()).isPresent()
        ? 0
        : Math.max(1, Math.max(topic.numPartitions(), topic.assignments().size()));
  }

  private static void settle(CreatableTopicResult topic, PartitionChanges changes) {
    if (topic.errorCode() != WireError.NONE.code()) {
      changes.settle(topic.name(), 0);
    } else if (topic.numPartitions() > 0) {
      changes.settle(topic.name(), topic.numPartitions());
    }
  }

  static Permitted<CreatePartitionsRequestData, CreatePartitionsResponseData> of(
      CreatePartitionsRequestData request, RequestContext context, ClusterImage image) {
    if (request.validateOnly()) {
      return Permitted.whole(request);
    }
    var changes = new PartitionChanges(context, CREATE_PARTITIONS_REFUSING);
    return new EntryRule<
            CreatePartitionsRequestData,
            CreatePartitionsResponseData,
            CreatePartitionsTopic,
            CreatePartitionsTopicResult>(
            CreatePartitionsRequestData::topics,
            CreatePartitionsTopic::name,
            (topic, _) ->
                changes.take(topic.name(), added(topic, image))
                    ? Optional.empty()
                    : Optional.of(
                        new CreatePartitionsTopicResult()
                            .setName(topic.name())
                            .setErrorCode(WireError.THROTTLING_QUOTA_EXCEEDED.code())
                            .setErrorMessage(PartitionChanges.REFUSAL)),
            CreatePartitionsResponseData::results)
        .check(request, context.access(), image)
        .then(response -> {
          response.results().stream()
              .filter(topic -> topic.errorCode() != WireError.NONE.code())
              .forEach(topic -> changes.settle(topic.name(), 0));
          return response.setThrottleTimeMs(changes.waitMs());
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
    var changes = new PartitionChanges(context, DELETE_TOPICS_REFUSING);
    Map<DeleteTopicState, DeletableTopicResult> refused = new LinkedHashMap<>();
    for (DeleteTopicState topic : DeleteTopicsApi.topics(request)) {
      Optional<TopicImage> now =
          topic.name() == null
              ? image.topic(Ids.topic(topic.topicId()))
              : image.topic(topic.name());
      if (!changes.take(topic, now.map(each -> each.partitions().size()).orElse(0))) {
        refused.put(
            topic,
            DeleteTopicsApi.refused(
                topic, WireError.THROTTLING_QUOTA_EXCEEDED, PartitionChanges.REFUSAL));
      }
    }
    return DeleteTopicsRule.without(refused, request)
        .then(response -> response.setThrottleTimeMs(changes.waitMs()));
  }
}
