package io.dure.broker.topic;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Ids;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;

/**
 * The access rule for DeleteTopics, which requires DELETE on the cluster or on each topic. The
 * response does not reveal a topic's name or existence to a client that may not describe the topic.
 */
final class DeleteTopicsRule
    implements AccessRule<DeleteTopicsRequestData, DeleteTopicsResponseData> {
  /**
   * Returns true if the rule can be evaluated, which requires the image to contain all topics that
   * the request specifies by ID.
   */
  static boolean isDecidable(DeleteTopicsRequestData request, Access access, ClusterImage image) {
    return access.allowsQuietlyOnCluster(AclOperation.DELETE)
        || request.topics().stream()
            .allMatch(topic ->
                topic.topicId().equals(Uuid.ZERO_UUID)
                    || image.topic(Ids.topic(topic.topicId())).isPresent());
  }

  @Override
  public Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> check(
      DeleteTopicsRequestData request, Access access, ClusterImage image) {
    if (access.allowsQuietlyOnCluster(AclOperation.DELETE)) {
      return Permitted.whole(request);
    }
    Map<DeleteTopicState, DeletableTopicResult> rejected = new LinkedHashMap<>();
    Set<DeleteTopicState> repeated = DeleteTopicsApi.repeated(request);
    for (DeleteTopicState topic : DeleteTopicsApi.topics(request)) {
      if (DeleteTopicsApi.isWellFormed(topic) && !repeated.contains(topic)) {
        rejection(topic, access, image).ifPresent(result -> rejected.put(topic, result));
      }
    }
    return without(rejected, request);
  }

  /** Removes the rejected topics from a request and adds their results to the response. */
  static Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> without(
      Map<DeleteTopicState, DeletableTopicResult> rejected, DeleteTopicsRequestData request) {
    if (rejected.isEmpty()) {
      return Permitted.whole(request);
    }
    DeleteTopicsRequestData rest = request.duplicate();
    rest.topics().removeIf(rejected::containsKey);
    rest.topicNames().removeIf(name -> rejected.containsKey(new DeleteTopicState().setName(name)));
    return new Permitted<>(
        DeleteTopicsApi.topics(rest).isEmpty() ? Optional.empty() : Optional.of(rest),
        response -> {
          response.responses().addAll(rejected.values());
          return response;
        });
  }

  private static Optional<DeletableTopicResult> rejection(
      DeleteTopicState topic, Access access, ClusterImage image) {
    return topic.name() == null
        ? checkById(topic.topicId(), access, image)
        : checkByName(topic.name(), access, image);
  }

  private static Optional<DeletableTopicResult> checkById(
      Uuid id, Access access, ClusterImage image) {
    Optional<String> name = image.topic(Ids.topic(id)).map(TopicImage::name);
    if (name.isEmpty()) {
      return Optional.of(
          new DeletableTopicResult()
              .setName(null)
              .setTopicId(id)
              .setErrorCode(WireError.UNKNOWN_TOPIC_ID.code())
              .setErrorMessage("This server does not host this topic ID."));
    }
    boolean visible = access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, name.get());
    return Denial.of(access, AclOperation.DELETE, ResourceType.TOPIC, name.get())
        .map(denial -> rejected(denial).setName(visible ? name.get() : null).setTopicId(id));
  }

  private static Optional<DeletableTopicResult> checkByName(
      String name, Access access, ClusterImage image) {
    Optional<Denial> hidden = Denial.of(access, AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    if (hidden.isPresent()) {
      return hidden.map(denial -> rejected(denial).setName(name));
    }
    return Denial.of(access, AclOperation.DELETE, ResourceType.TOPIC, name)
        .map(denial ->
            image.topic(name).isPresent()
                ? rejected(denial).setName(name)
                : new DeletableTopicResult()
                    .setName(name)
                    .setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("This server does not host this topic-partition."));
  }

  private static DeletableTopicResult rejected(Denial denial) {
    return new DeletableTopicResult()
        .setErrorCode(denial.error().code())
        .setErrorMessage(denial.text());
  }
}
