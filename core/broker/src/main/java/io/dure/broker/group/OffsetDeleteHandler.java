package io.dure.broker.group;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.OffsetKey;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;

/**
 * OffsetDelete (API key 47): deletes a group's committed offsets for topics that the group no
 * longer consumes.
 */
public final class OffsetDeleteHandler
    implements Handler<OffsetDeleteRequestData, OffsetDeleteResponseData> {
  private final Cluster cluster;
  private final GroupShards groups;

  public OffsetDeleteHandler(Cluster cluster, GroupShards groups) {
    this.cluster = cluster;
    this.groups = groups;
  }

  @Override
  public void handle(
      OffsetDeleteRequestData request,
      RequestContext context,
      Reply<OffsetDeleteResponseData> reply) {
    if (!context.access().allows(AclOperation.DELETE, ResourceType.GROUP, request.groupId())) {
      WireError error = WireError.GROUP_AUTHORIZATION_FAILED;
      reply.send(new OffsetDeleteResponseData().setErrorCode(error.code()));
      return;
    }
    if (request.groupId().isEmpty()) {
      reply.send(new OffsetDeleteResponseData().setErrorCode(WireError.INVALID_GROUP_ID.code()));
      return;
    }
    var response = new OffsetDeleteResponseData();
    List<OffsetKey> keys = new ArrayList<>();
    List<OffsetDeleteResponsePartition> undecided = new ArrayList<>();
    for (OffsetDeleteRequestTopic topic : request.topics()) {
      var responses = new OffsetDeleteResponseTopic().setName(topic.name());
      response.topics().add(responses);
      OffsetTopic known =
          OffsetTopic.named(topic.name(), cluster.image().topic(topic.name()), context.access());
      topic
          .partitions()
          .forEach(p -> {
            var answer = new OffsetDeleteResponsePartition().setPartitionIndex(p.partitionIndex());
            responses.partitions().add(answer);
            WireError rejection = known.rejectionOf(p.partitionIndex());
            answer.setErrorCode(rejection.code());
            if (rejection == WireError.NONE) {
              keys.add(OffsetKey.of(known.image().orElseThrow(), p.partitionIndex()));
              undecided.add(answer);
            }
          });
    }
    groups.submit(
        request.groupId(),
        new GroupCommand.DeleteOffsets(request.groupId(), keys),
        context.loop(),
        coordinatorReply ->
            reply.send(
                GroupResponses.either(
                    coordinatorReply,
                    deleted -> completeResponse(response, deleted, undecided),
                    error -> new OffsetDeleteResponseData().setErrorCode(error.code()))));
  }

  private static OffsetDeleteResponseData completeResponse(
      OffsetDeleteResponseData response,
      GroupResponse.OffsetsDeleted deleted,
      List<OffsetDeleteResponsePartition> undecided) {
    if (deleted.error() != WireError.NONE) {
      return new OffsetDeleteResponseData().setErrorCode(deleted.error().code());
    }
    for (int i = 0; i < undecided.size(); i++) {
      undecided.get(i).setErrorCode(deleted.errors().get(i).code());
    }
    return response;
  }
}
