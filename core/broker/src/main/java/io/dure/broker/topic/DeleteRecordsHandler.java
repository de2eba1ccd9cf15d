package io.dure.broker.topic;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicOwner.Action;
import io.dure.metadata.TopicSettings;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.DeleteOutcome;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;

/**
 * DeleteRecords (API key 21): deletes the oldest records of partitions that this node leads. The
 * response is sent when every in-sync replica has durably deleted them.
 */
public final class DeleteRecordsHandler
    implements Handler<DeleteRecordsRequestData, DeleteRecordsResponseData> {
  private static final long NO_LOW_WATERMARK = -1;

  private final Cluster cluster;
  private final Partitions partitions;
  private final Map<String, String> staticDefaults;

  /**
   * @param staticDefaults this node's static settings, keyed by broker setting name (see {@link
   *     TopicSettings#effective})
   */
  public DeleteRecordsHandler(
      Cluster cluster, Partitions partitions, Map<String, String> staticDefaults) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.staticDefaults = staticDefaults;
  }

  @Override
  public void handle(
      DeleteRecordsRequestData request,
      RequestContext context,
      Reply<DeleteRecordsResponseData> reply) {
    ClusterImage image = cluster.image();
    var response = new DeleteRecordsResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    long deadlineMs = cluster.nowMs() + Math.max(0, request.timeoutMs());
    for (DeleteRecordsTopic topic : request.topics()) {
      var of = new DeleteRecordsTopicResult().setName(topic.name());
      response.topics().add(of);
      boolean allowed =
          context.access().allows(AclOperation.DELETE, ResourceType.TOPIC, topic.name());
      Optional<TopicImage> found = image.topic(topic.name());
      for (DeleteRecordsPartition partition : topic.partitions()) {
        var into =
            new DeleteRecordsPartitionResult()
                .setPartitionIndex(partition.partitionIndex())
                .setLowWatermark(NO_LOW_WATERMARK);
        of.partitions().add(into);
        Optional<WireError> rejection =
            allowed
                ? rejection(image, found, partition.partitionIndex())
                : Optional.of(WireError.TOPIC_AUTHORIZATION_FAILED);
        if (rejection.isPresent()) {
          into.setErrorCode(rejection.get().code());
        } else {
          completionCounter.open();
          partitions.deleteRecords(
              new PartitionId(found.orElseThrow().id(), partition.partitionIndex()),
              partition.offset(),
              deadlineMs,
              context.loop(),
              outcome -> {
                fill(into, outcome);
                completionCounter.close();
              });
        }
      }
    }
    completionCounter.close();
  }

  private Optional<WireError> rejection(ClusterImage image, Optional<TopicImage> topic, int index) {
    if (topic.isEmpty() || index < 0 || index >= topic.get().partitions().size()) {
      return Optional.of(WireError.UNKNOWN_TOPIC_OR_PARTITION);
    }
    var owned = Action.DELETE_RECORDS.rejection(image, topic.get().id());
    if (owned.isPresent()) {
      return Optional.of(owned.get().error());
    }
    return TopicSettings.effective(topic.get(), image, cluster.self(), staticDefaults)
            .allowsTruncation()
        ? Optional.empty()
        : Optional.of(WireError.POLICY_VIOLATION);
  }

  private static void fill(DeleteRecordsPartitionResult into, DeleteOutcome outcome) {
    switch (outcome) {
      case DeleteOutcome.Deleted done -> into.setLowWatermark(done.lowWatermark());
      case DeleteOutcome.Rejected rejected -> into.setErrorCode(rejected.error().code());
    }
  }
}
