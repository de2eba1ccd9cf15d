package io.dure.broker.group;

import io.dure.base.TopicId;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupAnswer.FetchedOffset;
import io.dure.group.GroupCommand;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReader;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;

/**
 * The part of an OffsetFetch request about one group: a command for the group's coordinator, and
 * the response that its answer becomes. Offsets are only shown of topics that the client may
 * describe: others are refused if the client names them, and left out if it asks for all.
 */
final class OffsetQuery {
  private static final short FIRST_WITH_TOPIC_IDS = 10;
  private static final long NO_OFFSET = -1;

  private final OffsetFetchRequestGroup group;
  private final ClusterImage image;
  private final RequestContext context;
  private final List<OffsetKey> keys = new ArrayList<>();
  private final List<OffsetFetchResponseTopics> refusedTopics = new ArrayList<>();

  OffsetQuery(OffsetFetchRequestGroup group, ClusterImage image, RequestContext context) {
    this.group = group;
    this.image = image;
    this.context = context;
    if (!asksForAll()) {
      group.topics().forEach(this::add);
    }
  }

  private boolean asksForAll() {
    return group.topics() == null;
  }

  private void add(OffsetFetchRequestTopics topic) {
    boolean byId = context.version() >= FIRST_WITH_TOPIC_IDS;
    Optional<TopicImage> known =
        byId ? image.topic(Ids.topic(topic.topicId())) : image.topic(topic.name());
    if (byId && known.isEmpty()) {
      refusedTopics.add(refused(topic, WireError.UNKNOWN_TOPIC_ID));
      return;
    }
    String name = known.map(TopicImage::name).orElse(topic.name());
    if (context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
      TopicId id = known.map(TopicImage::id).orElse(TopicId.ZERO);
      topic.partitionIndexes().forEach(p -> keys.add(new OffsetKey(name, id, p)));
    } else {
      refusedTopics.add(refused(topic, WireError.TOPIC_AUTHORIZATION_FAILED));
    }
  }

  GroupCommand<GroupAnswer.Fetched> command(boolean requireStable) {
    var reader =
        new OffsetReader(Optional.ofNullable(group.memberId()), group.memberEpoch(), requireStable);
    return asksForAll()
        ? new GroupCommand.FetchAllOffsets(group.groupId(), reader)
        : new GroupCommand.FetchOffsets(group.groupId(), reader, keys);
  }

  OffsetFetchResponseGroup answer(GroupAnswer.Fetched fetched) {
    if (fetched.error() != WireError.NONE) {
      return refused(group, fetched.error());
    }
    Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
    for (FetchedOffset offset : fetched.offsets()) {
      OffsetKey key = offset.key();
      Optional<TopicImage> existing = image.topic(key.topic());
      boolean gone = existing.map(t -> !t.id().equals(key.topicId())).orElse(true);
      if (asksForAll() && gone && !key.topicId().equals(TopicId.ZERO)) {
        continue; // the topic was deleted
      }
      Uuid id = existing.map(t -> Ids.wire(t.id())).orElse(Uuid.ZERO_UUID);
      topics
          .computeIfAbsent(
              key.topic(), name -> new OffsetFetchResponseTopics().setName(name).setTopicId(id))
          .partitions()
          .add(partition(key.partition(), offset));
    }
    if (asksForAll()) {
      topics.keySet().removeIf(name -> !shows(name));
    }
    var answers = new ArrayList<>(topics.values());
    answers.addAll(refusedTopics);
    return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(answers);
  }

  private boolean shows(String topic) {
    return context.access().shows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /**
   * A response with an error for the group and, for version 1, which has no such field, for each
   * partition.
   */
  static OffsetFetchResponseGroup refused(OffsetFetchRequestGroup group, WireError error) {
    var answer =
        new OffsetFetchResponseGroup().setGroupId(group.groupId()).setErrorCode(error.code());
    if (group.topics() != null) {
      group.topics().forEach(topic -> answer.topics().add(refused(topic, error)));
    }
    return answer;
  }

  private static OffsetFetchResponseTopics refused(
      OffsetFetchRequestTopics topic, WireError error) {
    return new OffsetFetchResponseTopics()
        .setName(topic.name())
        .setTopicId(topic.topicId())
        .setPartitions(topic.partitionIndexes().stream().map(p -> none(p, error)).toList());
  }

  private static OffsetFetchResponsePartitions partition(int index, FetchedOffset fetched) {
    var partition = none(index, fetched.error());
    fetched
        .offset()
        .ifPresent(o ->
            partition
                .setCommittedOffset(o.offset())
                .setCommittedLeaderEpoch(o.leaderEpoch())
                .setMetadata(o.metadata()));
    return partition;
  }

  private static OffsetFetchResponsePartitions none(int index, WireError error) {
    return new OffsetFetchResponsePartitions()
        .setPartitionIndex(index)
        .setCommittedOffset(NO_OFFSET)
        .setCommittedLeaderEpoch(-1)
        .setMetadata("")
        .setErrorCode(error.code());
  }
}
