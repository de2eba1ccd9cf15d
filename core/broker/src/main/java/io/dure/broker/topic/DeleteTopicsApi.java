package io.dure.broker.topic;

import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.Command.TopicRef;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.CommandResult.TopicDeletion;
import io.dure.metadata.ClusterImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData.DeleteTopicState;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsResponseData.DeletableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** DeleteTopics (API key 20). Topics are specified by name or, starting with version 6, by ID. */
public final class DeleteTopicsApi
    implements ForwardedApi<DeleteTopicsRequestData, DeleteTopicsResponseData> {
  private static final short FIRST_WITH_DELETION_DISABLED = 3;

  @Override
  public ApiKeys key() {
    return ApiKeys.DELETE_TOPICS;
  }

  @Override
  public Command command(DeleteTopicsRequestData request) {
    Set<DeleteTopicState> repeated = repeated(request);
    List<TopicRef> topics = new ArrayList<>();
    for (DeleteTopicState topic : topics(request)) {
      if (isWellFormed(topic) && !repeated.contains(topic)) {
        topics.add(ref(topic));
      }
    }
    return new Command.DeleteTopics(topics);
  }

  /** Returns the topics of a request of any version, in the format of version 6. */
  static List<DeleteTopicState> topics(DeleteTopicsRequestData request) {
    List<DeleteTopicState> topics = new ArrayList<>(request.topics());
    request.topicNames().forEach(name -> topics.add(new DeleteTopicState().setName(name)));
    return topics;
  }

  static boolean isWellFormed(DeleteTopicState topic) {
    return (topic.name() == null) != topic.topicId().equals(Uuid.ZERO_UUID);
  }

  static Set<DeleteTopicState> repeated(DeleteTopicsRequestData request) {
    Set<DeleteTopicState> seen = new HashSet<>();
    Set<DeleteTopicState> repeated = new HashSet<>();
    for (DeleteTopicState topic : topics(request)) {
      if (!seen.add(topic)) {
        repeated.add(topic);
      }
    }
    return repeated;
  }

  private static TopicRef ref(DeleteTopicState topic) {
    return topic.name() == null
        ? new TopicRef.ById(Ids.topic(topic.topicId()))
        : new TopicRef.ByName(topic.name());
  }

  @Override
  public DeleteTopicsResponseData response(
      DeleteTopicsRequestData request, CommandResult commandResult, short version) {
    List<TopicDeletion> deletions =
        commandResult instanceof CommandResult.TopicsDeleted deleted ? deleted.topics() : List.of();
    Set<DeleteTopicState> repeated = repeated(request);
    int next = 0;
    var response = new DeleteTopicsResponseData();
    Set<DeleteTopicState> handled = new HashSet<>();
    Set<TopicDeletion> reported = new HashSet<>();
    for (DeleteTopicState topic : topics(request)) {
      if (!handled.add(topic)) {
        continue;
      }
      if (!isWellFormed(topic)) {
        response
            .responses()
            .add(
                rejected(
                    topic,
                    WireError.INVALID_REQUEST,
                    topic.name() == null
                        ? "Neither topic name nor id were specified."
                        : "You may not specify both topic name and topic id."));
      } else if (repeated.contains(topic)) {
        response
            .responses()
            .add(rejected(topic, WireError.INVALID_REQUEST, "Duplicate topic name or id."));
      } else if (next < deletions.size()) {
        TopicDeletion deletion = deletions.get(next++);
        // A topic specified both by name and by ID appears only once.
        if (reported.add(deletion)) {
          response.responses().add(deleted(deletion));
        }
      } else {
        CommandResult.Result result = ControllerErrors.of(commandResult);
        response.responses().add(rejected(topic, result.error(), result.message().orElse("")));
      }
    }
    return response;
  }

  private static DeletableTopicResult deleted(TopicDeletion deletion) {
    return new DeletableTopicResult()
        .setName(deletion.name().orElse(null))
        .setTopicId(Ids.wire(deletion.id()))
        .setErrorCode(deletion.result().error().code())
        .setErrorMessage(deletion.result().message().orElse(null));
  }

  static DeletableTopicResult rejected(DeleteTopicState topic, WireError error, String reason) {
    return new DeletableTopicResult()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setErrorCode(error.code())
        .setErrorMessage(reason.isEmpty() ? null : reason);
  }

  @Override
  public DeleteTopicsResponseData rejected(
      DeleteTopicsRequestData request, WireError error, String reason) {
    return response(
        request,
        new CommandResult.Rejected(new CommandResult.Result(error, Optional.of(reason))),
        (short) 0);
  }

  /**
   * Returns the response for a node on which topic deletion is disabled. Older clients do not
   * support TOPIC_DELETION_DISABLED.
   */
  static DeleteTopicsResponseData disabled(DeleteTopicsRequestData request, short version) {
    WireError error =
        version < FIRST_WITH_DELETION_DISABLED
            ? WireError.INVALID_REQUEST
            : WireError.TOPIC_DELETION_DISABLED;
    var response = new DeleteTopicsResponseData();
    for (DeleteTopicState topic : topics(request)) {
      response.responses().add(rejected(topic, error, "Topic deletion is disabled."));
    }
    return response;
  }

  @Override
  public AccessRule<DeleteTopicsRequestData, DeleteTopicsResponseData> accessRule() {
    return new DeleteTopicsRule();
  }

  @Override
  public AccessRule.Permitted<DeleteTopicsRequestData, DeleteTopicsResponseData> withinQuota(
      DeleteTopicsRequestData request, RequestContext context, ClusterImage image) {
    return PartitionQuota.of(request, context, image);
  }

  @Override
  public int timeoutMs(DeleteTopicsRequestData request) {
    return request.timeoutMs();
  }

  @Override
  public boolean isVisible(
      DeleteTopicsRequestData request, DeleteTopicsResponseData response, ClusterImage image) {
    return response.responses().stream()
        .filter(topic -> topic.errorCode() == WireError.NONE.code())
        .noneMatch(topic -> exists(topic, image));
  }

  /**
   * Returns true if the image still contains the topic. Responses before version 6 have no topic
   * ID.
   */
  private static boolean exists(DeletableTopicResult topic, ClusterImage image) {
    return topic.topicId().equals(Uuid.ZERO_UUID)
        ? image.topic(topic.name()).isPresent()
        : image.topic(Ids.topic(topic.topicId())).isPresent();
  }
}
