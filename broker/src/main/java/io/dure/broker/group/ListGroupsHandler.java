package io.dure.broker.group;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.Access;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * ListGroups (API key 16): the groups whose coordinator is on this node, optionally filtered by
 * state and type. Groups that the client may not see are left out.
 */
public final class ListGroupsHandler
    implements Handler<ListGroupsRequestData, ListGroupsResponseData> {
  private final GroupShards groups;

  public ListGroupsHandler(GroupShards groups) {
    this.groups = groups;
  }

  @Override
  public void handle(
      ListGroupsRequestData request, RequestContext context, Reply<ListGroupsResponseData> reply) {
    var response = new ListGroupsResponseData();
    var command =
        new GroupCommand.ListGroups(
            Set.copyOf(request.statesFilter()), Set.copyOf(request.typesFilter()));
    Predicate<String> visible = visible(context.access());
    List<ListedGroup> found = new ArrayList<>();
    var completionCounter = new CompletionCounter(() -> reply.send(response.setGroups(found)));
    for (int partition : groups.here()) {
      completionCounter.open();
      groups.submit(
          partition,
          command,
          context.loop(),
          coordinatorReply -> {
            switch (coordinatorReply) {
              case CoordinatorReply.Answered<GroupAnswer.Listed>(GroupAnswer.Listed listed) ->
                  listed.groups().stream()
                      .filter(group -> visible.test(group.groupId()))
                      .forEach(group -> found.add(wire(group)));
              case CoordinatorReply.Unavailable<GroupAnswer.Listed>(WireError error) -> {
                // The partition has moved: its new coordinator lists these groups.
                if (error != WireError.NOT_COORDINATOR) {
                  response.setErrorCode(error.code());
                }
              }
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  /** Who may describe the cluster sees all groups, others those that they may describe. */
  private static Predicate<String> visible(Access access) {
    boolean all = access.showsOnCluster(AclOperation.DESCRIBE);
    return groupId -> all || access.shows(AclOperation.DESCRIBE, ResourceType.GROUP, groupId);
  }

  private static ListedGroup wire(GroupAnswer.ListedGroup group) {
    return new ListedGroup()
        .setGroupId(group.groupId())
        .setProtocolType(group.protocolType())
        .setGroupState(group.state())
        .setGroupType(group.type());
  }
}
