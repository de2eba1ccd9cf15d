package io.dure.broker.group;

import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;

/**
 * DeleteGroups (API key 42): deletes empty groups and their committed offsets or delivery state.
 */
public final class DeleteGroupsHandler
    implements Handler<DeleteGroupsRequestData, DeleteGroupsResponseData> {
  private static final short FIRST_WITH_ERROR_MESSAGE = 3;

  private final GroupShards groups;

  public DeleteGroupsHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      DeleteGroupsRequestData request,
      RequestContext context,
      Reply<DeleteGroupsResponseData> reply) {
    var response = new DeleteGroupsResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    // The response is keyed by group, so each group appears once.
    for (String groupId : List.copyOf(new LinkedHashSet<>(request.groupsNames()))) {
      Optional<Denial> denial =
          Denial.of(context.access(), AclOperation.DELETE, ResourceType.GROUP, groupId);
      if (denial.isPresent()) {
        response.results().add(denied(groupId, denial.get(), context.version()));
        continue;
      }
      completionCounter.open();
      groups.submit(
          groupId,
          new GroupCommand.DeleteGroup(groupId),
          context.loop(),
          coordinatorReply -> {
            WireError error =
                GroupResponses.either(coordinatorReply, GroupResponse.Deleted::error, e -> e);
            response.results().add(result(groupId, error, context.version()));
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static DeletableGroupResult denied(String groupId, Denial denial, short version) {
    return new DeletableGroupResult()
        .setGroupId(groupId)
        .setErrorCode(denial.error().code())
        .setErrorMessage(version >= FIRST_WITH_ERROR_MESSAGE ? denial.text() : null);
  }

  private static DeletableGroupResult result(String groupId, WireError error, short version) {
    var result = new DeletableGroupResult().setGroupId(groupId).setErrorCode(error.code());
    if (error != WireError.NONE && version >= FIRST_WITH_ERROR_MESSAGE) {
      result.setErrorMessage(
          GroupResponses.message(
              switch (error) {
                case NON_EMPTY_GROUP -> "group " + groupId + " has active members; stop them first";
                case GROUP_ID_NOT_FOUND -> "group " + groupId + " does not exist";
                default -> "the coordinator for group " + groupId + " is not available; try again";
              }));
    }
    return result;
  }
}
