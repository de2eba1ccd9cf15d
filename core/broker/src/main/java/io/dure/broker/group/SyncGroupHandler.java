package io.dure.broker.group;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.codec.Blob;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;

/**
 * SyncGroup (API key 14): returns a member's assignment once the group leader has sent the
 * assignments.
 */
public final class SyncGroupHandler
    implements Handler<SyncGroupRequestData, SyncGroupResponseData> {
  private static final short FIRST_WITH_PROTOCOL_TYPE = 5;

  private final GroupShards groups;

  public SyncGroupHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      SyncGroupRequestData request, RequestContext context, Reply<SyncGroupResponseData> reply) {
    if (context.version() >= FIRST_WITH_PROTOCOL_TYPE
        && (request.protocolType() == null || request.protocolName() == null)) {
      reply.send(rejected(WireError.INCONSISTENT_GROUP_PROTOCOL));
      return;
    }
    if (!context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      reply.send(rejected(WireError.GROUP_AUTHORIZATION_FAILED));
      return;
    }
    Map<String, Blob> assignments = new HashMap<>();
    request.assignments().forEach(a -> assignments.put(a.memberId(), Blob.of(a.assignment())));
    var command =
        new GroupCommand.Sync(
            request.groupId(),
            GroupResponses.member(request.memberId(), request.groupInstanceId()),
            request.generationId(),
            Optional.ofNullable(request.protocolType()),
            Optional.ofNullable(request.protocolName()),
            assignments);
    groups.submit(
        request.groupId(),
        command,
        context.loop(),
        coordinatorReply ->
            reply.send(
                GroupResponses.either(
                    coordinatorReply, SyncGroupHandler::response, SyncGroupHandler::rejected)));
  }

  private static SyncGroupResponseData response(GroupResponse.Synced synced) {
    return new SyncGroupResponseData()
        .setErrorCode(synced.error().code())
        .setProtocolType(synced.protocolType().orElse(null))
        .setProtocolName(synced.protocol().orElse(null))
        .setAssignment(synced.assignment().toArray());
  }

  private static SyncGroupResponseData rejected(WireError error) {
    return new SyncGroupResponseData().setErrorCode(error.code());
  }
}
