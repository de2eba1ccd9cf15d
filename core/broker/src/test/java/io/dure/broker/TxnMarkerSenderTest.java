package io.dure.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.NodeId;
import io.dure.broker.request.ForwardedRequestCodec;
import io.dure.broker.txn.TxnMarkerSender;
import io.dure.broker.txn.WriteTxnMarkersMapper;
import io.dure.coordinator.ProducerRef;
import io.dure.metadata.MetadataRecord;
import io.dure.txn.MarkerRequest;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Verifies that markers are retried until all are written, and that the coordinator is notified
 * only then.
 */
class TxnMarkerSenderTest {
  private static final ProducerRef PRODUCER = new ProducerRef(7, (short) 3);

  private final FakeCluster cluster = new FakeCluster();
  private final List<TxnCommand> notifications = new ArrayList<>();
  private final Map<Integer, WireError> errors = new HashMap<>();
  private final List<WritableTxnMarker> written = new ArrayList<>();
  private final TxnMarkerSender sender =
      new TxnMarkerSender(cluster, 9, cluster.loop, notifications::add);

  /** Creates a topic whose partition n is led by node 1 + n. */
  @BeforeEach
  void setUp() {
    cluster.topic("t", 3);
    for (int node = 1; node <= 3; node++) {
      cluster.nodes.put(new NodeId(node), this::respond);
    }
  }

  private void respond(ByteBuffer request, Consumer<Optional<ByteBuffer>> respond) {
    var body =
        (WriteTxnMarkersRequestData)
            ForwardedRequestCodec.decodeRequest(request.duplicate()).body();
    var response = new WriteTxnMarkersResponseData();
    for (WritableTxnMarker marker : body.markers()) {
      written.add(marker);
      var result = new WritableTxnMarkerResult().setProducerId(marker.producerId());
      response.markers().add(result);
      marker
          .topics()
          .forEach(topic -> {
            var of = new WritableTxnMarkerTopicResult().setName(topic.name());
            result.topics().add(of);
            for (int index : topic.partitionIndexes()) {
              WireError error = errors.getOrDefault(index, WireError.NONE);
              of.partitions()
                  .add(
                      new WritableTxnMarkerPartitionResult()
                          .setPartitionIndex(index)
                          .setErrorCode(error.code()));
            }
          });
    }
    respond.accept(
        Optional.of(ForwardedRequestCodec.response(response, WriteTxnMarkersMapper.VERSION)));
  }

  private static MarkerRequest markerRequest(Integer... partitions) {
    return new MarkerRequest(
        "pay",
        PRODUCER,
        true,
        (short) 2,
        List.of(partitions).stream().map(index -> new NamedPartition("t", index)).toList());
  }

  private static TxnCommand done() {
    return new TxnCommand.MarkersWritten("pay", PRODUCER);
  }

  private void advance(long ms) {
    for (long passed = 0; passed < ms; passed += 100) {
      cluster.loop.advance(100);
      sender.tick();
      cluster.loop.turn();
    }
  }

  @Test
  void coordinatorIsNotifiedOnceAfterAllMarkersAreWritten() {
    sender.enqueue(List.of(markerRequest(0, 1, 2)));
    cluster.loop.turn();

    assertThat(notifications).containsExactly(done());
    assertThat(written).hasSize(3).allMatch(marker -> marker.coordinatorEpoch() == 9);
    assertThat(written).allMatch(WritableTxnMarker::transactionResult);
    advance(5_000);
    assertThat(notifications).hasSize(1);
    assertThat(written).hasSize(3);
  }

  @Test
  void deletedTopicReceivesItsMarker() {
    cluster.nodes.put(new NodeId(1), this::respond);
    cluster.write(new MetadataRecord.TopicRetained(cluster.topic("gone", 1), 5));
    var partition = new NamedPartition("gone", 0);

    sender.enqueue(
        List.of(new MarkerRequest("pay", PRODUCER, true, (short) 2, List.of(partition))));
    cluster.loop.turn();

    assertThat(written).hasSize(1);
    assertThat(notifications).containsExactly(done());
  }

  @Test
  void markersForSameBrokerAreBatched() {
    cluster.topic("u", 1); // led by node 1, like partition 0 of t
    var both =
        new MarkerRequest(
            "pay",
            PRODUCER,
            false,
            (short) 2,
            List.of(new NamedPartition("t", 0), new NamedPartition("u", 0)));

    sender.enqueue(List.of(both));
    cluster.loop.turn();

    assertThat(cluster.sentToNodes.get(new NodeId(1))).hasSize(1);
    assertThat(written.getFirst().topics()).hasSize(2);
    assertThat(notifications).containsExactly(done());
  }

  @Test
  void onlyFailedPartitionsAreRetried() {
    errors.put(1, WireError.NOT_LEADER_OR_FOLLOWER);
    sender.enqueue(List.of(markerRequest(0, 1)));
    advance(2_000);
    assertThat(notifications).isEmpty();

    errors.clear();
    advance(2_000);

    assertThat(notifications).containsExactly(done());
    assertThat(cluster.sentToNodes.get(new NodeId(1))).hasSize(1);
    assertThat(cluster.sentToNodes.get(new NodeId(2))).hasSizeGreaterThan(1);
  }

  @Test
  void unresponsiveBrokerIsRetried() {
    cluster.nodes.remove(new NodeId(2));
    sender.enqueue(List.of(markerRequest(1)));
    advance(3_000);
    assertThat(notifications).isEmpty();

    cluster.nodes.put(new NodeId(2), this::respond);
    advance(2_000);

    assertThat(notifications).containsExactly(done());
  }

  @Test
  void retryBackoffIncreases() {
    cluster.nodes.remove(new NodeId(2));
    sender.enqueue(List.of(markerRequest(1)));

    advance(20_000);

    assertThat(cluster.sentToNodes.get(new NodeId(2))).hasSizeBetween(15, 30);
  }

  @Test
  void unknownPartitionIsSkipped() {
    sender.enqueue(List.of(markerRequest(0, 77)));
    cluster.loop.turn();

    assertThat(notifications).containsExactly(done());
  }

  @Test
  void invalidProducerEpochIsTreatedAsManuallyCompleted() {
    errors.put(0, WireError.INVALID_PRODUCER_EPOCH);
    sender.enqueue(List.of(markerRequest(0)));
    cluster.loop.turn();

    assertThat(notifications).containsExactly(done());
  }
}
