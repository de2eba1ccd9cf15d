package io.dure.share.api;

import io.dure.base.PartitionId;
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
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;

/**
 * AlterShareGroupOffsets (API key 91): sets the start offsets of an empty share group, and discards
 * the pending records of those partitions.
 */
final class AlterShareGroupOffsetsHandler
    implements Handler<AlterShareGroupOffsetsRequestData, AlterShareGroupOffsetsResponseData> {
  private final Cluster cluster;
  private final ShareCommands commands;

  AlterShareGroupOffsetsHandler(Cluster cluster, ShareCommands commands) {
    this.cluster = cluster;
    this.commands = commands;
  }

  @Override
  public void handle(
      AlterShareGroupOffsetsRequestData request,
      RequestContext context,
      Reply<AlterShareGroupOffsetsResponseData> reply) {
    Optional<ShareRejection> rejection =
        commands.adminRejection(context.access(), AclOperation.READ, request.groupId());
    if (rejection.isPresent()) {
      reply.send(rejected(rejection.get()));
      return;
    }
    var response = new AlterShareGroupOffsetsResponseData();
    var offsets = new HashMap<PartitionId, Long>();
    for (AlterShareGroupOffsetsRequestTopic topic : request.topics()) {
      response.responses().add(resolve(topic, context, offsets));
    }
    commands.unlessCyclic(
        request.groupId(),
        response.responses().stream()
            .filter(it ->
                it.partitions().stream()
                    .anyMatch(each -> each.errorCode() == WireError.NONE.code()))
            .map(AlterShareGroupOffsetsResponseTopic::topicName)
            .toList(),
        context.loop(),
        cycle -> reply.send(rejected(cycle)),
        () ->
            commands.submit(
                request.groupId(),
                new ShareCommand.AlterOffsets(request.groupId(), offsets),
                rejected -> rejected,
                context.loop(),
                change ->
                    reply.send(
                        switch (change) {
                          case ShareResponse.Rejected rejected -> rejected(rejected.rejection());
                          case ShareResponse.OffsetsChanged _ -> response;
                        })));
  }

  /** Returns the topic's part of the response, and adds its valid partitions to {@code offsets}. */
  private AlterShareGroupOffsetsResponseTopic resolve(
      AlterShareGroupOffsetsRequestTopic topic,
      RequestContext context,
      Map<PartitionId, Long> offsets) {
    String name = topic.topicName();
    OffsetTopic known = OffsetTopic.named(name, cluster.image().topic(name), context.access());
    var response = new AlterShareGroupOffsetsResponseTopic().setTopicName(name);
    known.image().ifPresent(it -> response.setTopicId(Ids.wire(it.id())));
    for (var partition : topic.partitions()) {
      int index = partition.partitionIndex();
      WireError error = known.rejectionOf(index);
      if (error == WireError.NONE) {
        offsets.put(
            new PartitionId(known.image().orElseThrow().id(), index), partition.startOffset());
      }
      response
          .partitions()
          .add(
              new AlterShareGroupOffsetsResponsePartition()
                  .setPartitionIndex(index)
                  .setErrorCode(error.code())
                  .setErrorMessage(ShareCommands.standardMessage(error)));
    }
    return response;
  }

  private static AlterShareGroupOffsetsResponseData rejected(ShareRejection rejection) {
    return new AlterShareGroupOffsetsResponseData()
        .setErrorCode(rejection.error().code())
        .setErrorMessage(ShareCommands.messageOrStandard(rejection));
  }
}
