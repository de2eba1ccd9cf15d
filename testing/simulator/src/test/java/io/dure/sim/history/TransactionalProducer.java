package io.dure.sim.history;

import io.dure.config.CoordinatorKeys;
import io.dure.runtime.loop.Async;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Commits, aborts and abandons transactions. Some stay open during a pause. */
final class TransactionalProducer implements Producer {
  private record Session(String transactionalId, long id, short epoch) {}

  private final Run run;
  private final Sender sender;
  private final TransactionalIds ids;
  private final boolean isShortLived;
  private Optional<Session> session = Optional.empty();
  private Optional<Transaction> transaction = Optional.empty();
  private int timeoutMs;
  private int sequence;

  TransactionalProducer(Run run, Sender sender, TransactionalIds ids) {
    this.run = run;
    this.sender = sender;
    this.ids = ids;
    isShortLived = run.rng.chance(300);
  }

  @Override
  public Async<?> step() {
    if (session.isEmpty()) {
      return begin();
    }
    if (isShortLived && run.rng.chance(150)) {
      run.events.count(Event.SHORT_LIVED_PRODUCERS);
      return begin();
    }
    return transaction.isPresent() && run.rng.chance(450)
        ? end(session.get(), run.rng.chance(700))
        : write(session.get());
  }

  /** Each attempt has a new transactional ID, so that a delayed one fences no producer. */
  private Async<?> begin() {
    session = Optional.empty();
    transaction = Optional.empty();
    String id = ids.newId();
    long sentMs = run.wallMs();
    int maxMs =
        run.settings.latest(SettingHistory.BROKERS).get(CoordinatorKeys.TRANSACTION_MAX_TIMEOUT_MS);
    timeoutMs = run.rng.chance(300) ? maxMs : (int) run.rng.anyMagnitude(50, 3_600_000);
    var request =
        new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(timeoutMs);
    return run.brokers
        .<InitProducerIdResponseData>call(ids.coordinatorOf(id), 5, request)
        .accept(response -> {
          Run.expect(
              timeoutMs > maxMs ? Errors.INVALID_TRANSACTION_TIMEOUT : Errors.NONE,
              response.errorCode(),
              request);
          if (timeoutMs > maxMs) {
            run.events.count(Event.REJECTED_TRANSACTION_TIMEOUTS);
          } else {
            continueAs(new Session(id, response.producerId(), response.producerEpoch()), sentMs);
          }
        });
  }

  private void continueAs(Session producer, long requestedMs) {
    ids.onIdle(producer.transactionalId(), requestedMs);
    session = Optional.of(producer);
    transaction = Optional.empty();
    sequence = 0;
  }

  /** Returns the timeout with the coordinator's slack. */
  private int allowedMs() {
    long slackMs =
        run.settings
            .latest(SettingHistory.BROKERS)
            .get(CoordinatorKeys.TRANSACTION_TIMEOUT_SLACK_MS);
    return (int) Math.min(timeoutMs + slackMs, Integer.MAX_VALUE);
  }

  private Async<?> write(Session producer) {
    transaction = transaction.or(() -> Optional.of(new Transaction(run.wallMs(), allowedMs())));
    ids.onBusy(producer.transactionalId());
    SentBatch batch = sender.newBatch(producer.id(), producer.epoch(), sequence, transaction);
    sequence += batch.records.size();
    return run.retry(() ->
            sender.send(
                batch, Optional.of(producer.transactionalId()), () -> expiryErrors(producer)))
        .then(error -> error == Errors.NONE ? Async.DONE : end(producer, false));
  }

  private Async<Async.Unit> end(Session producer, boolean commits) {
    Transaction ending = transaction.orElseThrow();
    ending.requested = commits ? Transaction.Outcome.COMMIT : Transaction.Outcome.ABORT;
    String id = producer.transactionalId();
    var request =
        new EndTxnRequestData()
            .setTransactionalId(id)
            .setProducerId(producer.id())
            .setProducerEpoch(producer.epoch())
            .setCommitted(commits);
    return run.retry(() ->
        run.brokers
            .<EndTxnResponseData>call(ids.coordinatorOf(id), 5, request)
            .accept(response -> {
              run.log(() -> "%s gets %s".formatted(request, Errors.forCode(response.errorCode())));
              if (Run.outcome(response.errorCode(), expiryErrors(producer)) == Errors.NONE) {
                ending.isConfirmed = true;
                ending.check(run.wallMs());
                continueAs(
                    new Session(id, response.producerId(), response.producerEpoch()),
                    ending.begunMs);
              } else {
                session = Optional.empty();
              }
            }));
  }

  private List<Errors> expiryErrors(Session producer) {
    List<Errors> errors = new ArrayList<>();
    if (transaction.orElseThrow().mayHaveTimedOut(run.wallMs())) {
      Collections.addAll(
          errors,
          Errors.INVALID_PRODUCER_EPOCH,
          Errors.TRANSACTION_ABORTABLE,
          Errors.INVALID_TXN_STATE);
    }
    if (ids.mayHaveExpired(producer.transactionalId())) {
      Collections.addAll(errors, Errors.INVALID_PRODUCER_ID_MAPPING, Errors.PRODUCER_FENCED);
    }
    return errors;
  }
}
