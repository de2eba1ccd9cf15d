package io.dure.broker.topic;

import io.dure.base.NodeId;
import io.dure.broker.forward.AccessRule;
import io.dure.broker.forward.EntryRule;
import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.CommandResult.TopicGrowth;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsResponseData.CreatePartitionsTopicResult;
import org.apache.kafka.common.protocol.ApiKeys;

/** CreatePartitions (API key 37): adds partitions to topics. */
public final class CreatePartitionsApi
    implements ForwardedApi<CreatePartitionsRequestData, CreatePartitionsResponseData> {
  @Override
  public ApiKeys key() {
    return ApiKeys.CREATE_PARTITIONS;
  }

  @Override
  public Command command(CreatePartitionsRequestData request) {
    List<Command.Growth> topics = new ArrayList<>();
    Set<String> repeated = repeated(request);
    for (CreatePartitionsTopic topic : request.topics()) {
      if (!repeated.contains(topic.name())) {
        topics.add(new Command.Growth(topic.name(), topic.count(), assignments(topic)));
      }
    }
    return new Command.CreatePartitions(topics, request.validateOnly());
  }

  private static Optional<List<List<NodeId>>> assignments(CreatePartitionsTopic topic) {
    return Optional.ofNullable(topic.assignments())
        .map(all -> all.stream().map(one -> Ids.nodes(one.brokerIds())).toList());
  }

  private static Set<String> repeated(CreatePartitionsRequestData request) {
    Set<String> seen = new HashSet<>();
    Set<String> repeated = new HashSet<>();
    for (CreatePartitionsTopic topic : request.topics()) {
      if (!seen.add(topic.name())) {
        repeated.add(topic.name());
      }
    }
    return repeated;
  }

  @Override
  public CreatePartitionsResponseData response(
      CreatePartitionsRequestData request, CommandResult commandResult, short version) {
    Map<String, CommandResult.Result> byName = new HashMap<>();
    if (commandResult instanceof CommandResult.PartitionsCreated created) {
      for (TopicGrowth topic : created.topics()) {
        byName.put(topic.name(), topic.result());
      }
    }
    var response = new CreatePartitionsResponseData();
    Set<String> names = new LinkedHashSet<>();
    request.topics().forEach(topic -> names.add(topic.name()));
    Set<String> repeated = repeated(request);
    for (String name : names) {
      CommandResult.Result result = byName.get(name);
      if (repeated.contains(name)) {
        result =
            new CommandResult.Result(
                WireError.INVALID_REQUEST, Optional.of("Duplicate topic name."));
      } else if (result == null) {
        result = ControllerErrors.of(commandResult);
      }
      response
          .results()
          .add(
              new CreatePartitionsTopicResult()
                  .setName(name)
                  .setErrorCode(result.error().code())
                  .setErrorMessage(result.message().orElse(null)));
    }
    return response;
  }

  @Override
  public CreatePartitionsResponseData rejected(
      CreatePartitionsRequestData request, WireError error, String reason) {
    return response(
        request,
        new CommandResult.Rejected(new CommandResult.Result(error, Optional.of(reason))),
        (short) 0);
  }

  /** Requires ALTER on each topic. */
  @Override
  public AccessRule<CreatePartitionsRequestData, CreatePartitionsResponseData> accessRule() {
    return new EntryRule<>(
        CreatePartitionsRequestData::topics,
        CreatePartitionsTopic::name,
        CreatePartitionsApi::denial,
        CreatePartitionsResponseData::results);
  }

  private static Optional<CreatePartitionsTopicResult> denial(
      CreatePartitionsTopic topic, Access access) {
    return Denial.of(access, AclOperation.ALTER, ResourceType.TOPIC, topic.name())
        .map(denial ->
            new CreatePartitionsTopicResult()
                .setName(topic.name())
                .setErrorCode(denial.error().code())
                .setErrorMessage(denial.text()));
  }

  @Override
  public AccessRule.Permitted<CreatePartitionsRequestData, CreatePartitionsResponseData>
      withinQuota(CreatePartitionsRequestData request, RequestContext context, ClusterImage image) {
    return PartitionQuota.of(request, context, image);
  }

  @Override
  public int timeoutMs(CreatePartitionsRequestData request) {
    return request.timeoutMs();
  }

  @Override
  public boolean isVisible(
      CreatePartitionsRequestData request,
      CreatePartitionsResponseData response,
      ClusterImage image) {
    if (request.validateOnly()) {
      return true;
    }
    Map<String, Integer> wanted = new HashMap<>();
    request.topics().forEach(topic -> wanted.put(topic.name(), topic.count()));
    return response.results().stream()
        .filter(topic -> topic.errorCode() == WireError.NONE.code())
        .map(topic -> image.topic(topic.name()))
        .allMatch(topic ->
            CreateTopicsApi.hasLeaders(topic)
                && topic.get().partitions().size() >= wanted.getOrDefault(topic.get().name(), 0));
  }
}
