package io.dure.broker.txn;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.wire.WireError;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;

/**
 * WriteTxnMarkers (API key 27): ends transactions on partitions that this node leads. The request
 * is sent by transaction coordinators, and by operators who abort hanging transactions
 * (kafka-transactions --abort).
 *
 * <p>The response is sent once all markers are committed. For a partition of {@code
 * __consumer_offsets}, the group coordinator has by then also applied or discarded the
 * transaction's offsets.
 */
public final class WriteTxnMarkersHandler
    implements Handler<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> {
  /**
   * The maximum time to wait for a marker to be committed, in milliseconds. After that the sender
   * retries.
   */
  static final long WAIT_MS = 30_000;

  private final Cluster cluster;
  private final Partitions partitions;

  public WriteTxnMarkersHandler(Cluster cluster, Partitions partitions) {
    this.cluster = cluster;
    this.partitions = partitions;
  }

  @Override
  public void handle(
      WriteTxnMarkersRequestData request,
      RequestContext context,
      Reply<WriteTxnMarkersResponseData> reply) {
    ClusterImage image = cluster.image();
    var response = new WriteTxnMarkersResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    // Several markers of one producer share one result, as in Kafka.
    Map<Long, WritableTxnMarkerResult> byProducer = new LinkedHashMap<>();
    for (WritableTxnMarker requested : request.markers()) {
      WritableTxnMarkerResult of =
          byProducer.computeIfAbsent(
              requested.producerId(), id -> new WritableTxnMarkerResult().setProducerId(id));
      var marker =
          new TxnMarker(
              requested.producerId(),
              requested.producerEpoch(),
              requested.coordinatorEpoch(),
              requested.transactionResult(),
              requested.transactionVersion());
      for (WritableTxnMarkerTopic topic : requested.topics()) {
        // Coordinators identify a topic by its storage name, and operators by its name.
        Optional<TopicImage> known =
            context.isFromNode()
                ? image.topicByStorageName(topic.name())
                : image.topic(topic.name());
        write(marker, topic, known, context, of, completionCounter);
      }
    }
    response.setMarkers(byProducer.values().stream().toList());
    completionCounter.close();
  }

  private void write(
      TxnMarker marker,
      WritableTxnMarkerTopic requested,
      Optional<TopicImage> topic,
      RequestContext context,
      WritableTxnMarkerResult into,
      CompletionCounter completionCounter) {
    var of = new WritableTxnMarkerTopicResult().setName(requested.name());
    into.topics().add(of);
    for (int i = 0; i < requested.partitionIndexes().size(); i++) {
      int index = requested.partitionIndexes().get(i);
      var result = new WritableTxnMarkerPartitionResult().setPartitionIndex(index);
      of.partitions().add(result);
      if (topic.isEmpty() || index < 0 || index >= topic.get().partitions().size()) {
        result.setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
        continue;
      }
      completionCounter.open();
      partitions.appendMarker(
          new PartitionId(topic.get().id(), index),
          marker,
          MarkerLeaderEpochs.of(requested, i),
          cluster.nowMs() + WAIT_MS,
          context.loop(),
          outcome -> {
            if (outcome instanceof AppendOutcome.Rejected rejected) {
              result.setErrorCode(toKafkaError(rejected.error()).code());
            }
            completionCounter.close();
          });
    }
  }

  private static WireError toKafkaError(WireError error) {
    return switch (error) {
      case FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH -> WireError.NOT_LEADER_OR_FOLLOWER;
      default -> error;
    };
  }
}
