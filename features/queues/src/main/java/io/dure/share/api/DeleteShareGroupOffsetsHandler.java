package io.dure.share.api;

import io.dure.base.TopicId;
import io.dure.broker.group.OffsetTopic;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Ids;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.group.share.ShareCommand;
import io.dure.group.share.ShareRejection;
import io.dure.group.share.ShareResponse;
import io.dure.security.AclOperation;
import io.dure.wire.WireError;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;

/** DeleteShareGroupOffsets (API key 92): deletes an empty share group's state for some topics. */
final class DeleteShareGroupOffsetsHandler
    implements Handler<DeleteShareGroupOffsetsRequestData, DeleteShareGroupOffsetsResponseData> {
  private final Cluster cluster;
  private final ShareCommands commands;

  DeleteShareGroupOffsetsHandler(Cluster cluster, ShareCommands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  @Override
  public void handle(
      DeleteShareGroupOffsetsRequestData request,
      RequestContext context,
      Reply<DeleteShareGroupOffsetsResponseData> reply) {
    Optional<ShareRejection> rejection =
        commands.adminRejection(context.access(), AclOperation.DELETE, request.groupId());
    if (rejection.isPresent()) {
      reply.send(rejected(rejection.get()));
      return;
    }
    var topics = new LinkedHashMap<String, OffsetTopic>();
    var ids = new HashSet<TopicId>();
    for (var topic : request.topics()) {
      String name = topic.topicName();
      OffsetTopic known = OffsetTopic.named(name, cluster.image().topic(name), context.access());
      topics.put(name, known);
      if (known.rejection() == WireError.NONE) {
        ids.add(known.image().orElseThrow().id());
      }
    }
    commands.submit(
        request.groupId(),
        new ShareCommand.DeleteOffsets(request.groupId(), ids),
        rejected -> rejected,
        context.loop(),
        change ->
            reply.send(
                switch (change) {
                  case ShareResponse.Rejected rejected -> rejected(rejected.rejection());
                  case ShareResponse.OffsetsChanged changed -> response(topics, changed.topics());
                }));
  }

  private static DeleteShareGroupOffsetsResponseData response(
      Map<String, OffsetTopic> topics, Set<TopicId> deleted) {
    var response = new DeleteShareGroupOffsetsResponseData();
    topics.forEach(
        (name, topic) -> response.responses().add(result(topic, deleted).setTopicName(name)));
    return response;
  }

  private static DeleteShareGroupOffsetsResponseTopic result(
      OffsetTopic topic, Set<TopicId> deleted) {
    var result = new DeleteShareGroupOffsetsResponseTopic();
    if (topic.rejection() != WireError.NONE) {
      return result
          .setErrorCode(topic.rejection().code())
          .setErrorMessage(ShareCommands.standardMessage(topic.rejection()));
    }
    TopicId id = topic.image().orElseThrow().id();
    return deleted.contains(id)
        ? result.setTopicId(Ids.wire(id))
        : result
            .setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code())
            .setErrorMessage("There is no offset information to delete.");
  }

  private static DeleteShareGroupOffsetsResponseData rejected(ShareRejection rejection) {
    return new DeleteShareGroupOffsetsResponseData()
        .setErrorCode(rejection.error().code())
        .setErrorMessage(ShareCommands.messageOrStandard(rejection));
  }
}
