package io.dure.broker.group;

import io.dure.base.Rng;
import io.dure.base.TopicId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.config.Feature;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.consumer.HeartbeatRequest;
import io.dure.group.consumer.HeartbeatResponse;
import io.dure.group.consumer.TopicPermissions;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData.TopicPartitions;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;

/**
 * ConsumerGroupHeartbeat (API key 68): used by members of the consumer protocol (KIP-848) to join a
 * group, report their owned partitions, receive their assignment, and leave.
 */
public final class ConsumerGroupHeartbeatHandler
    implements Handler<ConsumerGroupHeartbeatRequestData, ConsumerGroupHeartbeatResponseData> {
  private static final short FIRST_WITH_CLIENT_GENERATED_IDS = 1;

  private final Cluster cluster;
  private final GroupShards groups;
  private final Rng rng;

  public ConsumerGroupHeartbeatHandler(Cluster cluster, GroupShards groups, Rng rng) {
    this.cluster = cluster;
    this.groups = groups;
    this.rng = rng;
  }

  @Override
  public void handle(
      ConsumerGroupHeartbeatRequestData request,
      RequestContext context,
      Reply<ConsumerGroupHeartbeatResponseData> reply) {
    WireError rejection = rejection(request, context.access());
    if (rejection != WireError.NONE) {
      reply.send(response(HeartbeatResponse.rejected(rejection, "")));
      return;
    }
    HeartbeatRequest heartbeatRequest = toHeartbeat(request, context);
    groups.submit(
        request.groupId(),
        new GroupCommand.ConsumerHeartbeat(heartbeatRequest),
        context.loop(),
        coordinatorReply -> {
          HeartbeatResponse response =
              GroupResponses.either(
                  coordinatorReply,
                  GroupResponse.ConsumerHeartbeatAccepted::response,
                  error -> HeartbeatResponse.rejected(error, ""));
          reply.send(response(response));
        });
  }

  private WireError rejection(ConsumerGroupHeartbeatRequestData request, Access access) {
    if (cluster.image().isDisabled(Feature.GROUP_VERSION)) {
      return WireError.UNSUPPORTED_VERSION;
    }
    if (!access.allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      return WireError.GROUP_AUTHORIZATION_FAILED;
    }
    List<String> topics = request.subscribedTopicNames();
    boolean visible =
        topics == null
            || topics.stream()
                .allMatch(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    return visible ? WireError.NONE : WireError.TOPIC_AUTHORIZATION_FAILED;
  }

  private HeartbeatRequest toHeartbeat(
      ConsumerGroupHeartbeatRequestData request, RequestContext context) {
    return new HeartbeatRequest(
        request.groupId(),
        request.memberId(),
        request.memberEpoch(),
        Ids.wire(new UUID(rng.nextLong(), rng.nextLong())).toString(),
        context.version() >= FIRST_WITH_CLIENT_GENERATED_IDS,
        Optional.ofNullable(request.instanceId()),
        Optional.ofNullable(request.rackId()),
        context.clientId(),
        "/" + context.clientHost(),
        request.rebalanceTimeoutMs(),
        Optional.ofNullable(request.subscribedTopicNames()).map(TreeSet::new),
        Optional.ofNullable(request.subscribedTopicRegex()),
        Optional.ofNullable(request.serverAssignor()),
        Optional.ofNullable(request.topicPartitions())
            .map(topics -> existing(topics, cluster.image())),
        visibleTopics(context.access()));
  }

  private static TopicPermissions visibleTopics(Access access) {
    return image -> {
      Access now = access.asOf(image);
      return topic -> now.allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    };
  }

  /** Returns the reported partitions, excluding those that do not exist. */
  private static PartitionSet<TopicId> existing(List<TopicPartitions> topics, ClusterImage image) {
    var draft = new PartitionSet.Builder<TopicId>();
    for (TopicPartitions topic : topics) {
      TopicId id = Ids.topic(topic.topicId());
      int end = image.topic(id).map(t -> t.partitions().size()).orElse(0);
      for (int partition : topic.partitions()) {
        if (partition >= 0 && partition < end) {
          draft.add(id, partition);
        }
      }
    }
    return draft.build();
  }

  private static ConsumerGroupHeartbeatResponseData response(HeartbeatResponse answer) {
    var response = new ConsumerGroupHeartbeatResponseData();
    if (answer.error() != WireError.NONE) {
      return response
          .setErrorCode(answer.error().code())
          .setErrorMessage(
              answer.reason().isEmpty() ? null : GroupResponses.message(answer.reason()));
    }
    return response
        .setMemberId(answer.memberId())
        .setMemberEpoch(answer.memberEpoch())
        .setHeartbeatIntervalMs(answer.heartbeatIntervalMs())
        .setAssignment(answer.assignment().map(ConsumerGroupHeartbeatHandler::wire).orElse(null));
  }

  private static ConsumerGroupHeartbeatResponseData.Assignment wire(
      PartitionSet<TopicId> assigned) {
    var topics = new ArrayList<ConsumerGroupHeartbeatResponseData.TopicPartitions>();
    assigned
        .keys()
        .forEach(topic ->
            topics.add(
                new ConsumerGroupHeartbeatResponseData.TopicPartitions()
                    .setTopicId(Ids.wire(topic))
                    .setPartitions(assigned.partitionsOf(topic))));
    return new ConsumerGroupHeartbeatResponseData.Assignment().setTopicPartitions(topics);
  }
}
