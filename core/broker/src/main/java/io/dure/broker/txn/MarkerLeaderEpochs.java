package io.dure.broker.txn;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The leader epochs of the partitions in a WriteTxnMarkers request, as known to the transaction
 * coordinator. This is a Dure-specific tagged field, which other brokers ignore.
 *
 * <p>Before transaction version 2, clients reuse the producer epoch for their next transaction. A
 * delayed marker request from a broken connection could end that transaction prematurely if the
 * node has become the leader of the partition again. A marker is therefore valid only in the leader
 * epoch for which it was sent.
 */
public final class MarkerLeaderEpochs {
  private static final int TAG = 10_000;
  private static final int UNKNOWN = -1;

  private MarkerLeaderEpochs() {}

  /**
   * @param epochs the leader epochs in the order of the topic's partition indexes; -1 if unknown
   */
  public static void put(WritableTxnMarkerTopic topic, List<Integer> epochs) {
    ByteBuffer bytes = ByteBuffer.allocate(epochs.size() * Integer.BYTES);
    epochs.forEach(bytes::putInt);
    topic.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
  }

  /**
   * Returns the leader epoch of the {@code i}-th partition, or -1 if the sender is not a Dure
   * broker and did not send one.
   */
  static int of(WritableTxnMarkerTopic topic, int i) {
    for (RawTaggedField field : topic.unknownTaggedFields()) {
      if (field.tag() == TAG && field.data().length >= (i + 1) * Integer.BYTES) {
        return ByteBuffer.wrap(field.data()).getInt(i * Integer.BYTES);
      }
    }
    return UNKNOWN;
  }
}
