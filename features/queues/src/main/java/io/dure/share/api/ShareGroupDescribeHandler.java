package io.dure.share.api;

import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.share.AssignedTopic;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareMember;
import io.dure.group.share.ShareRejection;
import io.dure.group.share.ShareResponse;
import io.dure.metadata.Access;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.TopicPartitions;

/** ShareGroupDescribe (API key 77): returns the epochs, members and assignments of share groups. */
final class ShareGroupDescribeHandler
    implements Handler<ShareGroupDescribeRequestData, ShareGroupDescribeResponseData> {
  private static final String ASSIGNOR = "simple";

  private static final ShareRejection HIDDEN_TOPIC =
      new ShareRejection(
          WireError.TOPIC_AUTHORIZATION_FAILED,
          "Topic authorization failed: DESCRIBE permission is required on every topic"
              + " that the group consumes.");

  private final ShareCommands commands;

  ShareGroupDescribeHandler(ShareCommands commands) {
    this.commands = commands;
  }

  @Override
  public void handle(
      ShareGroupDescribeRequestData request,
      RequestContext context,
      Reply<ShareGroupDescribeResponseData> reply) {
    List<String> requested = request.groupIds();
    var responses = new DescribedGroup[requested.size()];
    var completionCounter =
        new CompletionCounter(
            () -> reply.send(new ShareGroupDescribeResponseData().setGroups(List.of(responses))));
    Access access = context.access();
    for (int i = 0; i < requested.size(); i++) {
      int at = i;
      String groupId = requested.get(i);
      Optional<ShareRejection> rejection =
          commands.adminRejection(access, AclOperation.DESCRIBE, groupId);
      if (rejection.isPresent()) {
        responses[i] = rejected(rejection.get()).setGroupId(groupId);
        continue;
      }
      completionCounter.open();
      commands.submit(
          groupId,
          new ShareCommand.Describe(groupId),
          rejected -> rejected,
          context.loop(),
          description -> {
            DescribedGroup group = wire(description, access).setGroupId(groupId);
            if (request.includeAuthorizedOperations()
                && group.errorCode() == WireError.NONE.code()) {
              group.setAuthorizedOperations(access.operations(ResourceType.GROUP, groupId));
            }
            responses[at] = group;
            completionCounter.close();
          });
    }
    completionCounter.close();
  }

  private static DescribedGroup wire(ShareResponse.Description description, Access access) {
    return switch (description) {
      case ShareResponse.Rejected rejected -> rejected(rejected.rejection());
      case ShareResponse.Described group ->
          allTopicsAreVisible(group, access)
              ? new DescribedGroup()
                  .setGroupState(group.state())
                  .setGroupEpoch(group.epoch())
                  .setAssignmentEpoch(group.epoch())
                  .setAssignorName(ASSIGNOR)
                  .setMembers(
                      group.members().stream().map(ShareGroupDescribeHandler::member).toList())
              : rejected(HIDDEN_TOPIC);
    };
  }

  private static boolean allTopicsAreVisible(ShareResponse.Described group, Access access) {
    return group.members().stream()
        .flatMap(member -> member.assignment().stream())
        .map(AssignedTopic::name)
        .distinct()
        .allMatch(topic -> access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic));
  }

  private static DescribedGroup rejected(ShareRejection rejection) {
    return new DescribedGroup()
        .setErrorCode(rejection.error().code())
        .setErrorMessage(ShareCommands.message(rejection));
  }

  private static Member member(ShareResponse.DescribedMember described) {
    ShareMember member = described.member();
    List<TopicPartitions> topics =
        described.assignment().stream()
            .map(topic ->
                new TopicPartitions()
                    .setTopicId(Ids.wire(topic.id()))
                    .setTopicName(topic.name())
                    .setPartitions(topic.partitions()))
            .toList();
    return new Member()
        .setMemberId(member.id())
        .setRackId(member.rackId().orElse(null))
        .setMemberEpoch(member.epoch())
        .setClientId(member.clientId())
        .setClientHost(member.clientHost())
        .setSubscribedTopicNames(member.topics())
        .setAssignment(new Assignment().setTopicPartitions(topics));
  }
}
