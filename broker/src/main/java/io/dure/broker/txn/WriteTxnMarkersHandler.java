package io.dure.broker.txn;

import io.dure.base.PartitionId;
import io.dure.broker.request.Access;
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
import io.dure.security.AclOperation;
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
 * WriteTxnMarkers (API key 27): ends transactions on partitions that this node leads. Sent by
 * transaction coordinators, and by operators who abort hanging transactions (kafka-transactions
 * --abort).
 *
 * <p>The response is sent when all markers are committed. On a partition of {@code
 * __consumer_offsets}, the group coordinator has then also applied or dropped the offsets of the
 * transaction.
 */
public final class WriteTxnMarkersHandler
    implements Handler<WriteTxnMarkersRequestData, WriteTxnMarkersResponseData> {
  /** Maximum wait for a marker to be committed, in milliseconds; the sender retries afterwards. */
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
    boolean allowed = allowed(context.access());
    var response = new WriteTxnMarkersResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    // Several markers of one producer share one result, as in Kafka.
    Map<Long, WritableTxnMarkerResult> byProducer = new LinkedHashMap<>();
    for (WritableTxnMarker asked : request.markers()) {
      WritableTxnMarkerResult of =
          byProducer.computeIfAbsent(
              asked.producerId(), id -> new WritableTxnMarkerResult().setProducerId(id));
      var marker =
          new TxnMarker(
              asked.producerId(),
              asked.producerEpoch(),
              asked.coordinatorEpoch(),
              asked.transactionResult(),
              asked.transactionVersion());
      for (WritableTxnMarkerTopic topic : asked.topics()) {
        if (allowed) {
          write(marker, topic, image.topic(topic.name()), context, of, completionCounter);
        } else {
          of.topics().add(denied(topic));
        }
      }
    }
    response.setMarkers(byProducer.values().stream().toList());
    completionCounter.close();
  }

  /** Operators need ALTER, other programs CLUSTER_ACTION, as in Kafka. */
  private static boolean allowed(Access access) {
    return access.showsOnCluster(AclOperation.ALTER)
        || access.allowsOnCluster(AclOperation.CLUSTER_ACTION);
  }

  private static WritableTxnMarkerTopicResult denied(WritableTxnMarkerTopic asked) {
    var result = new WritableTxnMarkerTopicResult().setName(asked.name());
    for (int index : asked.partitionIndexes()) {
      result
          .partitions()
          .add(
              new WritableTxnMarkerPartitionResult()
                  .setPartitionIndex(index)
                  .setErrorCode(WireError.CLUSTER_AUTHORIZATION_FAILED.code()));
    }
    return result;
  }

  private void write(
      TxnMarker marker,
      WritableTxnMarkerTopic asked,
      Optional<TopicImage> topic,
      RequestContext context,
      WritableTxnMarkerResult into,
      CompletionCounter completionCounter) {
    var of = new WritableTxnMarkerTopicResult().setName(asked.name());
    into.topics().add(of);
    for (int i = 0; i < asked.partitionIndexes().size(); i++) {
      int index = asked.partitionIndexes().get(i);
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
          MarkerLeaderEpochs.of(asked, i),
          cluster.nowMs() + WAIT_MS,
          context.loop(),
          outcome -> {
            if (outcome instanceof AppendOutcome.Refused refused) {
              result.setErrorCode(inKafkasWords(refused.error()).code());
            }
            completionCounter.close();
          });
    }
  }

  private static WireError inKafkasWords(WireError error) {
    return switch (error) {
      case FENCED_LEADER_EPOCH, UNKNOWN_LEADER_EPOCH -> WireError.NOT_LEADER_OR_FOLLOWER;
      default -> error;
    };
  }
}
