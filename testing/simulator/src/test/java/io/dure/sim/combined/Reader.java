package io.dure.sim.combined;

import static io.dure.sim.Violation.require;

import io.dure.base.PartitionId;
import io.dure.broker.request.Ids;
import io.dure.log.format.LogRecord;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimRng;
import io.dure.sim.broker.Client;
import io.dure.wire.WireError;
import io.dure.wire.WireRecords;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;

/** Fetches as a {@code read_committed} consumer does, and checks every response. */
record Reader(Run run, Site site, RecordModel model, Client client) {
  private static final int MAX_WAIT_MS = 200;

  /**
   * The committed records of a response.
   *
   * @param next the offset of the next fetch
   */
  record Fetched(List<LogRecord> records, long next) {}

  Reader(Run run, Site site, RecordModel model) {
    this(run, site, model, new Client(site.brokers.as(Users.READER)));
  }

  Async<Fetched> fetch(Partition partition, long offset, int maxBytes) {
    PartitionId id = site.idOf(partition);
    var wanted =
        new FetchRequestData.FetchPartition()
            .setPartition(id.index())
            .setFetchOffset(offset)
            .setPartitionMaxBytes(maxBytes);
    var request =
        new FetchRequestData()
            .setMaxWaitMs(MAX_WAIT_MS)
            .setMinBytes(1)
            .setIsolationLevel((byte) 1)
            .setTopics(
                List.of(
                    new FetchRequestData.FetchTopic()
                        .setTopicId(Ids.wire(id.topic()))
                        .setPartitions(List.of(wanted))));
    return client
        .connections()
        .<FetchResponseData>call(site.brokers.leaderOf(id), 17, request)
        .map(response -> {
          Client.require(response.errorCode());
          return response.responses().isEmpty()
              ? new Fetched(List.of(), offset)
              : check(partition, offset, response.responses().getFirst().partitions().getFirst());
        });
  }

  private Fetched check(Partition partition, long offset, FetchResponseData.PartitionData data) {
    require(
        data.errorCode() != WireError.OFFSET_OUT_OF_RANGE.code(),
        "every record stays readable",
        () -> "offset %d of %s is out of range".formatted(offset, partition));
    client.check(data.errorCode());
    ByteBuffer bytes = WireRecords.bytes(data);
    if (!bytes.hasRemaining()) {
      return new Fetched(List.of(), offset);
    }
    var upcoming = new ArrayList<>(data.abortedTransactions());
    Set<Long> aborting = new HashSet<>();
    List<LogRecord> records = new ArrayList<>();
    for (LogRecord record : LogRecord.in(bytes)) {
      upcoming.stream()
          .filter(it -> it.firstOffset() <= record.offset())
          .forEach(it -> aborting.add(it.producerId()));
      upcoming.removeIf(it -> it.firstOffset() <= record.offset());
      if (record.marker().isPresent()) {
        aborting.removeIf(it -> it == record.producerId() && !record.marker().get().commit());
      } else if (record.offset() >= offset
          && !(record.transactional() && aborting.contains(record.producerId()))) {
        records.add(record);
      }
    }
    long next = LogRecord.endOf(bytes);
    model.checkFetch(partition, offset, next, records);
    return new Fetched(records, next);
  }

  /** Fetches from a random offset of a random partition. */
  Async<Fetched> fetchAnywhere(SimRng rng) {
    Partition partition = rng.pick(run.profile().partitions());
    return fetch(partition, rng.between(0, model.log(partition).end()), 500);
  }

  /** Reads a partition that has no open transaction, from its start to its end. */
  void readAll(Partition partition) {
    long position = 0;
    while (position < model.log(partition).end()) {
      long from = position;
      position =
          run.poll(
                  "offset %d of %s is readable".formatted(from, partition),
                  () -> fetch(partition, from, 1 << 20),
                  it -> it.next() > from)
              .next();
    }
  }
}
