package io.dure.console.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.console.FakeNode;
import io.dure.operations.ClusterClient;
import io.dure.operations.ClusterReader;
import io.dure.operations.TopicStatistics;
import io.dure.rpc.AdminRequest;
import java.util.Optional;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.Test;

/** Looks up offsets on a leader with a slow device. */
class ClusterReaderTest {
  private static final long LOOKUP_MS = 20;

  private record SlowLeader(ClusterClient fast) implements ClusterClient {
    @Override
    @SuppressWarnings("TypeParameterUnusedInFormals") // as in the interface
    public <R extends ApiMessage> R send(
        NodeId node, ApiMessage request, int version, long timeoutMs) {
      if (((ListOffsetsRequestData) request).topics().getFirst().partitions().size() * LOOKUP_MS
          > timeoutMs) {
        throw new ClusterClient.Rejected("timed out");
      }
      return fast.send(node, request, version, timeoutMs);
    }

    @Override
    public <R> R send(AdminRequest<R> request, long timeoutMs) {
      return fast.send(request, timeoutMs);
    }
  }

  @Test
  void lookupsByTimeFinishAlthoughTogetherTheyExceedTheTimeout() {
    var node = new FakeNode();
    node.brokers(1);
    var partitions =
        TopicStatistics.partitions(node.topic("orders", 1_000, 1).topic("orders").orElseThrow());
    var reader = new ClusterReader(node, new SlowLeader(node.clientOf(Optional.empty())));

    assertThat(reader.offsets(partitions, 1)).hasSize(1_000);
  }
}
