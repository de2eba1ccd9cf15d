package io.dure.broker.group;

import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;

/** DescribeGroups (API key 15): returns the state and members of groups. */
public final class DescribeGroupsHandler
    implements Handler<DescribeGroupsRequestData, DescribeGroupsResponseData> {
  private static final short FIRST_WITH_GROUP_ID_NOT_FOUND = 6;

  private final GroupShards groups;

  public DescribeGroupsHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      DescribeGroupsRequestData request,
      RequestContext context,
      Reply<DescribeGroupsResponseData> reply) {
    List<String> requested = request.groups();
    var responses = new DescribedGroup[requested.size()];
    var completionCounter =
        new CompletionCounter(
            () -> reply.send(new DescribeGroupsResponseData().setGroups(List.of(responses))));
    for (int i = 0; i < requested.size(); i++) {
      int at = i;
      String groupId = requested.get(i);
      if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, groupId)) {
        responses[i] =
            new DescribedGroup()
                .setGroupId(groupId)
                .setErrorCode(WireError.GROUP_AUTHORIZATION_FAILED.code());
        continue;
      }
      completionCounter.open();
      groups.submit(
          groupId,
          new GroupCommand.Describe(groupId),
          context.loop(),
          outcome -> {
            responses[at] =
                GroupResponses.either(
                        outcome,
                        described -> described(described, context.version()),
                        error -> new DescribedGroup().setErrorCode(error.code()))
                    .setGroupId(groupId);
            if (request.includeAuthorizedOperations()
                && responses[at].errorCode() == WireError.NONE.code()) {
              responses[at].setAuthorizedOperations(
                  context.access().operations(ResourceType.GROUP, groupId));
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static DescribedGroup described(GroupResponse.Described described, short version) {
    var group =
        new DescribedGroup()
            .setGroupState(described.state())
            .setProtocolType(described.protocolType())
            .setProtocolData(described.protocol());
    if (described.error() != WireError.NONE && version >= FIRST_WITH_GROUP_ID_NOT_FOUND) {
      group
          .setErrorCode(described.error().code())
          .setErrorMessage(GroupResponses.message(described.reason()));
    }
    described
        .members()
        .forEach(m ->
            group
                .members()
                .add(
                    new DescribedGroupMember()
                        .setMemberId(m.memberId())
                        .setGroupInstanceId(m.instanceId().orElse(null))
                        .setClientId(m.clientId())
                        .setClientHost(m.clientHost())
                        .setMemberMetadata(m.metadata().toArray())
                        .setMemberAssignment(m.assignment().toArray())));
    return group;
  }
}
