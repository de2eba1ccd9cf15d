package io.dure.broker.group;

import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.MemberRef;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;

/**
 * LeaveGroup (API key 13): removes members from a group. Up to version 2, a request contains a
 * single member. Later versions may contain several, including static members removed by an
 * administrator.
 */
public final class LeaveGroupHandler
    implements Handler<LeaveGroupRequestData, LeaveGroupResponseData> {
  private static final short FIRST_WITH_SEVERAL_MEMBERS = 3;

  private final GroupShards groups;

  public LeaveGroupHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      LeaveGroupRequestData request, RequestContext context, Reply<LeaveGroupResponseData> reply) {
    if (!context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId())) {
      reply.send(rejected(WireError.GROUP_AUTHORIZATION_FAILED));
      return;
    }
    boolean several = context.version() >= FIRST_WITH_SEVERAL_MEMBERS;
    List<MemberRef> members =
        several
            ? request.members().stream()
                .map(m -> GroupResponses.member(m.memberId(), m.groupInstanceId()))
                .toList()
            : List.of(MemberRef.dynamic(request.memberId()));
    groups.submit(
        request.groupId(),
        new GroupCommand.Leave(request.groupId(), members),
        context.loop(),
        coordinatorReply ->
            reply.send(
                GroupResponses.either(
                    coordinatorReply,
                    left -> several ? response(left) : rejected(onlyError(left)),
                    LeaveGroupHandler::rejected)));
  }

  private static WireError onlyError(GroupResponse.Left left) {
    return left.members().isEmpty() ? left.error() : left.members().getFirst().error();
  }

  private static LeaveGroupResponseData response(GroupResponse.Left left) {
    LeaveGroupResponseData response = rejected(left.error());
    left.members()
        .forEach(m ->
            response
                .members()
                .add(
                    new MemberResponse()
                        .setMemberId(m.member().memberId())
                        .setGroupInstanceId(m.member().instanceId().orElse(null))
                        .setErrorCode(m.error().code())));
    return response;
  }

  private static LeaveGroupResponseData rejected(WireError error) {
    return new LeaveGroupResponseData().setErrorCode(error.code());
  }
}
