package io.dure.broker.group;

import io.dure.base.TopicId;
import io.dure.broker.request.Access;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.GroupAnswer;
import io.dure.group.GroupCommand;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.consumer.PartitionSet;
import io.dure.metadata.Feature;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;

/**
 * ConsumerGroupDescribe (API key 69): epochs, members, and current and target assignments of groups
 * of the consumer protocol (KIP-848).
 */
public final class ConsumerGroupDescribeHandler
    implements Handler<ConsumerGroupDescribeRequestData, ConsumerGroupDescribeResponseData> {
  private static final short FIRST_WITH_MEMBER_TYPE = 1;
  private static final byte CLASSIC = 0;
  private static final byte CONSUMER = 1;

  private final Cluster cluster;
  private final GroupShards groups;

  public ConsumerGroupDescribeHandler(Cluster cluster, GroupShards groups) {
    this.cluster = cluster;
    this.groups = groups;
  }

  @Override
  public void handle(
      ConsumerGroupDescribeRequestData request,
      RequestContext context,
      Reply<ConsumerGroupDescribeResponseData> reply) {
    List<String> asked = request.groupIds();
    var answers = new DescribedGroup[asked.size()];
    var completionCounter =
        new CompletionCounter(
            () -> reply.send(new ConsumerGroupDescribeResponseData().setGroups(List.of(answers))));
    for (int i = 0; i < asked.size(); i++) {
      int at = i;
      String groupId = asked.get(i);
      Optional<WireError> refusal = refusal(groupId, context.access());
      if (refusal.isPresent()) {
        answers[i] = new DescribedGroup().setGroupId(groupId).setErrorCode(refusal.get().code());
        continue;
      }
      completionCounter.open();
      groups.submit(
          groupId,
          new GroupCommand.ConsumerDescribe(groupId),
          context.loop(),
          outcome -> {
            answers[at] =
                GroupResponses.either(
                        outcome,
                        described -> described(described, context),
                        error -> new DescribedGroup().setErrorCode(error.code()))
                    .setGroupId(groupId);
            if (request.includeAuthorizedOperations()
                && answers[at].errorCode() == WireError.NONE.code()) {
              answers[at].setAuthorizedOperations(
                  context.access().operations(ResourceType.GROUP, groupId));
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private Optional<WireError> refusal(String groupId, Access access) {
    if (cluster.image().isOff(Feature.GROUP_VERSION)) {
      return Optional.of(WireError.UNSUPPORTED_VERSION);
    }
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, groupId)) {
      return Optional.of(WireError.GROUP_AUTHORIZATION_FAILED);
    }
    return groupId.isEmpty() ? Optional.of(WireError.INVALID_GROUP_ID) : Optional.empty();
  }

  private static DescribedGroup described(
      GroupAnswer.ConsumerDescribed described, RequestContext context) {
    if (described.error() != WireError.NONE) {
      return new DescribedGroup()
          .setErrorCode(described.error().code())
          .setErrorMessage(GroupResponses.message(described.reason()));
    }
    if (!allTopicsAreVisible(described, context.access())) {
      return new DescribedGroup()
          .setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code())
          .setErrorMessage(
              "Topic authorization failed: you need DESCRIBE on each topic that the group reads.");
    }
    var members = new ArrayList<Member>();
    for (ConsumerMember member : described.members()) {
      members.add(member(member, described, context.version()));
    }
    return new DescribedGroup()
        .setGroupState(described.state())
        .setGroupEpoch(described.epoch())
        .setAssignmentEpoch(described.targetEpoch())
        .setAssignorName(described.assignor())
        .setMembers(members);
  }

  /** Whether the client may describe each topic of which a member has or gets partitions. */
  private static boolean allTopicsAreVisible(
      GroupAnswer.ConsumerDescribed described, Access access) {
    return described.topicNames().values().stream()
        .allMatch(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
  }

  private static Member member(
      ConsumerMember member, GroupAnswer.ConsumerDescribed described, short version) {
    MemberSubscription terms = member.terms();
    PartitionSet target = described.targets().getOrDefault(member.id(), PartitionSet.NONE);
    var wire =
        new Member()
            .setMemberId(member.id())
            .setInstanceId(terms.instanceId().orElse(null))
            .setRackId(terms.rackId().orElse(null))
            .setMemberEpoch(member.epoch())
            .setClientId(terms.clientId())
            .setClientHost(terms.clientHost())
            .setSubscribedTopicNames(List.copyOf(terms.topics()))
            .setSubscribedTopicRegex(terms.regex().orElse(""))
            // Includes partitions that the member has to revoke: it reads them until it confirms.
            .setAssignment(assignment(member.memberAssignment().held(), described.topicNames()))
            .setTargetAssignment(assignment(target, described.topicNames()));
    return version >= FIRST_WITH_MEMBER_TYPE
        ? wire.setMemberType(member.isClassic() ? CLASSIC : CONSUMER)
        : wire;
  }

  /** Converts an assignment. Deleted topics have no name any more and are omitted. */
  private static Assignment assignment(PartitionSet partitions, Map<TopicId, String> names) {
    var topics = new ArrayList<TopicPartitions>();
    for (TopicId topic : partitions.topics()) {
      if (names.containsKey(topic)) {
        topics.add(
            new TopicPartitions()
                .setTopicId(Ids.wire(topic))
                .setTopicName(names.get(topic))
                .setPartitions(partitions.partitionsOf(topic)));
      }
    }
    return new Assignment().setTopicPartitions(topics);
  }
}
