package io.dure.broker.group;

import io.dure.codec.FieldWriter;
import io.dure.codec.MalformedData;
import io.dure.codec.Schema;
import io.dure.rpc.ShareRequest.DeliveryState;
import io.dure.rpc.ShareRequest.OfferedState;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.protocol.types.RawTaggedField;

/**
 * The tagged field of DescribeShareGroupOffsets in which a mirror receives the whole state of a
 * share-partition. Kafka, and Dure below {@code dure.version} 2, ignore the request for it.
 *
 * <p>A response with states ends after the group with which they reach {@link
 * DeliveryState#MAX_BYTES}. The mirror requests the remaining groups again.
 */
public final class DeliveryStateField {
  private static final int TAG = 10_000;
  private static final int MAX_ELEMENTS = 1 << 20;

  private DeliveryStateField() {}

  public static void request(DescribeShareGroupOffsetsRequestData request) {
    request.unknownTaggedFields().add(new RawTaggedField(TAG, new byte[0]));
  }

  public static boolean isRequested(DescribeShareGroupOffsetsRequestData request) {
    return request.unknownTaggedFields().stream().anyMatch(it -> it.tag() == TAG);
  }

  public static void put(DescribeShareGroupOffsetsResponsePartition into, OfferedState state) {
    var out = new FieldWriter();
    Schema.of(OfferedState.class).write(state, out);
    into.unknownTaggedFields().add(new RawTaggedField(TAG, out.toArray()));
  }

  /**
   * Returns the state, whose pages have not been checked.
   *
   * @throws MalformedData if the field is invalid
   */
  public static Optional<OfferedState> of(DescribeShareGroupOffsetsResponsePartition partition) {
    return partition.unknownTaggedFields().stream()
        .filter(it -> it.tag() == TAG)
        .findFirst()
        .map(it -> Schema.of(OfferedState.class).decode(ByteBuffer.wrap(it.data()), MAX_ELEMENTS))
        .map(DeliveryStateField::checked);
  }

  private static OfferedState checked(OfferedState offered) {
    DeliveryState state = offered.state();
    if (state.summary().filter(it -> it.start() >= 0 && it.start() <= it.end()).isEmpty()
        || state.topics().isEmpty()
        || state.topics().size() > DeliveryState.MAX_TOPICS) {
      throw new MalformedData("invalid state of a share-partition");
    }
    return offered;
  }
}
