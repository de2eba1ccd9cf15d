package io.dure.broker.group;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;

/**
 * Heartbeat (API key 12): keeps a member's session alive. The response indicates whether the member
 * must rejoin.
 */
public final class HeartbeatHandler
    implements Handler<HeartbeatRequestData, HeartbeatResponseData> {
  private final GroupShards groups;

  public HeartbeatHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      HeartbeatRequestData request, RequestContext context, Reply<HeartbeatResponseData> reply) {
    if (!context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      reply.send(response(WireError.GROUP_AUTHORIZATION_FAILED));
      return;
    }
    var command =
        new GroupCommand.Heartbeat(
            request.groupId(),
            GroupResponses.member(request.memberId(), request.groupInstanceId()),
            request.generationId());
    groups.submit(
        request.groupId(),
        command,
        context.loop(),
        coordinatorReply ->
            reply.send(
                response(
                    GroupResponses.either(
                        coordinatorReply,
                        GroupResponse.HeartbeatAccepted::error,
                        HeartbeatHandler::whileUnavailable))));
  }

  private static HeartbeatResponseData response(WireError error) {
    return new HeartbeatResponseData().setErrorCode(error.code());
  }

  /**
   * Accepts heartbeats while the coordinator replays its log, because some clients end their
   * session on any error. The session timeouts of all members restart after the replay.
   */
  private static WireError whileUnavailable(WireError error) {
    return error == WireError.COORDINATOR_LOAD_IN_PROGRESS ? WireError.NONE : error;
  }
}
