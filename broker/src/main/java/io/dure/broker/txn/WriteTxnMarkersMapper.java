package io.dure.broker.txn;

import io.dure.txn.MarkerRequest;
import io.dure.txn.NamedPartition;
import io.dure.wire.WireError;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarker;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerPartitionResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerResult;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData.WritableTxnMarkerTopicResult;

/** Maps marker requests to Kafka's WriteTxnMarkers request, and reads its response. Stateless. */
public final class WriteTxnMarkersMapper {
  /** The first version that has the transaction version. */
  public static final short VERSION = 2;

  /** Identifies a marker within a request, as a producer has only one transaction at a time. */
  record Target(long producerId, NamedPartition part) {}

  private WriteTxnMarkersMapper() {}

  static Target target(TxnMarkerSender.Stop stop) {
    return new Target(stop.order().producer().id(), stop.part());
  }

  static WriteTxnMarkersRequestData request(
      List<TxnMarkerSender.Stop> stops, int coordinatorEpoch) {
    // By transactional id: it never has two marker requests at the same time.
    Map<String, MarkerRequest> orders = new LinkedHashMap<>();
    Map<String, Map<String, Map<Integer, Integer>>> partitions = new LinkedHashMap<>();
    for (TxnMarkerSender.Stop stop : stops) {
      orders.put(stop.order().transactionalId(), stop.order());
      partitions
          .computeIfAbsent(stop.order().transactionalId(), _ -> new TreeMap<>())
          .computeIfAbsent(stop.part().topic(), _ -> new LinkedHashMap<>())
          .put(stop.part().partition(), stop.leaderEpoch());
    }
    var request = new WriteTxnMarkersRequestData();
    orders.forEach((id, order) ->
        request
            .markers()
            .add(marker(order, partitions.getOrDefault(id, Map.of()), coordinatorEpoch)));
    return request;
  }

  private static WritableTxnMarker marker(
      MarkerRequest order, Map<String, Map<Integer, Integer>> topics, int coordinatorEpoch) {
    var marker =
        new WritableTxnMarker()
            .setProducerId(order.producer().id())
            .setProducerEpoch(order.producer().epoch())
            .setTransactionResult(order.commit())
            .setCoordinatorEpoch(coordinatorEpoch)
            .setTransactionVersion((byte) order.transactionVersion());
    topics.forEach((topic, epochs) -> {
      var of =
          new WritableTxnMarkerTopic()
              .setName(topic)
              .setPartitionIndexes(List.copyOf(epochs.keySet()));
      MarkerLeaderEpochs.put(of, List.copyOf(epochs.values()));
      marker.topics().add(of);
    });
    return marker;
  }

  static Map<Target, WireError> errors(WriteTxnMarkersResponseData response) {
    Map<Target, WireError> errors = new HashMap<>();
    for (WritableTxnMarkerResult marker : response.markers()) {
      for (WritableTxnMarkerTopicResult topic : marker.topics()) {
        for (WritableTxnMarkerPartitionResult partition : topic.partitions()) {
          errors.put(
              new Target(
                  marker.producerId(),
                  new NamedPartition(topic.name(), partition.partitionIndex())),
              WireError.of(partition.errorCode()));
        }
      }
    }
    return errors;
  }
}
