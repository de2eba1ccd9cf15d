package io.dure.broker.group;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartition;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopic;

/**
 * OffsetFetch (API key 9): returns the committed offsets of groups.
 *
 * <p>The handler uses the batched format of version 8 internally, and converts the requests and
 * responses of older versions.
 */
public final class OffsetFetchHandler
    implements Handler<OffsetFetchRequestData, OffsetFetchResponseData> {
  private static final short FIRST_WITH_TOP_LEVEL_ERROR = 2;
  private static final short FIRST_WITH_SEVERAL_GROUPS = 8;

  private final Cluster cluster;
  private final GroupShards groups;

  public OffsetFetchHandler(Cluster cluster, GroupShards groups) {
    this.cluster = cluster;
    this.groups = groups;
  }

  @Override
  public void handle(
      OffsetFetchRequestData request,
      RequestContext context,
      Reply<OffsetFetchResponseData> reply) {
    List<OffsetFetchRequestGroup> requested =
        context.version() >= FIRST_WITH_SEVERAL_GROUPS
            ? request.groups()
            : List.of(singleGroup(request));
    var responses = new OffsetFetchResponseGroup[requested.size()];
    var completionCounter =
        new CompletionCounter(() -> reply.send(response(List.of(responses), context.version())));
    ClusterImage image = cluster.image();
    for (int i = 0; i < requested.size(); i++) {
      int at = i;
      OffsetFetchRequestGroup group = requested.get(i);
      if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
        responses[i] = OffsetQuery.rejected(group, WireError.GROUP_AUTHORIZATION_FAILED);
        continue;
      }
      var query = new OffsetQuery(group, image, context);
      completionCounter.open();
      groups.submit(
          group.groupId(),
          query.command(request.requireStable()),
          context.loop(),
          outcome -> {
            responses[at] =
                GroupResponses.either(
                    outcome, query::toResponse, error -> OffsetQuery.rejected(group, error));
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static OffsetFetchRequestGroup singleGroup(OffsetFetchRequestData request) {
    var group = new OffsetFetchRequestGroup().setGroupId(request.groupId());
    if (request.topics() == null) {
      return group.setTopics(null);
    }
    List<OffsetFetchRequestTopics> topics = new ArrayList<>();
    request
        .topics()
        .forEach(t ->
            topics.add(
                new OffsetFetchRequestTopics()
                    .setName(t.name())
                    .setPartitionIndexes(t.partitionIndexes())));
    return group.setTopics(topics);
  }

  private static OffsetFetchResponseData response(
      List<OffsetFetchResponseGroup> groups, short version) {
    if (version >= FIRST_WITH_SEVERAL_GROUPS) {
      groups.stream().filter(g -> g.errorCode() != 0).forEach(g -> g.setTopics(List.of()));
      return new OffsetFetchResponseData().setGroups(groups);
    }
    OffsetFetchResponseGroup singleGroup = groups.getFirst();
    var response = new OffsetFetchResponseData();
    if (version >= FIRST_WITH_TOP_LEVEL_ERROR) {
      response.setErrorCode(singleGroup.errorCode());
      if (singleGroup.errorCode() != 0) {
        return response;
      }
    }
    singleGroup
        .topics()
        .forEach(t ->
            response
                .topics()
                .add(
                    new OffsetFetchResponseTopic()
                        .setName(t.name())
                        .setPartitions(
                            t.partitions().stream().map(OffsetFetchHandler::toLegacy).toList())));
    return response;
  }

  private static OffsetFetchResponsePartition toLegacy(OffsetFetchResponsePartitions partition) {
    return new OffsetFetchResponsePartition()
        .setPartitionIndex(partition.partitionIndex())
        .setCommittedOffset(partition.committedOffset())
        .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
        .setMetadata(partition.metadata())
        .setErrorCode(partition.errorCode());
  }
}
