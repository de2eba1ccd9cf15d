package io.dure.broker.txn;

import io.dure.base.PartitionId;
import io.dure.broker.request.Cluster;
import io.dure.broker.request.CompletionCounter;
import io.dure.broker.request.Denial;
import io.dure.broker.request.Handler;
import io.dure.broker.request.Reply;
import io.dure.broker.request.RequestContext;
import io.dure.controller.state.TopicNames;
import io.dure.log.producer.ProducerState;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.ProducersOutcome;
import io.dure.security.AclOperation;
import io.dure.security.ResourceType;
import io.dure.wire.WireError;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeProducersResponseData.PartitionResponse;
import org.apache.kafka.common.message.DescribeProducersResponseData.TopicResponse;

/**
 * DescribeProducers (API key 61): returns the active producers of partitions on this node, and
 * their open transactions. Operators use it to find hanging transactions.
 */
public final class DescribeProducersHandler
    implements Handler<DescribeProducersRequestData, DescribeProducersResponseData> {
  private final Cluster cluster;
  private final Partitions partitions;

  public DescribeProducersHandler(Cluster cluster, Partitions partitions) {
    this.cluster = cluster;
    this.partitions = partitions;
  }

  @Override
  public void handle(
      DescribeProducersRequestData request,
      RequestContext context,
      Reply<DescribeProducersResponseData> reply) {
    ClusterImage image = cluster.image();
    var response = new DescribeProducersResponseData();
    var completionCounter = new CompletionCounter(() -> reply.send(response));
    for (TopicRequest requested : request.topics()) {
      Optional<TopicImage> topic = image.topic(requested.name());
      boolean valid = TopicNames.isValid(requested.name());
      Optional<Denial> denial =
          valid
              ? Denial.of(context.access(), AclOperation.READ, ResourceType.TOPIC, requested.name())
              : Optional.empty();
      var of = new TopicResponse().setName(requested.name());
      response.topics().add(of);
      for (int index : requested.partitionIndexes()) {
        var into = new PartitionResponse().setPartitionIndex(index);
        of.partitions().add(into);
        if (!valid) {
          into.setErrorCode(WireError.INVALID_TOPIC_EXCEPTION.code())
              .setErrorMessage("Topic name is invalid: " + requested.name());
          continue;
        }
        if (denial.isPresent()) {
          into.setErrorCode(denial.get().error().code()).setErrorMessage(denial.get().text());
          continue;
        }
        if (topic.isEmpty() || index < 0 || index >= topic.get().partitions().size()) {
          into.setErrorCode(WireError.UNKNOWN_TOPIC_OR_PARTITION.code());
          continue;
        }
        completionCounter.open();
        partitions.describeProducers(
            new PartitionId(topic.get().id(), index),
            context.loop(),
            outcome -> {
              fill(into, outcome);
              completionCounter.close();
            });
      }
    }
    completionCounter.close();
  }

  private static void fill(PartitionResponse into, ProducersOutcome outcome) {
    switch (outcome) {
      case ProducersOutcome.Found found ->
          found.producers().stream()
              .map(DescribeProducersHandler::wire)
              .forEach(into.activeProducers()::add);
      case ProducersOutcome.Rejected rejected -> into.setErrorCode(rejected.error().code());
    }
  }

  private static DescribeProducersResponseData.ProducerState wire(ProducerState state) {
    return new DescribeProducersResponseData.ProducerState()
        .setProducerId(state.producerId())
        .setProducerEpoch(state.epoch())
        .setLastSequence(state.lastSequence())
        .setLastTimestamp(state.lastTimestampMs())
        .setCoordinatorEpoch(state.coordinatorEpoch())
        .setCurrentTxnStartOffset(state.txnFirstOffset());
  }
}
