package io.dure.broker.group;

import io.dure.base.Rng;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.codec.Blob;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.Protocol;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.JoinGroupResponseData.JoinGroupResponseMember;

/**
 * JoinGroup (API key 11): adds a member to the next generation of its group. The response is sent
 * once the other members have also joined.
 */
public final class JoinGroupHandler
    implements Handler<JoinGroupRequestData, JoinGroupResponseData> {
  private static final short FIRST_WITH_REBALANCE_TIMEOUT = 1;
  private static final short FIRST_REQUIRING_MEMBER_ID = 4;
  private static final short FIRST_WITH_PROTOCOL_TYPE = 7;
  private static final short FIRST_WITH_SKIP_ASSIGNMENT = 9;

  private final GroupShards groups;
  private final Rng rng;

  public JoinGroupHandler(GroupShards groups, Rng rng) {
    this.groups = groups;
    this.rng = rng;
  }

  @Override
  public void handle(
      JoinGroupRequestData request, RequestContext context, Reply<JoinGroupResponseData> reply) {
    if (!context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      reply.send(rejected(WireError.GROUP_AUTHORIZATION_FAILED, "", context.version()));
      return;
    }
    groups.submit(
        request.groupId(),
        command(request, context),
        context.loop(),
        coordinatorReply ->
            reply.send(
                GroupResponses.either(
                    coordinatorReply,
                    joined -> response(joined, context.version()),
                    error -> rejected(error, request.memberId(), context.version()))));
  }

  private GroupCommand.Join command(JoinGroupRequestData request, RequestContext context) {
    List<Protocol> protocols = new ArrayList<>();
    request.protocols().forEach(p -> protocols.add(new Protocol(p.name(), Blob.of(p.metadata()))));
    boolean hasRebalanceTimeout = context.version() >= FIRST_WITH_REBALANCE_TIMEOUT;
    return new GroupCommand.Join(
        request.groupId(),
        GroupResponses.member(request.memberId(), request.groupInstanceId()),
        new UUID(rng.nextLong(), rng.nextLong()).toString(),
        context.clientId(),
        "/" + context.clientHost(),
        request.sessionTimeoutMs(),
        hasRebalanceTimeout ? request.rebalanceTimeoutMs() : request.sessionTimeoutMs(),
        request.protocolType(),
        protocols,
        context.version() >= FIRST_REQUIRING_MEMBER_ID,
        context.version() >= FIRST_WITH_SKIP_ASSIGNMENT);
  }

  private static JoinGroupResponseData response(GroupResponse.Joined joined, short version) {
    if (joined.error() != WireError.NONE) {
      return rejected(joined.error(), joined.memberId(), version);
    }
    var response =
        new JoinGroupResponseData()
            .setGenerationId(joined.generation())
            .setProtocolType(joined.protocolType().orElse(null))
            .setProtocolName(
                joined.protocol().orElse(version >= FIRST_WITH_PROTOCOL_TYPE ? null : ""))
            .setLeader(joined.leader())
            .setSkipAssignment(joined.skipAssignment())
            .setMemberId(joined.memberId());
    joined
        .members()
        .forEach(m ->
            response
                .members()
                .add(
                    new JoinGroupResponseMember()
                        .setMemberId(m.memberId())
                        .setGroupInstanceId(m.instanceId().orElse(null))
                        .setMetadata(m.metadata().toArray())));
    return response;
  }

  private static JoinGroupResponseData rejected(WireError error, String memberId, short version) {
    return new JoinGroupResponseData()
        .setErrorCode(error.code())
        .setGenerationId(-1)
        .setProtocolName(version >= FIRST_WITH_PROTOCOL_TYPE ? null : "")
        .setLeader("")
        .setMemberId(memberId);
  }
}
