package io.dure.sim.history;

import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/**
 * Retries each batch until it has an outcome. It also repeats acknowledged batches as if their
 * responses had been lost, even after a restart or a pause.
 */
final class IdempotentProducer implements Producer {
  private final Run run;
  private final Sender sender;
  private final boolean isShortLived;
  private OptionalLong id = OptionalLong.empty();
  private Optional<SentBatch> last = Optional.empty();

  IdempotentProducer(Run run, Sender sender) {
    this.run = run;
    this.sender = sender;
    isShortLived = run.rng.chance(300);
  }

  @Override
  public Async<?> step() {
    if (id.isEmpty()) {
      return begin();
    }
    if (last.isPresent() && isShortLived && run.rng.chance(400)) {
      run.events.count(Event.SHORT_LIVED_PRODUCERS);
      return begin();
    }
    SentBatch batch =
        last.filter(_ -> run.rng.chance(250))
            .orElseGet(() ->
                sender.newBatch(
                    id.orElseThrow(),
                    (short) 0,
                    last.map(it -> it.header.lastSequence() + 1).orElse(0),
                    Optional.empty()));
    last = Optional.of(batch);
    return run.retry(() -> sender.send(batch, Optional.empty(), List::of))
        .accept(error -> {
          if (error != Errors.NONE) {
            id = OptionalLong.empty(); // an earlier attempt may have used the sequence numbers
          }
        });
  }

  private Async<?> begin() {
    return run.brokers
        .<InitProducerIdResponseData>call(
            run.brokers.any(), 5, new InitProducerIdRequestData().setTransactionalId(null))
        .accept(response -> {
          Client.require(response.errorCode());
          id = OptionalLong.of(response.producerId());
          last = Optional.empty();
        });
  }
}
