package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.runtime.loop.Async;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Builds and sends the batches of one topic, and compares each response with the prediction. */
record Sender(Run run, Ledger ledger, RecordSource source) {
  private static final Map<Errors, Event> REJECTIONS =
      Map.of(
          Errors.MESSAGE_TOO_LARGE,
          Event.BATCHES_REJECTED_FOR_SIZE,
          Errors.INVALID_TIMESTAMP,
          Event.BATCHES_REJECTED_FOR_TIMESTAMPS,
          Errors.INVALID_RECORD,
          Event.BATCHES_REJECTED_FOR_RECORDS);

  SentBatch newBatch(
      long producerId, short epoch, int sequence, Optional<Transaction> transaction) {
    return ledger.newBatch(
        number ->
            MemoryRecords.withRecords(
                RecordBatch.MAGIC_VALUE_V2,
                0,
                source.compression(),
                TimestampType.CREATE_TIME,
                producerId,
                epoch,
                sequence,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                transaction.isPresent(),
                source.records(number)),
        transaction);
  }

  /** Sends a batch without a producer ID. It is not retried, because that could duplicate it. */
  Async<Errors> sendPlain() {
    return send(
        newBatch(
            RecordBatch.NO_PRODUCER_ID,
            RecordBatch.NO_PRODUCER_EPOCH,
            RecordBatch.NO_SEQUENCE,
            Optional.empty()),
        Optional.empty(),
        List::of);
  }

  /**
   * Sends a batch once. The step fails after a retriable error.
   *
   * @param ofProducer returns the errors that the producer's state explains
   */
  Async<Errors> send(
      SentBatch batch, Optional<String> transactionalId, Supplier<List<Errors>> ofProducer) {
    var request =
        new ProduceRequestData()
            .setAcks((short) -1)
            .setTimeoutMs(1_000)
            .setTransactionalId(transactionalId.orElse(null));
    request
        .topicData()
        .add(
            new ProduceRequestData.TopicProduceData()
                .setName(ledger.topic)
                .setPartitionData(
                    List.of(
                        new ProduceRequestData.PartitionProduceData().setRecords(batch.bytes))));
    long sentMs = run.wallMs();
    boolean isStored = !batch.offsets.isEmpty();
    ledger.onSend(batch);
    return run.brokers
        .<ProduceResponseData>call(run.brokers.leaderOf(ledger.partition), 12, request)
        .map(response -> {
          var result = response.responses().iterator().next().partitionResponses().getFirst();
          Set<Errors> predicted = ledger.acceptance.outcomes(batch, sentMs);
          predicted.addAll(ofProducer.get());
          run.log(() ->
              "%s responds to %s with %s"
                  .formatted(ledger.topic, batch, Errors.forCode(result.errorCode())));
          Errors error = Run.outcome(result.errorCode(), predicted);
          ledger.onOutcome(batch);
          Optional.ofNullable(REJECTIONS.get(error)).ifPresent(run.events::count);
          if (error == Errors.NONE) {
            require(
                batch.offsets.contains(result.baseOffset()),
                "an acknowledged batch is committed at its offset",
                () ->
                    "%s is at %s instead of %d"
                        .formatted(batch, batch.offsets, result.baseOffset()));
            if (isStored) {
              run.events.count(Event.RETRIES_OF_STORED_BATCHES);
            }
          }
          return error;
        });
  }
}
