package io.dure.group.consumer;

import io.dure.base.TopicId;
import io.dure.group.member.MemberAssignment;
import io.dure.group.member.PartitionSet;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/** A change to the durable state of a KIP-848 group, as stored in {@code __consumer_offsets}. */
public sealed interface ConsumerRecord {
  String groupId();

  /**
   * @param metadataHash {@link Topics#hash} of the subscribed topics at this epoch
   */
  record EpochStored(String groupId, int epoch, long metadataHash, long createdMs)
      implements ConsumerRecord {}

  record EpochForgotten(String groupId) implements ConsumerRecord {}

  record MemberStored(String groupId, String memberId, MemberSubscription subscription)
      implements ConsumerRecord {}

  record MemberForgotten(String groupId, String memberId) implements ConsumerRecord {}

  record TargetEpochStored(String groupId, int epoch, long assignedMs) implements ConsumerRecord {}

  record TargetEpochForgotten(String groupId) implements ConsumerRecord {}

  record TargetStored(String groupId, String memberId, PartitionSet<TopicId> partitions)
      implements ConsumerRecord {}

  record TargetForgotten(String groupId, String memberId) implements ConsumerRecord {}

  record AssignmentStored(
      String groupId, String memberId, MemberAssignment<TopicId> memberAssignment)
      implements ConsumerRecord {}

  record AssignmentForgotten(String groupId, String memberId) implements ConsumerRecord {}

  /**
   * The topics that match a pattern.
   *
   * @param imageEnd the end offset of the metadata image that was searched
   */
  record RegexStored(
      String groupId, String regex, Set<String> topics, long imageEnd, long matchedMs)
      implements ConsumerRecord {
    public RegexStored {
      topics = Collections.unmodifiableSet(new TreeSet<>(topics));
    }
  }

  record RegexForgotten(String groupId, String regex) implements ConsumerRecord {}
}
