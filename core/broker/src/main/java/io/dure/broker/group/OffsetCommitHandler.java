package io.dure.broker.group;

import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.OffsetKey;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponsePartition;
import org.apache.kafka.common.message.OffsetCommitResponseData.OffsetCommitResponseTopic;

/**
 * OffsetCommit (API key 8): stores the offsets of a group. This handler rejects unknown topics and
 * partitions, and topics that the client is not authorized to read. The remaining offsets are
 * passed to the group coordinator. In every version, offsets are stored with the topic ID so that
 * they never apply to a recreated topic with the same name.
 */
public final class OffsetCommitHandler
    implements Handler<OffsetCommitRequestData, OffsetCommitResponseData> {
  private static final short LAST_WITH_RETENTION = 4;
  private static final short FIRST_WITH_GROUP_ID_NOT_FOUND = 9;
  private static final short FIRST_WITH_TOPIC_IDS = 10;

  private final Cluster cluster;
  private final GroupShards groups;

  public OffsetCommitHandler(Cluster cluster, GroupShards groups) {
    this.cluster = cluster;
    this.groups = groups;
  }

  @Override
  public void handle(
      OffsetCommitRequestData request,
      RequestContext context,
      Reply<OffsetCommitResponseData> reply) {
    var response = new OffsetCommitResponseData();
    List<OffsetToCommit> offsets = new ArrayList<>();
    List<OffsetCommitResponsePartition> undecided = new ArrayList<>();
    ClusterImage image = cluster.image();
    boolean mayCommit =
        context.access().allows(AclOperation.READ, ResourceType.GROUP, request.groupId());
    for (OffsetCommitRequestTopic topic : request.topics()) {
      var responses =
          new OffsetCommitResponseTopic().setName(topic.name()).setTopicId(topic.topicId());
      response.topics().add(responses);
      OffsetTopic known =
          mayCommit
              ? topic(image, topic, context)
              : OffsetTopic.rejected(WireError.GROUP_AUTHORIZATION_FAILED);
      for (OffsetCommitRequestPartition partition : topic.partitions()) {
        var answer =
            new OffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
        responses.partitions().add(answer);
        WireError rejection = known.rejectionOf(partition.partitionIndex());
        answer.setErrorCode(rejection.code());
        if (rejection == WireError.NONE) {
          offsets.add(offset(known.image().orElseThrow(), partition));
          undecided.add(answer);
        }
      }
    }
    if (offsets.isEmpty()) {
      reply.send(response);
      return;
    }
    groups.submit(
        request.groupId(),
        command(request, context, offsets),
        context.loop(),
        coordinatorReply -> {
          List<WireError> errors =
              GroupResponses.either(
                  coordinatorReply,
                  c -> c.errors(),
                  error -> undecided.stream().map(_ -> error).toList());
          for (int i = 0; i < undecided.size(); i++) {
            undecided.get(i).setErrorCode(errors.get(i).code());
          }
          reply.send(response);
        });
  }

  private static OffsetTopic topic(
      ClusterImage image, OffsetCommitRequestTopic topic, RequestContext context) {
    return context.version() >= FIRST_WITH_TOPIC_IDS
        ? OffsetTopic.withId(image.topic(Ids.topic(topic.topicId())), context.access())
        : OffsetTopic.named(topic.name(), image.topic(topic.name()), context.access());
  }

  private static OffsetToCommit offset(TopicImage topic, OffsetCommitRequestPartition partition) {
    return new OffsetToCommit(
        OffsetKey.of(topic, partition.partitionIndex()),
        partition.committedOffset(),
        partition.committedLeaderEpoch(),
        Objects.requireNonNullElse(partition.committedMetadata(), ""));
  }

  private static GroupCommand.CommitOffsets command(
      OffsetCommitRequestData request, RequestContext context, List<OffsetToCommit> offsets) {
    return new GroupCommand.CommitOffsets(
        request.groupId(),
        GroupResponses.member(request.memberId(), request.groupInstanceId()),
        request.generationIdOrMemberEpoch(),
        context.version() <= LAST_WITH_RETENTION ? request.retentionTimeMs() : -1,
        context.version() >= FIRST_WITH_GROUP_ID_NOT_FOUND,
        offsets);
  }
}
