package io.dure.broker.txn;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData.WritableTxnMarkerTopic;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The leader epochs of the partitions in a WriteTxnMarkers request, as the transaction coordinator
 * knows them. This is our own tagged field, which other brokers ignore.
 *
 * <p>Before transaction version 2, clients use the same producer epoch for their next transaction.
 * A delayed marker request from a broken connection could end that transaction early if the node
 * leads the partition again by then. So a marker is valid only in the leader epoch for which it was
 * sent.
 */
public final class MarkerLeaderEpochs {
  private static final int TAG = 10_000;
  private static final int UNKNOWN = -1;

  private MarkerLeaderEpochs() {}

  /**
   * @param epochs in the order of the topic's partition indexes; -1 where none is known
   */
  public static void put(WritableTxnMarkerTopic topic, List<Integer> epochs) {
    ByteBuffer bytes = ByteBuffer.allocate(epochs.size() * Integer.BYTES);
    epochs.forEach(bytes::putInt);
    topic.unknownTaggedFields().add(new RawTaggedField(TAG, bytes.array()));
  }

  /**
   * The leader epoch for the {@code i}-th partition; -1 if the sender is not a Dure broker and sent
   * none.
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
