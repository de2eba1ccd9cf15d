package io.dure.broker.replica;

import io.dure.broker.forward.ForwardedApi;
import io.dure.broker.request.ControllerErrors;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData.TopicPartitions;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * ElectLeaders (API key 43): elects preferred replicas or, in an unclean election, any remaining
 * replica. The response is delayed for a limited time until the elected replicas have become
 * leaders.
 */
public final class ElectLeadersApi
    implements ForwardedApi<ElectLeadersRequestData, ElectLeadersResponseData> {
  private static final byte PREFERRED = 0;
  private static final byte UNCLEAN = 1;

  /** Returns true for an unclean election, which may lose records. */
  static boolean isUnclean(ElectLeadersRequestData request) {
    return request.electionType() == UNCLEAN;
  }

  /**
   * Returns true if the election type is unknown. Kafka ignores the type if the partition list is
   * empty.
   */
  static boolean hasUnknownType(ElectLeadersRequestData request) {
    boolean empty = request.topicPartitions() != null && request.topicPartitions().isEmpty();
    return !empty && request.electionType() != PREFERRED && !isUnclean(request);
  }

  @Override
  public ApiKeys key() {
    return ApiKeys.ELECT_LEADERS;
  }

  @Override
  public Command command(ElectLeadersRequestData request) {
    return new Command.ElectLeaders(
        isUnclean(request),
        Optional.ofNullable(request.topicPartitions())
            .map(topics -> {
              List<Command.PartitionRef> partitions = new ArrayList<>();
              for (TopicPartitions topic : topics) {
                topic
                    .partitions()
                    .forEach(
                        index -> partitions.add(new Command.PartitionRef(topic.topic(), index)));
              }
              return partitions;
            }));
  }

  @Override
  public ElectLeadersResponseData response(
      ElectLeadersRequestData request, CommandResult commandResult, short version) {
    if (!(commandResult instanceof CommandResult.PartitionsDecided decided)) {
      return of(version, rejected(request, ControllerErrors.of(commandResult).error(), ""));
    }
    var response = new ElectLeadersResponseData();
    Map<String, ReplicaElectionResult> topics = new HashMap<>();
    for (CommandResult.PartitionDecision each : decided.partitions()) {
      topics
          .computeIfAbsent(each.topic(), name -> added(response, name))
          .partitionResult()
          .add(
              new PartitionResult()
                  .setPartitionId(each.partition())
                  .setErrorCode(each.result().error().code())
                  .setErrorMessage(each.result().message().orElse(null)));
    }
    return response;
  }

  private static ReplicaElectionResult added(ElectLeadersResponseData response, String name) {
    var topic = new ReplicaElectionResult().setTopic(name);
    response.replicaElectionResults().add(topic);
    return topic;
  }

  /** Adapts the response to an API version. Version 0 has only partition-level errors. */
  static ElectLeadersResponseData of(short version, ElectLeadersResponseData response) {
    return version == 0 ? response.setErrorCode(WireError.NONE.code()) : response;
  }

  /** Sets the error at the top level and for each partition. */
  @Override
  public ElectLeadersResponseData rejected(
      ElectLeadersRequestData request, WireError error, String reason) {
    var response = new ElectLeadersResponseData().setErrorCode(error.code());
    Optional.ofNullable(request.topicPartitions())
        .ifPresent(topics ->
            topics.forEach(topic -> {
              ReplicaElectionResult result = added(response, topic.topic());
              topic
                  .partitions()
                  .forEach(index ->
                      result
                          .partitionResult()
                          .add(
                              new PartitionResult()
                                  .setPartitionId(index)
                                  .setErrorCode(error.code())
                                  .setErrorMessage(reason)));
            }));
    return response;
  }

  @Override
  public int timeoutMs(ElectLeadersRequestData request) {
    return request.timeoutMs();
  }

  @Override
  public boolean isVisible(
      ElectLeadersRequestData request, ElectLeadersResponseData response, ClusterImage image) {
    return response.replicaElectionResults().stream()
        .allMatch(topic ->
            topic.partitionResult().stream()
                .allMatch(result -> hasExpectedLeader(request, topic.topic(), result, image)));
  }

  private static boolean hasExpectedLeader(
      ElectLeadersRequestData request, String topic, PartitionResult result, ClusterImage image) {
    if (result.errorCode() != WireError.NONE.code()) {
      return true;
    }
    Optional<PartitionImage> partition =
        image
            .topic(topic)
            .filter(each -> result.partitionId() < each.partitions().size())
            .map(each -> each.partitions().get(result.partitionId()));
    return partition.isPresent()
        && (isUnclean(request)
            ? partition.get().leader().isPresent()
            : partition
                .get()
                .leader()
                .equals(Optional.of(image.preferredLeader(partition.get().replicas()))));
  }

  /**
   * Reports partitions whose election did not succeed in time, for example because the preferred
   * replica lacked committed records.
   */
  @Override
  public ElectLeadersResponseData onVisibilityTimeout(
      ElectLeadersRequestData request, ElectLeadersResponseData response, ClusterImage image) {
    for (ReplicaElectionResult topic : response.replicaElectionResults()) {
      for (PartitionResult result : topic.partitionResult()) {
        if (!hasExpectedLeader(request, topic.topic(), result, image)) {
          result
              .setErrorCode(WireError.PREFERRED_LEADER_NOT_AVAILABLE.code())
              .setErrorMessage("Timed out waiting for the preferred replica to become the leader.");
        }
      }
    }
    return response;
  }
}
