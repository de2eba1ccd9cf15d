package io.dure.broker.group;

import io.dure.base.TopicId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.config.Feature;
import io.dure.group.GroupCommand;
import io.dure.group.GroupResponse;
import io.dure.group.consumer.ConsumerMember;
import io.dure.group.consumer.MemberSubscription;
import io.dure.group.member.PartitionSet;
import io.dure.metadata.Access;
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
 * ConsumerGroupDescribe (API key 69): returns the epochs, members, and current and target
 * assignments of groups that use the consumer protocol (KIP-848).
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
    List<String> requested = request.groupIds();
    var responses = new DescribedGroup[requested.size()];
    var completionCounter =
        new CompletionCounter(() ->
            reply.send(new ConsumerGroupDescribeResponseData().setGroups(List.of(responses))));
    for (int i = 0; i < requested.size(); i++) {
      int at = i;
      String groupId = requested.get(i);
      Optional<WireError> rejection = rejection(groupId, context.access());
      if (rejection.isPresent()) {
        responses[i] =
            new DescribedGroup().setGroupId(groupId).setErrorCode(rejection.get().code());
        continue;
      }
      completionCounter.open();
      groups.submit(
          groupId,
          new GroupCommand.ConsumerDescribe(groupId),
          context.loop(),
          outcome -> {
            responses[at] =
                GroupResponses.either(
                        outcome,
                        described -> described(described, context),
                        error -> new DescribedGroup().setErrorCode(error.code()))
                    .setGroupId(groupId);
            if (request.includeAuthorizedOperations()
                && responses[at].errorCode() == WireError.NONE.code()) {
              responses[at].setAuthorizedOperations(
                  context.access().operations(ResourceType.GROUP, groupId));
            }
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private Optional<WireError> rejection(String groupId, Access access) {
    if (cluster.image().isDisabled(Feature.GROUP_VERSION)) {
      return Optional.of(WireError.UNSUPPORTED_VERSION);
    }
    if (!access.allows(AclOperation.DESCRIBE, ResourceType.GROUP, groupId)) {
      return Optional.of(WireError.GROUP_AUTHORIZATION_FAILED);
    }
    return groupId.isEmpty() ? Optional.of(WireError.INVALID_GROUP_ID) : Optional.empty();
  }

  private static DescribedGroup described(
      GroupResponse.ConsumerDescribed described, RequestContext context) {
    if (described.error() != WireError.NONE) {
      return new DescribedGroup()
          .setErrorCode(described.error().code())
          .setErrorMessage(GroupResponses.message(described.reason()));
    }
    if (!allTopicsAreVisible(described, context.access())) {
      return new DescribedGroup()
          .setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code())
          .setErrorMessage(
              "Topic authorization failed: DESCRIBE permission is required on every topic"
                  + " that the group consumes.");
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

  /**
   * Returns true if the client may describe every topic in a member's current or target assignment.
   */
  private static boolean allTopicsAreVisible(
      GroupResponse.ConsumerDescribed described, Access access) {
    return described.topicNames().values().stream()
        .allMatch(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
  }

  private static Member member(
      ConsumerMember member, GroupResponse.ConsumerDescribed described, short version) {
    MemberSubscription terms = member.subscription();
    PartitionSet<TopicId> target =
        described.targets().getOrDefault(member.id(), PartitionSet.none());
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
            // Includes partitions pending revocation, which the member consumes until it
            // acknowledges.
            .setAssignment(assignment(member.memberAssignment().held(), described.topicNames()))
            .setTargetAssignment(assignment(target, described.topicNames()));
    return version >= FIRST_WITH_MEMBER_TYPE
        ? wire.setMemberType(member.isClassic() ? CLASSIC : CONSUMER)
        : wire;
  }

  /** Converts an assignment. Deleted topics no longer have a name and are omitted. */
  private static Assignment assignment(
      PartitionSet<TopicId> partitions, Map<TopicId, String> names) {
    var topics = new ArrayList<TopicPartitions>();
    for (TopicId topic : partitions.keys()) {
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
