package io.dure.sim.history;

import static io.dure.sim.Violation.require;

import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Everything that producers have sent to a topic's only partition, and all that it has committed.
 */
final class Ledger {
  /** The size of a marker with a delete horizon. */
  private static final int MAX_MARKER_BYTES = 90;

  final String topic;
  final PartitionId partition;
  final AcceptanceRules acceptance;

  private final Run run;
  private final List<SentBatch> sent = new ArrayList<>();
  private final List<SentBatch> inDoubt = new ArrayList<>();
  private final List<Entry> entries = new ArrayList<>();
  private final Map<Long, Transaction> open = new HashMap<>();

  /**
   * A node's uncommitted batches by offset. One turn can both commit and delete a batch.
   *
   * @param committedEnd the offset up to which {@code process} has committed them by now
   */
  private record Tail(
      NavigableMap<Long, RecordBatch> batches, SimNode process, LongSupplier committedEnd) {}

  private final Map<NodeId, Tail> tails = new HashMap<>();

  Ledger(Run run, String topic, PartitionId partition) {
    this.run = run;
    this.topic = topic;
    this.partition = partition;
    acceptance = new AcceptanceRules(run, topic);
  }

  /** Registers a new batch, which is built from its number. */
  SentBatch newBatch(IntFunction<MemoryRecords> build, Optional<Transaction> transaction) {
    sent.add(new SentBatch(sent.size(), build.apply(sent.size()), run.wallMs(), transaction));
    return sent.getLast();
  }

  void onSend(SentBatch batch) {
    inDoubt.add(batch);
  }

  /** Records that one attempt to write a batch was committed or rejected. */
  void onOutcome(SentBatch batch) {
    inDoubt.remove(batch);
  }

  /** Records that no replica has an uncommitted batch. */
  void onQuiet() {
    inDoubt.clear();
  }

  /** Must be called after each turn of a node that has a replica. */
  void observe(SimNode sim, PartitionLog log, long highWatermark) {
    long logEnd = log.endOffset();
    if (logEnd <= end()) {
      return;
    }
    NavigableMap<Long, RecordBatch> tail =
        tails.containsKey(sim.id()) ? tails.get(sim.id()).batches() : new TreeMap<>();
    try {
      Replica.read(log, Math.max(end(), log.history().start()), logEnd)
          .forEach(it -> tail.put(it.baseOffset(), it));
    } catch (DiskException _) {
      return; // a later turn or another replica has the records
    }
    commitUpTo(tail, Math.min(highWatermark, logEnd));

    long generation = log.generation();
    LongSupplier later = NodeProbe.highWatermark(sim.node(), partition);
    LongSupplier committedEnd =
        () -> log.generation() == generation ? Math.min(later.getAsLong(), logEnd) : 0;
    tails.put(sim.id(), new Tail(tail, sim, committedEnd));
  }

  /**
   * Must be called after each turn of a node, before {@link #observe}. One turn can both commit a
   * batch and close the replica.
   */
  void observeTail(SimNode sim) {
    Tail tail = tails.get(sim.id());
    if (tail != null && tail.process() == sim) {
      commitUpTo(tail.batches(), tail.committedEnd().getAsLong());
    }
  }

  private void commitUpTo(NavigableMap<Long, RecordBatch> tail, long offset) {
    while (end() < offset) {
      commit(Objects.requireNonNull(tail.get(end()), "a committed batch was never observed"));
    }
    tail.headMap(end()).clear();
  }

  private void commit(RecordBatch batch) {
    List<Record> records = new ArrayList<>();
    batch.forEach(records::add);
    Optional<SentBatch> origin =
        batch.isControlBatch()
            ? Optional.empty()
            : Optional.of(sent.get(Integer.parseInt(records.getFirst().headers()[0].key())));
    run.log(() ->
        "%s commits %s at offset %d"
            .formatted(
                topic,
                origin
                    .map(SentBatch::toString)
                    .orElse("a marker of producer " + batch.producerId()),
                end()));
    origin.ifPresentOrElse(
        it -> onRecords(it, batch, records), () -> onMarker(batch, records.getFirst()));
    records.forEach(it -> entries.add(new Entry(it, batch, origin, run.wallMs())));
  }

  private void onRecords(SentBatch origin, RecordBatch batch, List<Record> records) {
    acceptance.checkStored(origin, batch, records);
    if (!origin.offsets.isEmpty()) {
      require(
          batch.hasProducerId()
              && !batch.isTransactional()
              && ProducerRules.mayHaveExpired(run, origin.firstSentMs),
          "a retry is not duplicated",
          () -> "%s has %s at %s and %d".formatted(topic, origin, origin.offsets, end()));
      run.events.count(Event.DUPLICATES_OF_EXPIRED_PRODUCERS);
    }
    origin.offsets.add(batch.baseOffset());

    origin.transaction.ifPresent(it -> {
      require(
          it.markerOffset.isEmpty(),
          "no batch follows the marker of its transaction",
          origin::toString);
      open.put(batch.producerId(), it);
    });
  }

  private void onMarker(RecordBatch batch, Record marker) {
    Transaction ended = open.remove(batch.producerId());
    if (ended != null) {
      boolean commits = ControlRecordType.parse(marker.key()) == ControlRecordType.COMMIT;
      ended.stored = commits ? Transaction.Outcome.COMMIT : Transaction.Outcome.ABORT;
      ended.markerOffset = OptionalLong.of(marker.offset());
      ended.check(run.wallMs());
      Event asRequested = commits ? Event.COMMITTED_TRANSACTIONS : Event.ABORTED_TRANSACTIONS;
      run.events.count(ended.stored == ended.requested ? asRequested : Event.EXPIRED_TRANSACTIONS);
    }
  }

  long end() {
    return entries.size();
  }

  Entry at(long offset) {
    require(offset < end(), "only committed records are visible", () -> topic + " at " + offset);
    return entries.get((int) offset);
  }

  /** Returns the entries from {@code from} to {@code to} (exclusive), as far as they exist. */
  List<Entry> between(long from, long to) {
    int limit = (int) Math.min(to, end());
    return entries.subList((int) Math.min(from, limit), limit);
  }

  List<Entry> all() {
    return between(0, end());
  }

  long lastStable() {
    return entries.stream()
        .filter(it -> it.outcome() == Transaction.Outcome.OPEN)
        .mapToLong(Entry::offset)
        .findFirst()
        .orElse(end());
  }

  /** Returns a lower bound for the size of the batches between two batch boundaries. */
  long minBytes(long from, long to) {
    return wasEverCompacted()
        ? 0
        : between(from, to).stream()
            .filter(it -> it.offset() == it.batch().baseOffset())
            .mapToLong(it -> it.batch().sizeInBytes())
            .sum();
  }

  boolean wasEverCompacted() {
    return run.settings.since(topic, 0).stream().anyMatch(SettingHistory.View::compacts);
  }

  /**
   * Returns an upper bound for the size of the batches after an entry's. As in Kafka, the size of a
   * log includes its uncommitted batches.
   */
  long maxBytesAfter(Entry entry) {
    long bytes = inDoubt.stream().distinct().mapToLong(SentBatch::maxStoredBytes).sum();
    bytes +=
        sent.stream().anyMatch(it -> it.transaction.isPresent())
            ? (open.size() + 2L) * MAX_MARKER_BYTES
            : 0;
    boolean mayBeRewritten = wasEverCompacted();
    for (long offset = entry.batch().nextOffset();
        offset < end();
        offset = at(offset).batch().nextOffset()) {
      bytes +=
          mayBeRewritten
              ? at(offset).sent().map(SentBatch::maxStoredBytes).orElse(MAX_MARKER_BYTES)
              : at(offset).batch().sizeInBytes();
    }
    return bytes;
  }

  /**
   * Returns the earliest time from which an entry's age may count. As in Kafka, a record without a
   * timestamp has the age of the others in its segment, which are below {@code segmentEnd}.
   */
  long earliestTimeMs(Entry entry, long segmentEnd) {
    return entry.hasTimestamp()
        ? entry.timestampMs()
        : between(0, segmentEnd).stream()
            .filter(Entry::hasTimestamp)
            .mapToLong(Entry::timestampMs)
            .reduce(entry.sentMs(), Math::min);
  }
}
