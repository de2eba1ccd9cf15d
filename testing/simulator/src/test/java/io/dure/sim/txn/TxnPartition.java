package io.dure.sim.txn;

import io.dure.base.Modified;
import io.dure.coordinator.ProducerRef;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.format.ControlBatch;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerTable;
import io.dure.log.producer.ProducerVerdict;
import io.dure.log.producer.VerificationGuard;
import io.dure.log.segment.AbortedTxn;
import io.dure.log.segment.LogSlice;
import io.dure.log.settings.LogSettings;
import io.dure.sim.SimDisk;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One partition, with the real log and producer table. Replication is simplified to a high
 * watermark; a new leader keeps the committed records and some of the uncommitted ones.
 */
final class TxnPartition {
  private record Waiting(long end, Consumer<WireError> done) {}

  private final TxnWorld world;
  private final SimRng rng;
  private final int index;
  private final SimDisk disk;
  private final LogSettings settings;
  private final ArrayDeque<Long> ends = new ArrayDeque<>();
  private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
  // Number of the last marker request by partition leader and coordinator. Requests with lower
  // numbers come from a broken connection and are ignored.
  private final Map<String, Long> lastRequests = new HashMap<>();
  private PartitionLog log;
  private int epoch = 1;
  private int leader;
  private long highWatermark;
  private long readTo;
  private long lastStable;

  TxnPartition(TxnWorld world, SimRng rng, int index) {
    this.world = world;
    this.rng = rng;
    this.index = index;
    this.disk = new SimDisk(rng.split());
    this.settings =
        Modified.of(LogSettings.DEFAULT)
            .with(LogSettings::segmentBytes, 600 + rng.below(5_000))
            .with(LogSettings::checkpointBytes, 300 + rng.below(3_000))
            .get();
    this.log = PartitionLog.open(disk, "t-" + index, settings);
  }

  int index() {
    return index;
  }

  int leader() {
    return leader;
  }

  int epoch() {
    return epoch;
  }

  // ---- requests to the leader ----

  /**
   * Handles a produce request. With {@code ownEpoch} (transaction version 2), the leader adds the
   * partition to the transaction implicitly.
   */
  void produce(
      String transactionalId,
      ProducerRef producer,
      int sequence,
      String value,
      boolean ownEpoch,
      Consumer<WireError> done) {
    ProducerTable producers = log.producers();
    if (producers.inTransaction(producer.id(), producer.epoch())) {
      append(producer, sequence, value, VerificationGuard.NONE, done);
      return;
    }
    producers.announce(producer.id(), producer.epoch(), sequence, ownEpoch);
    var guard = new VerificationGuard(epoch, log.endOffset());
    world.confirm(
        transactionalId,
        producer,
        index,
        ownEpoch,
        error -> {
          if (error == WireError.NONE) {
            append(producer, sequence, value, guard, done);
          } else {
            done.accept(error);
          }
        });
  }

  private void append(
      ProducerRef producer,
      int sequence,
      String value,
      VerificationGuard guard,
      Consumer<WireError> done) {
    ByteBuffer batch =
        new BatchBuilder()
            .add(Optional.empty(), Optional.of(bytes(value)), world.wallMs())
            .buildTransactional(producer.id(), producer.epoch(), sequence);
    VerificationGuard inForce = guard.leaderEpoch() == epoch ? guard : VerificationGuard.NONE;
    switch (log.producers().check(batch, inForce)) {
      case ProducerVerdict.Accepted _ -> write(batch, done);
      case ProducerVerdict.Duplicate repeated -> acknowledgeAt(repeated.endOffset(), done);
      case ProducerVerdict.OldDuplicate repeated -> acknowledgeAt(repeated.endOffset(), done);
      case ProducerVerdict.Rejected rejected -> {
        world.log(this::name, () -> "rejects " + value + ": " + rejected.text());
        done.accept(WireError.valueOf(rejected.reason().name()));
      }
    }
  }

  private void acknowledgeAt(long end, Consumer<WireError> done) {
    if (end <= highWatermark) {
      done.accept(WireError.NONE);
    } else {
      waiting.add(new Waiting(end, done));
    }
  }

  private void write(ByteBuffer batch, Consumer<WireError> done) {
    long end = log.appendAsLeader(batch, epoch, world.wallMs()).endOffset();
    ends.add(end);
    waiting.add(new Waiting(end, done));
  }

  /**
   * Handles a request to write a transaction marker.
   *
   * @param node the node that the request was sent to, which may have lost or regained the
   *     leadership
   * @param leaderEpoch the leader epoch when the request was sent
   * @param coordinator the coordinator instance that sent the request, which numbers its requests
   */
  void writeMarker(
      int node,
      int leaderEpoch,
      String coordinator,
      long number,
      TxnMarker marker,
      Consumer<WireError> done) {
    String asked = node + " of " + coordinator;
    if (lastRequests.getOrDefault(asked, -1L) >= number) {
      return;
    }
    lastRequests.put(asked, number);
    if (node != leader || leaderEpoch != epoch) {
      done.accept(WireError.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    switch (log.producers().check(marker)) {
      case ProducerVerdict.Accepted _ -> {
        world.log(this::name, () -> log.endOffset() + " " + marker);
        write(ControlBatch.of(marker, world.wallMs()), done);
      }
      case ProducerVerdict.Rejected rejected -> {
        world.log(this::name, () -> "rejects " + marker + ": " + rejected.text());
        done.accept(WireError.valueOf(rejected.reason().name()));
      }
      case ProducerVerdict.Duplicate _, ProducerVerdict.OldDuplicate _ ->
          throw new Violation("a marker is a duplicate");
    }
  }

  // ---- replication ----

  /** Commits some more of the log. */
  void commitSome() {
    for (int some = 1 + rng.below(3); some > 0 && !ends.isEmpty(); some--) {
      highWatermark = ends.remove();
    }
    committed();
  }

  void commitAll() {
    while (!ends.isEmpty()) {
      highWatermark = ends.remove();
    }
    committed();
  }

  private void committed() {
    log.producers().committedTo(highWatermark);
    List<Waiting> due = waiting.stream().filter(w -> w.end() <= highWatermark).toList();
    waiting.removeAll(due);
    due.forEach(w -> w.done().accept(WireError.NONE));
    read();
  }

  /**
   * Elects another replica, which has all committed records and possibly more, or restarts the same
   * one.
   */
  void changeLeader() {
    long kept = highWatermark;
    while (!ends.isEmpty() && rng.chance(600)) {
      kept = ends.remove();
    }
    ends.clear();
    long end = kept;
    log.truncateTo(end);
    if (end > highWatermark) {
      ends.add(end);
    }
    if (rng.chance(500)) {
      restart();
    }
    log.producers().committedTo(highWatermark);
    epoch++;
    leader = rng.below(TxnWorld.NODES);
    List<Waiting> lost = List.copyOf(waiting);
    waiting.clear();
    lost.forEach(w -> w.done().accept(WireError.NOT_LEADER_OR_FOLLOWER));
    world.log(
        this::name, () -> "led by " + leader + " from " + end + ", committed " + highWatermark);
    read();
  }

  private void restart() {
    if (rng.chance(500)) {
      var ticket = log.beginFlush();
      ticket.run();
      log.flushed(ticket);
    }
    disk.crashProcess();
    log = PartitionLog.open(disk, "t-" + index, settings);
  }

  // ---- read-committed consumer ----

  private void read() {
    long stable = Math.min(highWatermark, log.producers().firstUnstable());
    if (stable < lastStable) {
      throw new Violation(
          "%s: last stable offset decreased from %d to %d".formatted(name(), lastStable, stable));
    }
    lastStable = stable;
    while (readTo < stable) {
      LogSlice slice = log.read(readTo, 1 + rng.below(2_000), stable);
      List<AbortedTxn> aborted = log.abortedIn(readTo, slice.end());
      ByteBuffer bytes = ByteBuffer.allocate(slice.sizeBytes());
      slice.file().read(slice.position(), bytes);
      filter(LogRecord.in(bytes.flip()), aborted);
      readTo = slice.end();
    }
  }

  /**
   * Filters aborted records as consumers do: those of a producer between the first offset of its
   * aborted transaction and the marker.
   */
  private void filter(List<LogRecord> records, List<AbortedTxn> aborted) {
    var next = new PriorityQueue<>(Comparator.comparingLong(AbortedTxn::firstOffset));
    next.addAll(aborted);
    Set<Long> passedOver = new HashSet<>();
    for (LogRecord record : records) {
      while (!next.isEmpty() && next.peek().firstOffset() <= record.offset()) {
        passedOver.add(next.remove().producerId());
      }
      if (record.marker().isPresent()) {
        if (!record.marker().get().commit()) {
          passedOver.remove(record.producerId());
        }
      } else if (!passedOver.contains(record.producerId())) {
        String value = StandardCharsets.UTF_8.decode(record.value().orElseThrow()).toString();
        world.log(this::name, () -> record.offset() + " read: " + value);
        world.ledger().seen(value);
      }
    }
  }

  /** Checks that no transaction is open and that all records are committed and were read. */
  void checkIdle() {
    if (readTo != log.endOffset() || lastStable != highWatermark) {
      throw new Violation(
          ("%s has a hanging transaction: last stable offset %d, high watermark %d, log end"
                  + " offset %d, %s")
              .formatted(
                  name(), lastStable, highWatermark, log.endOffset(), log.producers().states()));
    }
  }

  long end() {
    return highWatermark;
  }

  private String name() {
    return "p" + index;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
