package io.dure.broker.group;

import io.dure.base.TopicId;
import io.dure.broker.request.Ids;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.GroupResponse.FetchedOffset;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReader;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.StorageNames;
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
 * The part of an OffsetFetch request for a single group. It builds the command for the group
 * coordinator and converts the result to a response. Offsets are returned only for topics that the
 * client may describe. Other topics are rejected if they were requested explicitly, and omitted if
 * all topics were requested.
 */
final class OffsetQuery {
  private static final short FIRST_WITH_TOPIC_IDS = 10;
  private static final long NO_OFFSET = -1;

  private final OffsetFetchRequestGroup group;
  private final ClusterImage image;
  private final RequestContext context;
  private final List<OffsetKey> keys = new ArrayList<>();
  private final List<OffsetFetchResponseTopics> rejectedTopics = new ArrayList<>();

  OffsetQuery(OffsetFetchRequestGroup group, ClusterImage image, RequestContext context) {
    this.group = group;
    this.image = image;
    this.context = context;
    if (!isAllTopics()) {
      group.topics().forEach(this::add);
    }
  }

  private boolean isAllTopics() {
    return group.topics() == null;
  }

  private void add(OffsetFetchRequestTopics topic) {
    boolean byId = context.version() >= FIRST_WITH_TOPIC_IDS;
    Optional<TopicImage> known =
        byId ? image.topic(Ids.topic(topic.topicId())) : image.topic(topic.name());
    if (byId && known.isEmpty()) {
      rejectedTopics.add(rejected(topic, WireError.UNKNOWN_TOPIC_ID));
      return;
    }
    String name = known.map(TopicImage::name).orElse(topic.name());
    if (context.access().allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name)) {
      TopicId id = known.map(TopicImage::id).orElse(TopicId.ZERO);
      String storageName = StorageNames.of(image, name);
      topic.partitionIndexes().forEach(p -> keys.add(new OffsetKey(name, id, p, storageName)));
    } else {
      rejectedTopics.add(rejected(topic, WireError.TOPIC_AUTHORIZATION_FAILED));
    }
  }

  GroupCommand<GroupResponse.Fetched> command(boolean requireStable) {
    var reader =
        new OffsetReader(Optional.ofNullable(group.memberId()), group.memberEpoch(), requireStable);
    return isAllTopics()
        ? new GroupCommand.FetchAllOffsets(group.groupId(), reader)
        : new GroupCommand.FetchOffsets(group.groupId(), reader, keys);
  }

  OffsetFetchResponseGroup toResponse(GroupResponse.Fetched fetched) {
    if (fetched.error() != WireError.NONE) {
      return rejected(group, fetched.error());
    }
    Map<String, OffsetFetchResponseTopics> topics = new LinkedHashMap<>();
    for (FetchedOffset offset : fetched.offsets()) {
      OffsetKey key = offset.key();
      Optional<TopicImage> existing = image.topicByStorageName(key.storageName());
      if (existing.filter(TopicImage::isDeleted).isPresent()) {
        continue;
      }
      boolean gone = existing.map(t -> !t.id().equals(key.topicId())).orElse(true);
      if (isAllTopics() && gone && !key.topicId().equals(TopicId.ZERO)) {
        continue; // the topic was deleted
      }
      Uuid id = existing.map(t -> Ids.wire(t.id())).orElse(Uuid.ZERO_UUID);
      topics
          .computeIfAbsent(
              existing.map(TopicImage::name).orElse(key.topic()),
              name -> new OffsetFetchResponseTopics().setName(name).setTopicId(id))
          .partitions()
          .add(partition(key.partition(), offset));
    }
    if (isAllTopics()) {
      topics.keySet().removeIf(name -> !isVisible(name));
    }
    var responses = new ArrayList<>(topics.values());
    responses.addAll(rejectedTopics);
    return new OffsetFetchResponseGroup().setGroupId(group.groupId()).setTopics(responses);
  }

  private boolean isVisible(String topic) {
    return context.access().allowsQuietly(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  /**
   * Returns a response with an error for the group and, because version 1 has no group-level error,
   * for each partition.
   */
  static OffsetFetchResponseGroup rejected(OffsetFetchRequestGroup group, WireError error) {
    var response =
        new OffsetFetchResponseGroup().setGroupId(group.groupId()).setErrorCode(error.code());
    if (group.topics() != null) {
      group.topics().forEach(topic -> response.topics().add(rejected(topic, error)));
    }
    return response;
  }

  private static OffsetFetchResponseTopics rejected(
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
