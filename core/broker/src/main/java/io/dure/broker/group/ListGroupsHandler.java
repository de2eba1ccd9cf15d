package io.dure.broker.group;

import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListGroupsResponseData.ListedGroup;

/**
 * ListGroups (API key 16): lists the groups whose coordinator is on this node, optionally filtered
 * by state and type. Groups that the client is not authorized to describe are omitted.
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
    list(request, context, reply, new LinkedHashMap<>(), 20);
  }

  /** Retries for a second while a coordinator moves, because no broker lists its groups. */
  private void list(
      ListGroupsRequestData request,
      RequestContext context,
      Reply<ListGroupsResponseData> reply,
      Map<String, ListedGroup> found,
      int retries) {
    var response = new ListGroupsResponseData();
    var command =
        new GroupCommand.ListGroups(
            Set.copyOf(request.statesFilter()), Set.copyOf(request.typesFilter()));
    Predicate<String> visible = visible(context.access());
    Set<Integer> listedPartitions = new HashSet<>(groups.localPartitions());
    var completionCounter =
        new CompletionCounter(() -> {
          if (retries > 0 && groups.mayHaveOthers(listedPartitions)) {
            context.loop().schedule(50, () -> list(request, context, reply, found, retries - 1));
          } else {
            reply.send(response.setGroups(new ArrayList<>(found.values())));
          }
        });
    for (int partition : List.copyOf(listedPartitions)) {
      completionCounter.open();
      groups.submit(
          partition,
          command,
          context.loop(),
          coordinatorReply -> {
            switch (coordinatorReply) {
              case CoordinatorReply.Answered<GroupResponse.Listed>(GroupResponse.Listed listed) ->
                  listed.groups().stream()
                      .filter(group -> visible.test(group.groupId()))
                      .forEach(group -> found.put(group.groupId(), wire(group)));
              case CoordinatorReply.Unavailable<GroupResponse.Listed>(WireError error) -> {
                if (error == WireError.NOT_COORDINATOR) {
                  listedPartitions.remove(partition);
                } else {
                  response.setErrorCode(error.code());
                }
              }
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  /**
   * Returns the group filter. A client with DESCRIBE on the cluster sees all groups; other clients
   * see only the groups that they may describe.
   */
  private static Predicate<String> visible(Access access) {
    boolean all = access.allowsQuietlyOnCluster(AclOperation.DESCRIBE);
    return groupId ->
        all || access.allowsQuietly(AclOperation.DESCRIBE, ResourceType.GROUP, groupId);
  }

  private static ListedGroup wire(GroupResponse.ListedGroup group) {
    return new ListedGroup()
        .setGroupId(group.groupId())
        .setProtocolType(group.protocolType())
        .setGroupState(group.state())
        .setGroupType(group.type());
  }
}
