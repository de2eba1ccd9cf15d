package io.dure.server.console;

import io.dure.base.Clock;
import io.dure.base.NodeId;
import io.dure.broker.NodeClient;
import io.dure.console.node.ClusterClient.Rejected;
import io.dure.console.records.RecordWriter;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.TopicImage;
import io.dure.rpc.RecordContent;
import io.dure.wire.KeyHash;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Writes the console's records with a Produce request, which the leader handles like that of any
 * other client. Calls block. Thread-safe.
 */
public final class InProcessRecordWriter implements RecordWriter {
  private static final int PRODUCE_TIMEOUT_MS = 10_000;
  private static final long RESPONSE_TIMEOUT_MS = PRODUCE_TIMEOUT_MS + 2_000L;

  private final Supplier<Optional<NodeClient>> nodes;
  private final Supplier<ClusterImage> image;
  private final Clock clock;

  public InProcessRecordWriter(
      Supplier<Optional<NodeClient>> nodes, Supplier<ClusterImage> image, Clock clock) {
    this.nodes = nodes;
    this.image = image;
    this.clock = clock;
  }

  @Override
  public Written write(String topicName, Optional<Integer> wanted, RecordContent record) {
    TopicImage topic =
        image.get().topic(topicName).orElseThrow(() -> new Rejected("unknown topic " + topicName));
    int count = topic.partitions().size();
    Optional<byte[]> key = bytes(record.key());
    int partition =
        wanted.orElseGet(() ->
            key.map(bytes -> KeyHash.partition(bytes, count))
                .orElseGet(() -> ThreadLocalRandom.current().nextInt(count)));
    String name = topicName + "-" + partition;
    NodeId leader =
        topic
            .partitions()
            .get(partition)
            .leader()
            .orElseThrow(() -> new Rejected(name + " currently has no leader"));
    List<LogRecord.Header> headers =
        record.headers().stream()
            .map(header -> new LogRecord.Header(header.key(), bytes(header.value())))
            .toList();
    var data = new PartitionProduceData().setIndex(partition);
    WireRecords.put(
        data, new BatchBuilder().add(key, bytes(record.value()), headers, clock.wallMs()).build());
    PartitionProduceResponse result = produce(leader, topicName, data);
    if (result.errorCode() != WireError.NONE.code()) {
      throw new Rejected(
          name + ": " + WireError.of(result.errorCode()).describe(result.errorMessage()));
    }
    return new Written(partition, result.baseOffset());
  }

  private PartitionProduceResponse produce(NodeId leader, String topic, PartitionProduceData data) {
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(PRODUCE_TIMEOUT_MS);
    request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
    Optional<ProduceResponseData> response =
        nodes
            .get()
            .flatMap(it -> it.send(leader, ApiKeys.PRODUCE, 12, request, RESPONSE_TIMEOUT_MS));
    if (response.isEmpty()) {
      throw new Rejected(
          "the request to broker %d timed out; its outcome is unknown".formatted(leader.value()));
    }
    return response.get().responses().iterator().next().partitionResponses().getFirst();
  }

  private static Optional<byte[]> bytes(Optional<ByteBuffer> field) {
    return field.map(buffer -> {
      var bytes = new byte[buffer.remaining()];
      buffer.get(buffer.position(), bytes);
      return bytes;
    });
  }
}
