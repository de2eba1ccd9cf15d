package io.dure.broker.topic;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.request.Access;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Ids;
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
 * The rights for DeleteTopics: DELETE on the cluster or on each topic. Who may not describe a topic
 * learns neither the name behind its id nor whether a name exists.
 */
final class DeleteTopicsRule
    implements AccessRule<DeleteTopicsRequestData, DeleteTopicsResponseData> {
  /** True if the rule can be checked: the image has all topics that the request gives by id. */
  static boolean isDecidable(DeleteTopicsRequestData request, Access access, ClusterImage image) {
    return access.showsOnCluster(AclOperation.DELETE)
        || request.topics().stream()
            .allMatch(topic ->
                topic.topicId().equals(Uuid.ZERO_UUID)
                    || image.topic(Ids.topic(topic.topicId())).isPresent());
  }

  @Override
  public Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> check(
      DeleteTopicsRequestData request, Access access, ClusterImage image) {
    if (access.showsOnCluster(AclOperation.DELETE)) {
      return Permitted.whole(request);
    }
    Map<DeleteTopicState, DeletableTopicResult> refused = new LinkedHashMap<>();
    Set<DeleteTopicState> repeated = DeleteTopicsApi.repeated(request);
    for (DeleteTopicState topic : DeleteTopicsApi.topics(request)) {
      if (DeleteTopicsApi.isWellFormed(topic) && !repeated.contains(topic)) {
        refusal(topic, access, image).ifPresent(result -> refused.put(topic, result));
      }
    }
    return without(refused, request);
  }

  /** The rest of a request, and the results of the topics that are refused. */
  static Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> without(
      Map<DeleteTopicState, DeletableTopicResult> refused, DeleteTopicsRequestData request) {
    if (refused.isEmpty()) {
      return Permitted.whole(request);
    }
    DeleteTopicsRequestData rest = request.duplicate();
    rest.topics().removeIf(refused::containsKey);
    rest.topicNames().removeIf(name -> refused.containsKey(new DeleteTopicState().setName(name)));
    return new Permitted<>(
        DeleteTopicsApi.topics(rest).isEmpty() ? Optional.empty() : Optional.of(rest),
        response -> {
          response.responses().addAll(refused.values());
          return response;
        });
  }

  private static Optional<DeletableTopicResult> refusal(
      DeleteTopicState topic, Access access, ClusterImage image) {
    return topic.name() == null
        ? ofId(topic.topicId(), access, image)
        : ofName(topic.name(), access, image);
  }

  private static Optional<DeletableTopicResult> ofId(Uuid id, Access access, ClusterImage image) {
    Optional<String> name = image.topic(Ids.topic(id)).map(TopicImage::name);
    if (name.isEmpty()) {
      return Optional.of(
          new DeletableTopicResult()
              .setName(null)
              .setTopicId(id)
              .setErrorCode(WireError.UNKNOWN_TOPIC_ID.code())
              .setErrorMessage("This server does not host this topic ID."));
    }
    boolean visible = access.shows(AclOperation.DESCRIBE, ResourceType.TOPIC, name.get());
    return Denial.of(access, AclOperation.DELETE, ResourceType.TOPIC, name.get())
        .map(denial -> refused(denial).setName(visible ? name.get() : null).setTopicId(id));
  }

  private static Optional<DeletableTopicResult> ofName(
      String name, Access access, ClusterImage image) {
    Optional<Denial> hidden = Denial.of(access, AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    if (hidden.isPresent()) {
      return hidden.map(denial -> refused(denial).setName(name));
    }
    return Denial.of(access, AclOperation.DELETE, ResourceType.TOPIC, name)
        .map(denial ->
            image.topic(name).isPresent()
                ? refused(denial).setName(name)
                : new DeletableTopicResult()
                    .setName(name)
                    .setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code())
                    .setErrorMessage("This server does not host this topic-partition."));
  }

  private static DeletableTopicResult refused(Denial denial) {
    return new DeletableTopicResult()
        .setErrorCode(denial.error().code())
        .setErrorMessage(denial.text());
  }
}
