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
 * OffsetFetch (API key 9): the committed offsets of groups.
 *
 * <p>Works with the model of version 8 (several groups) and converts requests and responses of
 * older versions.
 */
public final class OffsetFetchHandler
    implements Handler<OffsetFetchRequestData, OffsetFetchResponseData> {
  private static final short FIRST_WITH_AN_ERROR_OF_ITS_OWN = 2;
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
    List<OffsetFetchRequestGroup> asked =
        context.version() >= FIRST_WITH_SEVERAL_GROUPS ? request.groups() : List.of(only(request));
    var answers = new OffsetFetchResponseGroup[asked.size()];
    var completionCounter =
        new CompletionCounter(() -> reply.send(response(List.of(answers), context.version())));
    ClusterImage image = cluster.image();
    for (int i = 0; i < asked.size(); i++) {
      int at = i;
      OffsetFetchRequestGroup group = asked.get(i);
      if (!context.access().allows(AclOperation.DESCRIBE, ResourceType.GROUP, group.groupId())) {
        answers[i] = OffsetQuery.refused(group, WireError.GROUP_AUTHORIZATION_FAILED);
        continue;
      }
      var query = new OffsetQuery(group, image, context);
      completionCounter.open();
      groups.submit(
          group.groupId(),
          query.command(request.requireStable()),
          context.loop(),
          outcome -> {
            answers[at] =
                GroupResponses.either(
                    outcome, query::answer, error -> OffsetQuery.refused(group, error));
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static OffsetFetchRequestGroup only(OffsetFetchRequestData request) {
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
    OffsetFetchResponseGroup only = groups.getFirst();
    var response = new OffsetFetchResponseData();
    if (version >= FIRST_WITH_AN_ERROR_OF_ITS_OWN) {
      response.setErrorCode(only.errorCode());
      if (only.errorCode() != 0) {
        return response;
      }
    }
    only.topics()
        .forEach(t ->
            response
                .topics()
                .add(
                    new OffsetFetchResponseTopic()
                        .setName(t.name())
                        .setPartitions(
                            t.partitions().stream().map(OffsetFetchHandler::old).toList())));
    return response;
  }

  private static OffsetFetchResponsePartition old(OffsetFetchResponsePartitions partition) {
    return new OffsetFetchResponsePartition()
        .setPartitionIndex(partition.partitionIndex())
        .setCommittedOffset(partition.committedOffset())
        .setCommittedLeaderEpoch(partition.committedLeaderEpoch())
        .setMetadata(partition.metadata())
        .setErrorCode(partition.errorCode());
  }
}
