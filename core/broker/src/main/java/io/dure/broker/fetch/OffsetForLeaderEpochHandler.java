package io.dure.broker.fetch;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.metadata.Access;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Optional;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;

/**
 * OffsetForLeaderEpoch (API key 23): returns the end offset of a leader epoch. Consumers use it to
 * detect that records they have read were truncated.
 */
public final class OffsetForLeaderEpochHandler
    implements Handler<OffsetForLeaderEpochRequestData, OffsetForLeaderEpochResponseData> {
  private final Cluster cluster;
  private final Partitions partitions;

  public OffsetForLeaderEpochHandler(Cluster cluster, Partitions partitions) {
    this.cluster = cluster;
    this.partitions = partitions;
  }

  @Override
  public void handle(
      OffsetForLeaderEpochRequestData request,
      RequestContext context,
      Reply<OffsetForLeaderEpochResponseData> reply) {
    ClusterImage image = cluster.image();
    var response = new OffsetForLeaderEpochResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    for (OffsetForLeaderTopic topic : request.topics()) {
      var of = new OffsetForLeaderTopicResult().setTopic(topic.topic());
      response.topics().add(of);
      boolean allowed = isAuthorized(context.access(), topic.topic());
      Optional<TopicImage> found = image.topic(topic.topic());
      for (OffsetForLeaderPartition requested : topic.partitions()) {
        var into = new EpochEndOffset().setPartition(requested.partition());
        of.partitions().add(into);
        if (!allowed) {
          into.setErrorCode(WireError.TOPIC_AUTHORIZATION_FAILED.code());
          continue;
        }
        if (found.isEmpty()
            || requested.partition() < 0
            || requested.partition() >= found.get().partitions().size()) {
          into.setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
          continue;
        }
        completionCounter.open();
        partitions.locate(
            new PartitionId(found.get().id(), requested.partition()),
            new Locate.EndOfEpoch(requested.leaderEpoch()),
            requested.currentLeaderEpoch(),
            context.loop(),
            outcome -> {
              fill(into, outcome);
              completionCounter.close();
            });
      }
    }
    completionCounter.close();
  }

  /**
   * Authorizes a topic. As in Kafka, CLUSTER_ACTION is also sufficient, because brokers used this
   * API before consumers did.
   */
  private static boolean isAuthorized(Access access, String topic) {
    return access.allowsQuietlyOnCluster(AclOperation.CLUSTER_ACTION)
        || access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
  }

  private static void fill(EpochEndOffset into, LocateOutcome outcome) {
    switch (outcome) {
      case LocateOutcome.Found f -> into.setLeaderEpoch(f.epoch()).setEndOffset(f.offset());
      case LocateOutcome.Rejected r -> into.setErrorCode(r.error().code());
    }
  }
}
