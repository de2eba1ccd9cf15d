package io.dure.broker.coordinator;

import io.dure.coordinator.ProducerRef;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;

/**
 * The sender of a transactional request.
 *
 * <p>After a timeout, a client with transaction version 2 receives TRANSACTION_ABORTABLE, because
 * Spring repeats a poll after this error, but skips its rest after a fencing. Kafka Streams,
 * recognized by {@code -StreamThread-} in its client ID, has no handler for that error, and older
 * clients cannot obtain the new epoch. Both are fenced, as on Kafka.
 *
 * @param isVersion2 whether the request adds its partitions to the transaction implicitly
 */
public record TransactionalClient(
    String transactionalId, ProducerRef producer, boolean isVersion2, String clientId) {
  /**
   * Translates a coordinator's error. After a timeout, a client aborts and continues. Kafka Streams
   * is the exception: it recovers from a fencing, but stops at TRANSACTION_ABORTABLE. It always
   * puts the name of its thread into the client ID.
   */
  public static WireError translate(WireError error, String clientId) {
    if (error != TxnResponse.TIMED_OUT) {
      return error;
    }
    return clientId.contains("-StreamThread-")
        ? WireError.PRODUCER_FENCED
        : WireError.TRANSACTION_ABORTABLE;
  }
}
