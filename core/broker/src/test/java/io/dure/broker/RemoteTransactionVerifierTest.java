package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.request.InternalTopics;
import io.dure.broker.txn.RemoteTransactionVerifier;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnPartitionResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnResult;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData.AddPartitionsToTxnTopicResult;
import org.junit.jupiter.api.Test;

/**
 * Verifies that the verifier queries the transaction coordinator and returns its error for each
 * partition.
 */
class RemoteTransactionVerifierTest {
  private static final NamedPartition A0 = new NamedPartition("a", 0);
  private static final NamedPartition A1 = new NamedPartition("a", 1);
  private static final NamedPartition B0 = new NamedPartition("b", 0);

  private final FakeCluster cluster = new FakeCluster();
  private final RemoteTransactionVerifier verifier = new RemoteTransactionVerifier(cluster);
  private final List<AddPartitionsToTxnRequestData> requests = new ArrayList<>();
  private final Map<NamedPartition, WireError> errors = new HashMap<>();

  private void respond(ByteBuffer request, Consumer<Optional<ByteBuffer>> respond) {
    var body =
        (AddPartitionsToTxnRequestData)
            ForwardedRequestCodec.decodeRequest(request.duplicate()).body();
    requests.add(body);
    var result = new AddPartitionsToTxnResult().setTransactionalId("pay");
    errors.forEach((part, error) -> {
      var topic = result.topicResults().find(part.topic());
      if (topic == null) {
        topic = new AddPartitionsToTxnTopicResult().setName(part.topic());
        result.topicResults().add(topic);
      }
      topic
          .resultsByPartition()
          .add(
              new AddPartitionsToTxnPartitionResult()
                  .setPartitionIndex(part.partition())
                  .setPartitionErrorCode(error.code()));
    });
    var response = new AddPartitionsToTxnResponseData();
    response.resultsByTransaction().add(result);
    respond.accept(Optional.of(ForwardedRequestCodec.response(response, (short) 5)));
  }

  private Map<NamedPartition, WireError> confirm(boolean add) {
    List<Map<NamedPartition, WireError>> got = new ArrayList<>();
    verifier.confirm("pay", 7, (short) 3, List.of(A0, A1, B0), add, 5_000, cluster.loop, got::add);
    cluster.loop.turn();
    assertThat(got).hasSize(1);
    return got.getFirst();
  }

  @Test
  void verificationFailsWithoutCoordinator() {
    assertThat(confirm(true))
        .containsOnlyKeys(A0, A1, B0)
        .allSatisfy((_, error) -> assertThat(error).isEqualTo(WireError.COORDINATOR_NOT_AVAILABLE));
  }

  @Test
  void coordinatorErrorsAreReturnedPerPartition() {
    cluster.topic(InternalTopics.TRANSACTIONS, 1);
    cluster.nodes.put(new NodeId(1), this::respond);
    errors.putAll(
        Map.of(A0, WireError.NONE, A1, WireError.CONCURRENT_TRANSACTIONS, B0, WireError.NONE));

    assertThat(confirm(false)).isEqualTo(errors);

    var transaction = requests.getFirst().transactions().find("pay");
    assertThat(transaction.verifyOnly()).isTrue();
    assertThat(transaction.producerId()).isEqualTo(7);
    assertThat(transaction.topics().find("a").partitions()).containsExactly(0, 1);
    confirm(true);
    assertThat(requests.getLast().transactions().find("pay").verifyOnly()).isFalse();
  }

  @Test
  void partitionsMissingFromResponseAreNotVerified() {
    cluster.topic(InternalTopics.TRANSACTIONS, 1);
    cluster.nodes.put(new NodeId(1), this::respond);
    errors.put(A0, WireError.NONE);

    assertThat(confirm(true))
        .containsEntry(A0, WireError.NONE)
        .containsEntry(A1, WireError.COORDINATOR_NOT_AVAILABLE)
        .containsEntry(B0, WireError.COORDINATOR_NOT_AVAILABLE);
  }

  @Test
  void verificationFailsIfCoordinatorDoesNotRespond() {
    cluster.topic(InternalTopics.TRANSACTIONS, 1);

    assertThat(confirm(true).values()).containsOnly(WireError.COORDINATOR_NOT_AVAILABLE);
  }
}
