package io.dure.broker.group;

import io.dure.base.Endpoint;
import io.dure.base.Rng;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.member.PartitionSet;
import io.dure.group.streams.Endpoints;
import io.dure.group.streams.Status;
import io.dure.group.streams.StreamsHeartbeat;
import io.dure.group.streams.StreamsResponse;
import io.dure.group.streams.StreamsResponse.Accepted;
import io.dure.group.streams.StreamsResponse.Rejected;
import io.dure.group.streams.TaskKey;
import io.dure.group.streams.TaskKey.Role;
import io.dure.group.streams.Topology;
import io.dure.metadata.Access;
import io.dure.metadata.FeatureLevel;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.EndpointToPartitions;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData.TopicPartition;

/**
 * StreamsGroupHeartbeat (API key 88): used by stream threads (KIP-1071) to join a group with their
 * topology, report their tasks, receive their assignment, and leave.
 */
public final class StreamsGroupHeartbeatHandler
    implements Handler<StreamsGroupHeartbeatRequestData, StreamsGroupHeartbeatResponseData> {
  private static final short FIRST_WITH_MISSING_TAGS = 1;

  private final Cluster cluster;
  private final GroupShards groups;
  private final InternalTopicCreation creation;
  private final Rng rng;

  public StreamsGroupHeartbeatHandler(
      Cluster cluster, GroupShards groups, InternalTopicCreation creation, Rng rng) {
    this.cluster = cluster;
    this.groups = groups;
    this.creation = creation;
    this.rng = rng;
  }

  @Override
  public void handle(
      StreamsGroupHeartbeatRequestData request,
      RequestContext context,
      Reply<StreamsGroupHeartbeatResponseData> reply) {
    StreamsHeartbeat heartbeat =
        StreamsRequests.heartbeat(request, context, Long.toString(rng.nextLong()));
    Optional<Rejected> rejection =
        rejection(heartbeat, context.access()).or(() -> StreamsRequests.malformed(request));
    if (rejection.isPresent()) {
      reply.send(response(rejection.get(), heartbeat, context));
      return;
    }
    groups.submit(
        request.groupId(),
        new GroupCommand.OfStreams(heartbeat, cluster.image()),
        context.loop(),
        outcome ->
            reply.send(
                response(
                    GroupResponses.either(
                        outcome,
                        GroupResponse.OfStreams::response,
                        error -> new Rejected(error, "")),
                    heartbeat,
                    context)));
  }

  private Optional<Rejected> rejection(StreamsHeartbeat heartbeat, Access access) {
    if (!FeatureLevel.STREAMS_GROUPS.isReached(cluster.image())) {
      return FeatureLevel.STREAMS_GROUPS
          .rejection(cluster.image())
          .map(it -> new Rejected(WireError.UNSUPPORTED_VERSION, it));
    }
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, heartbeat.groupId())) {
      return Optional.of(new Rejected(WireError.GROUP_AUTHORIZATION_FAILED, ""));
    }
    Set<String> topics = heartbeat.topology().map(Topology::topics).orElse(Set.of());
    return StreamsRequests.invalidTopics(topics)
        .or(() ->
            topics.stream()
                .filter(it -> !access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, it))
                .findFirst()
                .map(it ->
                    new Rejected(
                        WireError.TOPIC_AUTHORIZATION_FAILED,
                        "Topic authorization failed: DESCRIBE permission is required on topic "
                            + it
                            + ".")));
  }

  private StreamsGroupHeartbeatResponseData response(
      StreamsResponse.Heartbeat result, StreamsHeartbeat request, RequestContext context) {
    var response = new StreamsGroupHeartbeatResponseData();
    return switch (result) {
      case Rejected(WireError error, String reason) ->
          response
              .setErrorCode(error.code())
              .setErrorMessage(reason.isEmpty() ? null : GroupResponses.message(reason));
      case StreamsResponse.Left(int epoch) ->
          response.setMemberId(request.memberId()).setMemberEpoch(epoch);
      case Accepted accepted -> {
        notifyOnDisconnect(request, context);
        yield accepted(accepted, context).setMemberId(request.memberId());
      }
    };
  }

  /** Notifies the coordinator when the connection closes, since the member may have failed. */
  private void notifyOnDisconnect(StreamsHeartbeat request, RequestContext context) {
    var hint =
        new GroupCommand.ConnectionLost(
            request.groupId(), request.memberId(), request.connection());
    context
        .signals()
        .whenClosed(
            hint.groupId() + "/" + hint.memberId(),
            () -> groups.submit(hint.groupId(), hint, context.loop(), _ -> {}));
  }

  private StreamsGroupHeartbeatResponseData accepted(Accepted accepted, RequestContext context) {
    var response =
        new StreamsGroupHeartbeatResponseData()
            .setMemberEpoch(accepted.memberEpoch())
            .setHeartbeatIntervalMs(accepted.heartbeatIntervalMs())
            .setTaskOffsetIntervalMs(accepted.settings().taskOffsetIntervalMs())
            .setAcceptableRecoveryLag(accepted.settings().acceptableRecoveryLag())
            .setEndpointInformationEpoch(accepted.endpointsEpoch());
    for (Status status : accepted.statuses()) {
      String detail = status.detail();
      if (status.code() == Status.Code.MISSING_INTERNAL_TOPICS) {
        detail +=
            creation.create(accepted.missingTopics(), context).map(it -> "; " + it).orElse("");
      }
      if (status.code() != Status.Code.MISSING_CLIENT_TAGS
          || context.version() >= FIRST_WITH_MISSING_TAGS) {
        response
            .status()
            .add(
                new StreamsGroupHeartbeatResponseData.Status()
                    .setStatusCode(status.code().id())
                    .setStatusDetail(GroupResponses.message(detail)));
      }
    }
    accepted
        .assignment()
        .ifPresent(it ->
            response
                .setActiveTasks(tasks(it, Role.ACTIVE))
                .setStandbyTasks(tasks(it, Role.STANDBY))
                .setWarmupTasks(List.of()));
    accepted
        .endpoints()
        .ifPresent(all ->
            response.setPartitionsByUserEndpoint(
                all.entrySet().stream().map(it -> served(it.getKey(), it.getValue())).toList()));
    return response;
  }

  private static List<TaskIds> tasks(PartitionSet<TaskKey> tasks, Role role) {
    return tasks.keys().stream()
        .filter(it -> it.role() == role)
        .map(it ->
            new TaskIds().setSubtopologyId(it.subtopology()).setPartitions(tasks.partitionsOf(it)))
        .toList();
  }

  private static EndpointToPartitions served(Endpoint endpoint, Endpoints.Served served) {
    return new EndpointToPartitions()
        .setUserEndpoint(
            new StreamsGroupHeartbeatResponseData.Endpoint()
                .setHost(endpoint.host())
                .setPort(endpoint.port()))
        .setActivePartitions(partitions(served.active()))
        .setStandbyPartitions(partitions(served.standby()));
  }

  private static List<TopicPartition> partitions(Map<String, Set<Integer>> byTopic) {
    return byTopic.entrySet().stream()
        .map(it ->
            new TopicPartition().setTopic(it.getKey()).setPartitions(List.copyOf(it.getValue())))
        .toList();
  }
}
