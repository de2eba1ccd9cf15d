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

/**
 * Converts marker requests to Kafka's WriteTxnMarkers request, and parses its response. Stateless.
 */
public final class WriteTxnMarkersMapper {
  /** The first version that includes the transaction version. */
  public static final short VERSION = 2;

  /**
   * Identifies a marker within a request. This is unique because a producer has only one
   * transaction at a time.
   */
  record Target(long producerId, NamedPartition part) {}

  private WriteTxnMarkersMapper() {}

  static Target target(TxnMarkerSender.PendingMarker pending) {
    return new Target(pending.markerRequest().producer().id(), pending.part());
  }

  static WriteTxnMarkersRequestData request(
      List<TxnMarkerSender.PendingMarker> pendingMarkers, int coordinatorEpoch) {
    // Keyed by transactional ID, which never has two marker requests at the same time.
    Map<String, MarkerRequest> markerRequests = new LinkedHashMap<>();
    Map<String, Map<String, Map<Integer, Integer>>> partitions = new LinkedHashMap<>();
    for (TxnMarkerSender.PendingMarker pending : pendingMarkers) {
      markerRequests.put(pending.markerRequest().transactionalId(), pending.markerRequest());
      partitions
          .computeIfAbsent(pending.markerRequest().transactionalId(), _ -> new TreeMap<>())
          .computeIfAbsent(pending.part().topic(), _ -> new LinkedHashMap<>())
          .put(pending.part().partition(), pending.leaderEpoch());
    }
    var request = new WriteTxnMarkersRequestData();
    markerRequests.forEach((id, markerRequest) ->
        request
            .markers()
            .add(marker(markerRequest, partitions.getOrDefault(id, Map.of()), coordinatorEpoch)));
    return request;
  }

  private static WritableTxnMarker marker(
      MarkerRequest markerRequest,
      Map<String, Map<Integer, Integer>> topics,
      int coordinatorEpoch) {
    var marker =
        new WritableTxnMarker()
            .setProducerId(markerRequest.producer().id())
            .setProducerEpoch(markerRequest.producer().epoch())
            .setTransactionResult(markerRequest.commit())
            .setCoordinatorEpoch(coordinatorEpoch)
            .setTransactionVersion((byte) markerRequest.transactionVersion());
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
