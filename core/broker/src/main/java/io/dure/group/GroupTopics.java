package io.dure.group;

import io.dure.base.TopicId;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.model.GroupUse;
import java.util.Optional;
import java.util.Set;

/** Classifies one group by the topics of its members, offsets and delivery state. */
final class GroupTopics {
  private final ClusterImage image;
  private boolean usesLocalTopic;
  private boolean hasMirroredOffset;
  private boolean hasCopiedOffset;

  private GroupTopics(ClusterImage image) {
    this.image = image;
  }

  static GroupUse use(GroupTable table, GroupCommand.DescribeUse command) {
    Optional<Group> group = table.find(command.groupId());
    boolean isShare = group.isEmpty() && table.shares().contains(command.groupId());
    if (command.isShare() ? group.isPresent() : isShare) {
      return GroupUse.LOCAL;
    }
    var topics = new GroupTopics(command.image());
    if (group.isPresent()) {
      topics.add(group.get());
    } else {
      topics.addSubscription(table.shares().subscribedTopics(command.groupId()));
      table
          .shares()
          .forEachTopic(
              command.groupId(), (id, isReset) -> topics.addOffset(Optional.of(id), isReset));
    }
    if (!topics.usesLocalTopic || topics.hasCopiedOffset) {
      return GroupUse.MIRRORED;
    }
    return topics.hasMirroredOffset ? GroupUse.MIXED : GroupUse.LOCAL;
  }

  private void add(Group group) {
    // The members of other protocols, such as Kafka Connect's workers, name no topics.
    group.subscribedTopics().ifPresentOrElse(this::addSubscription, () -> usesLocalTopic = true);
    group
        .offsets()
        .forEachPartition((topic, _, offset) ->
            addOffset(
                image.topicByStorageName(topic).map(TopicImage::id),
                offset.copiedInStep().isPresent()));
  }

  private void addSubscription(Set<String> names) {
    usesLocalTopic |=
        !names.stream().allMatch(it -> isMirrored(image.topic(it).map(TopicImage::id)));
  }

  private void addOffset(Optional<TopicId> topic, boolean isCopied) {
    if (isMirrored(topic)) {
      hasMirroredOffset = true;
      hasCopiedOffset |= isCopied;
    } else if (topic.flatMap(image::topic).isPresent()) {
      // The state for an erased topic, such as one that is copied again, may remain for some time.
      usesLocalTopic = true;
    }
  }

  private boolean isMirrored(Optional<TopicId> topic) {
    return topic.flatMap(image.mirrors()::topic).isPresent();
  }
}
