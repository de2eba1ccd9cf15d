package io.dure.broker.topic;

import io.dure.base.Rng;
import io.dure.base.TopicId;
import io.dure.broker.config.TopicConfigs;
import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.EntryRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.config.TopicKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.CommandResult.TopicCreation;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.RegistryTopic;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.CreateTopicsResponseData.CreatableTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** CreateTopics (API key 19): creates topics. */
public final class CreateTopicsApi
    implements ForwardedApi<CreateTopicsRequestData, CreateTopicsResponseData> {
  private final Rng rng;

  public CreateTopicsApi(Rng rng) {
    this.rng = rng;
  }

  @Override
  public ApiKeys key() {
    return ApiKeys.CREATE_TOPICS;
  }

  @Override
  public Command command(CreateTopicsRequestData request) {
    List<Command.NewTopic> topics = new ArrayList<>();
    Set<String> repeated = repeated(request);
    for (CreatableTopic topic : request.topics()) {
      if (!repeated.contains(topic.name())) {
        topics.add(newTopic(topic));
      }
    }
    return new Command.CreateTopics(topics, request.validateOnly());
  }

  private Command.NewTopic newTopic(CreatableTopic topic) {
    List<Command.Assignment> assignments = new ArrayList<>();
    topic
        .assignments()
        .forEach(assignment ->
            assignments.add(
                new Command.Assignment(
                    assignment.partitionIndex(), Ids.nodes(assignment.brokerIds()))));
    Map<String, Optional<String>> configs = new HashMap<>();
    topic
        .configs()
        .forEach(config -> configs.put(config.name(), Optional.ofNullable(config.value())));
    return new Command.NewTopic(
        new TopicId(new UUID(rng.nextLong(), rng.nextLong())),
        topic.name(),
        topic.numPartitions(),
        topic.replicationFactor(),
        assignments,
        configs);
  }

  private static Set<String> repeated(CreateTopicsRequestData request) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    for (CreatableTopic topic : request.topics()) {
      if (!seen.add(topic.name())) {
        repeated.add(topic.name());
      }
    }
    return repeated;
  }

  @Override
  public CreateTopicsResponseData response(
      CreateTopicsRequestData request, CommandResult commandResult, short version) {
    Map<String, TopicCreation> byName = new HashMap<>();
    if (commandResult instanceof CommandResult.TopicsCreated created) {
      created.topics().forEach(topic -> byName.put(topic.name(), topic));
    }
    Set<String> repeated = repeated(request);
    var response = new CreateTopicsResponseData();
    for (CreatableTopic topic : request.topics()) {
      if (response.topics().find(topic.name()) != null) {
        continue;
      }
      TopicCreation creation = byName.get(topic.name());
      if (repeated.contains(topic.name())) {
        response.topics().add(rejected(topic, WireError.INVALID_REQUEST, "Duplicate topic name."));
      } else if (creation == null) {
        CommandResult.Result result = ControllerErrors.of(commandResult);
        response.topics().add(rejected(topic, result.error(), result.message().orElse("")));
      } else {
        response.topics().add(created(creation));
      }
    }
    return response;
  }

  private static CreatableTopicResult created(TopicCreation creation) {
    var result =
        new CreatableTopicResult()
            .setName(creation.name())
            .setErrorCode(creation.result().error().code())
            .setErrorMessage(creation.result().message().orElse(null));
    if (creation.result().isDone()) {
      result
          .setTopicId(Ids.wire(creation.id()))
          .setNumPartitions(creation.partitions())
          .setReplicationFactor((short) creation.replicationFactor())
          .setConfigs(TopicConfigs.echo(creation.configs(), creation.replicationFactor()));
    }
    return result;
  }

  @Override
  public CreateTopicsResponseData rejected(
      CreateTopicsRequestData request, WireError error, String reason) {
    var response = new CreateTopicsResponseData();
    for (CreatableTopic topic : request.topics()) {
      if (response.topics().find(topic.name()) == null) {
        response.topics().add(rejected(topic, error, reason));
      }
    }
    return response;
  }

  static CreatableTopicResult rejected(CreatableTopic topic, WireError error, String reason) {
    return new CreatableTopicResult()
        .setName(topic.name())
        .setErrorCode(error.code())
        .setErrorMessage(reason.isEmpty() ? null : reason);
  }

  /**
   * Requires CREATE on the cluster or on each topic. The settings of a new topic are returned only
   * with DESCRIBE_CONFIGS on that topic.
   */
  @Override
  public AccessRule<CreateTopicsRequestData, CreateTopicsResponseData> accessRule() {
    var creation =
        new EntryRule<
            CreateTopicsRequestData,
            CreateTopicsResponseData,
            CreatableTopic,
            CreatableTopicResult>(
            CreateTopicsRequestData::topics,
            CreatableTopic::name,
            CreateTopicsApi::denial,
            CreateTopicsResponseData::topics);
    return (request, access, image) ->
        creation
            .check(request, access, image)
            .then(response -> {
              response.topics().forEach(topic -> hideConfigs(topic, access));
              return response;
            });
  }

  private static Optional<CreatableTopicResult> denial(CreatableTopic topic, Access access) {
    Optional<Denial> denial =
        access.allowsQuietlyOnCluster(AclOperation.CREATE)
            ? Optional.empty()
            : Denial.of(access, AclOperation.CREATE, ResourceType.TOPIC, topic.name());
    if (denial.isEmpty() && setsRegistry(topic)) {
      denial = Denial.onCluster(access, AclOperation.ALTER);
    }
    return denial.map(it -> rejected(topic, it.error(), it.text()));
  }

  private static boolean setsRegistry(CreatableTopic topic) {
    return topic.name().equals(RegistryTopic.NAME)
        && topic.configs().find(TopicKeys.REGISTRY.key()) != null;
  }

  private static void hideConfigs(CreatableTopicResult topic, Access access) {
    boolean created = topic.errorCode() == WireError.NONE.code();
    if (created
        && !access.allowsQuietly(AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic.name())) {
      topic
          .setTopicConfigErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code())
          .setNumPartitions(-1)
          .setReplicationFactor((short) -1)
          .setConfigs(List.of());
    }
  }

  @Override
  public AccessRule.Permitted<CreateTopicsRequestData, CreateTopicsResponseData> withinQuota(
      CreateTopicsRequestData request, RequestContext context, ClusterImage image) {
    return PartitionQuota.of(request, context, image);
  }

  @Override
  public int timeoutMs(CreateTopicsRequestData request) {
    return request.timeoutMs();
  }

  @Override
  public boolean isVisible(
      CreateTopicsRequestData request, CreateTopicsResponseData response, ClusterImage image) {
    return request.validateOnly()
        || response.topics().stream()
            .filter(topic -> topic.errorCode() == WireError.NONE.code())
            .allMatch(topic -> hasLeaders(image.topic(topic.name())));
  }

  static boolean hasLeaders(Optional<TopicImage> topic) {
    return topic.isPresent()
        && topic.get().partitions().stream().allMatch(partition -> partition.leader().isPresent());
  }
}
