package io.dure.sim.sweep;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.segment.AbortedTxn;
import io.dure.runtime.loop.ReadLane;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.partition.api.Partitions.ReadOutcome;
import io.dure.runtime.partition.api.Partitions.ReadRequest;
import io.dure.sim.Violation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads one partition from any broker that serves it, and checks each response against the ledger.
 */
final class CheckingConsumer {
  private static final int FETCH_BYTES = 1 << 20;

  /** The records of a fetch response, and the offset at which the consumer continues. */
  private record Fetched(List<StoredRecord> records, long next, ReadOutcome.Found response) {}

  private final Brokers brokers;
  private final PartitionId partition;
  private final Ledger ledger;

  CheckingConsumer(Brokers brokers, PartitionId partition, Ledger ledger) {
    this.brokers = brokers;
    this.partition = partition;
    this.ledger = ledger;
  }

  /** Returns the broker's high watermark, or empty if it does not serve the partition. */
  OptionalLong highWatermark(NodeId broker) {
    return switch (read(
        broker, brokers.localStart(broker, partition), 1, Isolation.READ_UNCOMMITTED)) {
      case ReadOutcome.Found found -> OptionalLong.of(found.highWatermark());
      case ReadOutcome.Rejected rejected when rejected.error() == WireError.KAFKA_STORAGE_ERROR ->
          OptionalLong.of(rejected.highWatermark());
      default -> OptionalLong.empty();
    };
  }

  /**
   * Reads everything that the broker serves, with every kind of request. Returns true if that
   * covered the whole ledger. A retriable error is not a violation.
   */
  boolean check(NodeId broker) {
    return describing(
        broker,
        () -> {
          // Do the lookups first and then read backward, so that no earlier read has verified the
          // batch.
          checkLookups(broker);
          long end = Math.min(ledger.end(), highWatermark(broker).orElse(0));
          long first = firstServed(broker);
          for (long offset = end - 1; offset >= first; offset--) {
            fetch(broker, offset, 1, Isolation.READ_UNCOMMITTED);
          }
          boolean complete = scan(broker, first) >= ledger.end();
          return scanCommitted(broker, first) && complete;
        });
  }

  /** Only the leader serves the records that have left the disks. */
  private long firstServed(NodeId broker) {
    long localStart = brokers.localStart(broker, partition);
    return localStart == 0 || brokers.leads(broker, partition) ? 0 : localStart;
  }

  /** Reads the records after the end of the ledger, which adds them to it. */
  void readNew(NodeId broker) {
    describing(broker, () -> scan(broker, ledger.end()));
  }

  private <T> T describing(NodeId broker, Supplier<T> check) {
    try {
      return check.get();
    } catch (Violation | KafkaException e) {
      throw new Violation("%s, %s: %s".formatted(broker, Brokers.name(partition), e.getMessage()));
    }
  }

  /** Reads from an offset as far as the broker serves, and returns the offset reached. */
  private long scan(NodeId broker, long from) {
    long offset = from;
    while (fetch(broker, offset, FETCH_BYTES, Isolation.READ_UNCOMMITTED).orElse(null)
        instanceof Fetched fetched) {
      offset = fetched.next();
    }
    return offset;
  }

  /**
   * Reads as a read_committed consumer. Returns true if it received all records that are visible to
   * it.
   */
  private boolean scanCommitted(NodeId broker, long first) {
    var values = new HashMap<String, Optional<String>>();
    long offset = first;
    while (fetch(broker, offset, FETCH_BYTES, Isolation.READ_COMMITTED).orElse(null)
        instanceof Fetched fetched) {
      for (StoredRecord record : withoutAborted(fetched)) {
        values.put(record.key(), record.value());
      }
      offset = fetched.next();
    }
    for (StoredRecord record : ledger.records()) {
      Optional<String> value = values.getOrDefault(record.key(), Optional.empty());
      boolean wasRead = first <= record.offset() && record.offset() < offset;
      if (wasRead && ledger.isLatest(record) && !value.equals(record.value())) {
        throw new Violation("read_committed ends with %s instead of %s".formatted(value, record));
      }
    }
    return offset >= ledger.end() || !ledger.openTransactions().isEmpty();
  }

  /** Filters a response as Kafka's consumer does, and checks each decision. */
  private List<StoredRecord> withoutAborted(Fetched fetched) {
    var pending = new ArrayList<>(fetched.response().aborted());
    var aborting = new HashSet<Long>();
    var delivered = new ArrayList<StoredRecord>();
    for (StoredRecord record : fetched.records()) {
      Predicate<AbortedTxn> begun = aborted -> aborted.firstOffset() <= record.offset();
      pending.stream().filter(begun).forEach(aborted -> aborting.add(aborted.producerId()));
      pending.removeIf(begun);
      if (record.type() == StoredRecord.Type.ABORT) {
        aborting.remove(record.producerId());
      }
      boolean visible =
          record.type() == StoredRecord.Type.PLAIN
              || (!record.isMarker() && !aborting.contains(record.producerId()));
      if (visible != ledger.isVisible(record)) {
        throw new Violation(
            "read_committed %s %s".formatted(visible ? "receives" : "skips", record));
      }
      if (visible) {
        delivered.add(record);
      }
    }
    return delivered;
  }

  /** Fetches and checks records. Returns empty if the broker returns no records. */
  private Optional<Fetched> fetch(NodeId broker, long offset, int maxBytes, Isolation isolation) {
    if (!(read(broker, offset, maxBytes, isolation) instanceof ReadOutcome.Found found)
        || found.slice().sizeBytes() == 0) {
      return Optional.empty();
    }
    ByteBuffer bytes = ByteBuffer.allocate(found.slice().sizeBytes());
    found.slice().file().read(found.slice().position(), bytes);
    MemoryRecords batches = MemoryRecords.readableRecords(bytes.flip());
    if (batches.validBytes() != found.slice().sizeBytes()) {
      throw new Violation("served an incomplete batch for offset " + offset);
    }
    var records = new ArrayList<StoredRecord>();
    long next = offset;
    for (RecordBatch batch : batches.batches()) {
      if (batch.lastOffset() < next) {
        throw new Violation(
            "served a batch that ends at %d for offset %d".formatted(batch.lastOffset(), next));
      }
      for (StoredRecord record : StoredRecord.in(batch)) {
        checkSkipped(next, record.offset());
        ledger.onServed(record);
        if (record.offset() >= offset) {
          records.add(record);
          next = record.offset() + 1;
        }
      }
      checkSkipped(next, batch.nextOffset());
      next = batch.nextOffset();
      if (batch.partitionLeaderEpoch() != ledger.get(batch.lastOffset()).epoch()) {
        throw new Violation("served a wrong epoch in the batch at " + batch.baseOffset());
      }
    }
    return Optional.of(new Fetched(records, next, found));
  }

  private void checkSkipped(long from, long end) {
    for (long offset = from; offset < end; offset++) {
      if (offset >= ledger.end() || !ledger.isRemovable(ledger.get(offset))) {
        throw new Violation("a fetch skipped offset " + offset);
      }
    }
  }

  private ReadOutcome read(NodeId broker, long offset, int maxBytes, Isolation isolation) {
    // The consumer is in the broker's rack, so followers serve it, too.
    var request =
        new ReadRequest(offset, maxBytes, -1, -1, isolation, Set.of(broker), new ReadLane(), true);
    var response = new AtomicReference<ReadOutcome>();
    brokers.await(
        "the store returns offset " + offset,
        () -> {
          response.set(
              brokers.call(done ->
                  brokers.partitions(broker).read(partition, request, Runnable::run, done)));
          return !(response.get() instanceof ReadOutcome.Loading);
        });
    ReadOutcome outcome = response.get();
    if (outcome instanceof ReadOutcome.Rejected rejected
        && rejected.error() == WireError.OFFSET_OUT_OF_RANGE) {
      throw new Violation(
          "acknowledged records are lost: offset %d is out of range".formatted(offset));
    }
    return outcome;
  }

  /** Checks the end offset, the end of each epoch and the offset for each timestamp. */
  private void checkLookups(NodeId broker) {
    if (!(brokers.locate(broker, partition, new Locate.Latest(Isolation.READ_UNCOMMITTED))
        instanceof LocateOutcome.Found latest)) {
      return;
    }
    if (latest.offset() < ledger.end()) {
      throw new Violation(
          "acknowledged records are lost: the log ends at %d, not at %d"
              .formatted(latest.offset(), ledger.end()));
    }
    StoredRecord previous = ledger.get(0);
    long largestTimestampMs = -1;
    for (StoredRecord record : ledger.records()) {
      if (record.epoch() != previous.epoch()) {
        checkLookup(broker, new Locate.EndOfEpoch(previous.epoch()), record.offset());
      }
      if (record.timestampMs() > largestTimestampMs
          && !record.isMarker()
          && !ledger.isRemovable(record)) {
        var atTime = new Locate.AtTime(record.timestampMs(), Isolation.READ_UNCOMMITTED);
        checkLookup(broker, atTime, record.offset());
      }
      largestTimestampMs = Math.max(largestTimestampMs, record.timestampMs());
      previous = record;
    }
  }

  private void checkLookup(NodeId broker, Locate what, long expected) {
    if (brokers.locate(broker, partition, what) instanceof LocateOutcome.Found found
        && found.offset() != expected) {
      throw new Violation("%s is %d instead of %d".formatted(what, found.offset(), expected));
    }
  }
}
