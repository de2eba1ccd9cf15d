package io.dure.exchanges;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/** An idempotent or transactional producer with its ID and epoch. */
record Producer(@Nullable String transactionalId, long id, short epoch) {

  /**
   * Initializes the producer. Waits until the coordinator is available and the previous transaction
   * is complete.
   *
   * @param transactionalId null for a non-transactional producer
   */
  static Producer init(Exchange exchange, @Nullable String transactionalId) {
    if (transactionalId != null) {
      exchange.send(
          ApiKeys.FIND_COORDINATOR,
          3,
          new FindCoordinatorRequestData().setKey(transactionalId).setKeyType((byte) 1));
    }
    var request =
        new InitProducerIdRequestData()
            .setTransactionalId(transactionalId)
            .setTransactionTimeoutMs(60_000);
    var told = new AtomicReference<>(new InitProducerIdResponseData());
    Exchange.until(
        "a producer ID for " + transactionalId,
        () -> {
          told.set(exchange.send(ApiKeys.INIT_PRODUCER_ID, 4, request));
          return told.get().errorCode() == 0;
        });
    return new Producer(transactionalId, told.get().producerId(), told.get().producerEpoch());
  }

  Producer epoch(int other) {
    return new Producer(transactionalId, id, (short) other);
  }

  Producer named(String other) {
    return new Producer(other, id, epoch);
  }
}
