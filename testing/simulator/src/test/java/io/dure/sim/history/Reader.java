package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.base.StepException;
import io.dure.runtime.loop.Async;
import io.dure.sim.broker.Client;
import io.dure.wire.WireRecords;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/** Fetches from one topic and looks up times in it, and checks each response. */
record Reader(Run run, Ledger ledger, RetentionRules retention, CompactionRules compaction) {
  Async<?> step() {
    if (retention.start() == ledger.end()) {
      return Async.DONE;
    }
    long offset = run.rng.between(retention.start(), ledger.end() - 1);
    return switch (run.rng.below(4)) {
      case 0 -> fetch(offset, 500);
      case 1 -> lookUp(ListOffsetsRequest.MAX_TIMESTAMP);
      default -> lookUp(Math.max(0, ledger.at(offset).timestampMs() + run.rng.between(-1, 1)));
    };
  }

  void readAll() {
    long position = retention.start();
    while (position < ledger.end()) {
      long from = position;
      position =
          run.complete(
              "offset %d of %s is readable".formatted(from, ledger.topic),
              () -> fetch(from, 1 << 20));
    }
  }

  /** Returns the offset of the next fetch. The step fails if the response has no batch. */
  private Async<Long> fetch(long offset, int maxBytes) {
    boolean readsCommitted = offset < ledger.lastStable() && run.rng.chance(700);
    var wanted =
        new FetchRequestData.FetchPartition().setFetchOffset(offset).setPartitionMaxBytes(maxBytes);
    var request =
        new FetchRequestData()
            .setMaxWaitMs(50)
            .setMinBytes(1)
            .setIsolationLevel((byte) (readsCommitted ? 1 : 0))
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopic(ledger.topic)
                        .setPartitions(List.of(wanted))));
    return run.brokers
        .<FetchResponseData>call(run.brokers.leaderOf(ledger.partition), 12, request)
        .map(response -> {
          Client.require(response.errorCode());
          var data = response.responses().getFirst().partitions().getFirst();
          if (Run.outcome(data.errorCode(), List.of(Errors.OFFSET_OUT_OF_RANGE)) != Errors.NONE) {
            require(
                offset < retention.start(),
                "every retained record is readable",
                () -> "offset %d of %s is out of range".formatted(offset, ledger.topic));
            return retention.start();
          }
          List<RecordBatch> batches = new ArrayList<>();
          MemoryRecords.readableRecords(WireRecords.bytes(data)).batches().forEach(batches::add);
          if (batches.isEmpty()) {
            throw new StepException("an empty fetch");
          }
          if (offset >= retention.start() && offset < retention.localStart()) {
            run.events.count(Event.REMOTE_FETCHES);
          }
          compaction.checkKept(batches, offset, batches.getLast().nextOffset());
          if (readsCommitted) {
            checkIsolation(batches, new ArrayList<>(data.abortedTransactions()));
          }
          return batches.getLast().nextOffset();
        });
  }

  /** Skips batches as Kafka's consumer does, and compares that with their transactions. */
  private void checkIsolation(
      List<RecordBatch> batches, List<FetchResponseData.AbortedTransaction> upcoming) {
    Set<Long> aborting = new HashSet<>();
    for (RecordBatch batch : batches) {
      upcoming.stream()
          .filter(it -> it.firstOffset() <= batch.lastOffset())
          .forEach(it -> aborting.add(it.producerId()));
      upcoming.removeIf(it -> it.firstOffset() <= batch.lastOffset());
      if (!batch.isTransactional() || batch.countOrNull() == 0) {
        continue;
      }
      Entry first = ledger.at(batch.baseOffset());
      if (!first.isMarker()) {
        var seen =
            aborting.contains(batch.producerId())
                ? Transaction.Outcome.ABORT
                : Transaction.Outcome.COMMIT;
        require(
            seen == first.outcome(),
            "a read_committed consumer gets exactly the committed records",
            () ->
                "%s of %s appears as %s instead of %s"
                    .formatted(first, ledger.topic, seen, first.outcome()));
      } else if (ControlRecordType.parse(first.record().key()) == ControlRecordType.ABORT) {
        aborting.remove(batch.producerId());
      }
    }
  }

  private Async<?> lookUp(long targetMs) {
    long end = ledger.end();
    var request =
        new ListOffsetsRequestData()
            .setReplicaId(-1)
            .setTopics(
                List.of(
                    new ListOffsetsRequestData.ListOffsetsTopic()
                        .setName(ledger.topic)
                        .setPartitions(
                            List.of(
                                new ListOffsetsRequestData.ListOffsetsPartition()
                                    .setTimestamp(targetMs)))));
    return run.brokers
        .<ListOffsetsResponseData>call(run.brokers.leaderOf(ledger.partition), 7, request)
        .accept(response -> {
          var found = response.topics().getFirst().partitions().getFirst();
          Client.require(found.errorCode());
          run.events.count(Event.LOOKUPS_BY_TIME);
          Supplier<String> detail =
              () ->
                  "%s returns offset %d with time %d for %d"
                      .formatted(ledger.topic, found.offset(), found.timestamp(), targetMs);
          require(
              found.offset() < 0
                  || (found.timestamp() >= targetMs
                      && found.timestamp() == ledger.at(found.offset()).timestampMs()),
              "a lookup returns a matching record",
              detail);
          for (Entry entry : ledger.between(retention.start(), end)) {
            boolean isBetter =
                targetMs == ListOffsetsRequest.MAX_TIMESTAMP
                    ? entry.timestampMs() > found.timestamp()
                    : entry.timestampMs() >= targetMs
                        && (found.offset() < 0 || entry.offset() < found.offset());
            require(
                !isBetter || compaction.mayRemove(entry),
                "a lookup skips no record",
                () -> detail.get() + " instead of " + entry);
          }
        });
  }
}
