package io.dure.share.api;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.share.AssignedTopic;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareRejection;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData.TopicPartitions;

/**
 * ShareGroupHeartbeat (API key 76): used by share consumers to join a group, receive their
 * assignment, and leave.
 */
public final class ShareGroupHeartbeatHandler
    implements Handler<ShareGroupHeartbeatRequestData, ShareGroupHeartbeatResponseData> {
  private static final int MAX_MEMBER_ID_CHARS = 36;

  private final ShareCommands commands;

  ShareGroupHeartbeatHandler(ShareCommands commands) {
    this.commands = commands;
  }

  @Override
  public void handle(
      ShareGroupHeartbeatRequestData request,
      RequestContext context,
      Reply<ShareGroupHeartbeatResponseData> reply) {
    Optional<ShareRejection> rejection =
        commands
            .rejection(context.access(), AclOperation.READ, request.groupId())
            .or(() -> rejection(request, context.access()));
    if (rejection.isPresent()) {
      reply.send(rejected(rejection.get()));
      return;
    }
    var heartbeat =
        new ShareCommand.Heartbeat(
            request.groupId(),
            request.memberId(),
            request.memberEpoch(),
            connectionId(context),
            Optional.ofNullable(request.rackId()),
            context.clientId(),
            "/" + context.clientHost(),
            Optional.ofNullable(request.subscribedTopicNames())
                .map(names -> List.copyOf(new TreeSet<>(names))));
    commands.unlessCyclic(
        request.groupId(),
        heartbeat.topics().filter(_ -> request.memberEpoch() >= 0).orElse(List.of()),
        context.loop(),
        cycle -> reply.send(rejected(cycle)),
        () -> submit(heartbeat, context, reply));
  }

  private void submit(
      ShareCommand.Heartbeat heartbeat,
      RequestContext context,
      Reply<ShareGroupHeartbeatResponseData> reply) {
    commands.submit(
        heartbeat.groupId(),
        heartbeat,
        rejected -> rejected,
        context.loop(),
        response -> {
          switch (response) {
            case ShareResponse.Rejected rejected -> reply.send(rejected(rejected.rejection()));
            case ShareResponse.Accepted accepted -> {
              if (accepted.memberEpoch() != ShareCommand.Heartbeat.LEAVE) {
                notifyOnDisconnect(heartbeat, context);
              }
              reply.send(accepted(heartbeat.memberId(), accepted));
            }
          }
        });
  }

  private static long connectionId(RequestContext context) {
    return ((long) context.clientHost().hashCode() << Integer.SIZE) | context.clientPort();
  }

  private static Optional<ShareRejection> rejection(
      ShareGroupHeartbeatRequestData request, Access access) {
    if (request.memberId().isEmpty() || request.memberId().length() > MAX_MEMBER_ID_CHARS) {
      return Optional.of(
          new ShareRejection(
              WireError.INVALID_REQUEST,
              "MemberId must have 1 to " + MAX_MEMBER_ID_CHARS + " characters."));
    }
    List<String> topics = request.subscribedTopicNames();
    boolean visible =
        topics == null
            || topics.stream()
                .allMatch(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
    return visible
        ? Optional.empty()
        : Optional.of(ShareCommands.withoutMessage(WireError.TOPIC_AUTHORIZATION_FAILED));
  }

  /**
   * Notifies the coordinator when the connection of the latest heartbeat closes, since the member
   * may have failed.
   */
  private void notifyOnDisconnect(ShareCommand.Heartbeat heartbeat, RequestContext context) {
    String groupId = heartbeat.groupId();
    var hint =
        new ShareCommand.ConnectionLost(groupId, heartbeat.memberId(), heartbeat.connectionId());
    context
        .signals()
        .whenClosed(
            groupId + "/" + heartbeat.memberId(),
            () ->
                commands.submit(
                    groupId, hint, _ -> new ShareResponse.Noted(), context.loop(), _ -> {}));
  }

  private static ShareGroupHeartbeatResponseData rejected(ShareRejection rejection) {
    return new ShareGroupHeartbeatResponseData()
        .setErrorCode(rejection.error().code())
        .setErrorMessage(ShareCommands.message(rejection));
  }

  private static ShareGroupHeartbeatResponseData accepted(
      String memberId, ShareResponse.Accepted accepted) {
    return new ShareGroupHeartbeatResponseData()
        .setMemberId(memberId)
        .setMemberEpoch(accepted.memberEpoch())
        .setHeartbeatIntervalMs(accepted.heartbeatIntervalMs())
        .setAssignment(accepted.assignment().map(ShareGroupHeartbeatHandler::wire).orElse(null));
  }

  private static Assignment wire(List<AssignedTopic> topics) {
    return new Assignment()
        .setTopicPartitions(
            topics.stream()
                .map(topic ->
                    new TopicPartitions()
                        .setTopicId(Ids.wire(topic.id()))
                        .setPartitions(topic.partitions()))
                .toList());
  }
}
