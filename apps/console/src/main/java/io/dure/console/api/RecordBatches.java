package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.LogRecord;
import io.dure.metadata.TopicImage;
import io.dure.operations.ClusterClient;
import io.dure.operations.NodeView;
import io.dure.operations.PeerConsoles;
import io.dure.rpc.RecordContent;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.utils.Utils;

/** Writes records to the leader of a partition, with a user's permissions and quotas. */
record RecordBatches(NodeView nodeView, ClusterClient client) {
  /**
   * Writes one batch, and returns the result when it is committed or rejected.
   *
   * @throws ClusterClient.Rejected if the request is denied, throttled or times out
   */
  PartitionProduceResponse send(
      TopicImage topic, int partition, List<RecordContent> records, Optional<WriteId> id) {
    NodeId leader =
        PeerConsoles.leader(nodeView, topic.name(), partition)
            .orElseThrow(() ->
                new ClusterClient.Rejected(
                    topic.name() + "-" + partition + " currently has no leader"));
    var batch = new BatchBuilder();
    for (RecordContent record : records) {
      List<LogRecord.Header> headers =
          record.headers().stream()
              .map(it -> new LogRecord.Header(it.key(), array(it.value())))
              .toList();
      batch.add(array(record.key()), array(record.value()), headers, nodeView.wallMs());
    }
    var data = new PartitionProduceData().setIndex(partition);
    WireRecords.put(data, id.map(it -> it.build(batch)).orElseGet(batch::build));
    var request =
        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(ClusterClient.CHANGE_TIMEOUT_MS);
    request
        .topicData()
        .add(new TopicProduceData().setName(topic.name()).setPartitionData(List.of(data)));
    ProduceResponseData response =
        client.send(leader, request, 12, ClusterClient.RESPONSE_TIMEOUT_MS);
    return response.responses().iterator().next().partitionResponses().getFirst();
  }

  static Optional<byte[]> array(Optional<ByteBuffer> field) {
    return field.map(Utils::toArray);
  }
}
