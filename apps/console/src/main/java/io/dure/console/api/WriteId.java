package io.dure.console.api;

import io.dure.base.NodeId;
import io.dure.http.Query;
import io.dure.http.Response;
import io.dure.log.format.BatchBuilder;
import io.dure.operations.ClusterClient;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;

/**
 * Identifies a write, so that it is stored once even if the browser repeats it after a lost
 * response. Each form is an idempotent producer, so the partitions detect the repetition, also
 * after a failover or through another broker's console.
 *
 * @param sequence counts the producer's writes. It becomes the epoch of the batch, because Kafka's
 *     sequence numbers must have no gaps in a partition, and the browser does not choose partitions
 */
record WriteId(long producer, short sequence) {
  /** Responds with a new producer ID, as a string because it may exceed a JavaScript number. */
  static Response newProducer(NodeId node, ClusterClient client) {
    var request = new InitProducerIdRequestData().setTransactionalId(null);
    InitProducerIdResponseData response =
        client.send(node, request, 4, ClusterClient.RESPONSE_TIMEOUT_MS);
    ClusterClient.check(response.errorCode(), null, "no producer ID is available");
    return Response.of(Map.of("producer", Long.toString(response.producerId())));
  }

  /** Parses the parameters {@code producer} and {@code sequence}; empty if both are absent. */
  static Optional<WriteId> of(Query query) {
    return query
        .value("producer")
        .or(() -> query.value("sequence"))
        .map(_ ->
            new WriteId(
                query.requiredNumber("producer", Long.MAX_VALUE),
                (short) query.requiredNumber("sequence", Short.MAX_VALUE - 1)));
  }

  /** Returns the partition of a record without a key, which is the same for each attempt. */
  int partition(int count) {
    return Math.floorMod(producer + sequence, count);
  }

  ByteBuffer build(BatchBuilder batch) {
    return batch.buildIdempotent(producer, sequence, 0);
  }
}
