package io.dure.broker.group;

import io.dure.base.TopicId;
import io.dure.broker.coordinator.CoordinatorCore;
import io.dure.broker.coordinator.CoordinatorReply;
import io.dure.broker.coordinator.VerifiedTransaction;
import io.dure.coordinator.ProducerRef;
import io.dure.group.GroupCommand;
import io.dure.group.GroupCommand.OffsetToCommit;
import io.dure.group.GroupRecord;
import io.dure.group.GroupResponse;
import io.dure.group.GroupResponse.FetchedOffset;
import io.dure.group.MemberRef;
import io.dure.group.OffsetKey;
import io.dure.group.OffsetReader;
import io.dure.group.OffsetReaders;
import io.dure.group.RecordCodec;
import io.dure.group.StoredOffset;
import io.dure.log.format.LogRecord;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.LedPartition;
import io.dure.runtime.partition.api.Partitions.Preparation;
import io.dure.sim.EventCounts;
import io.dure.sim.SimNode;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import io.dure.wire.WireError;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Simulates producers that commit offsets in transactions, mixed with non-transactional commits,
 * while the group coordinators crash, freeze and move. The simulation acts as the transaction
 * coordinator: it decides each outcome and sends the markers, some of them twice, until each is
 * acknowledged.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A fetch returns a transactional offset only if the decision was to commit the transaction.
 *   <li>A fetch that requires stable offsets returns no offset that an open transaction with an
 *       acknowledged commit may change.
 *   <li>At the end, and after another failover, each group's offsets match the last
 *       non-transactional or committed record for each partition in the log.
 *   <li>No offset remains unstable indefinitely.
 * </ul>
 */
public final class TxnOffsetsSimulation {
  private static final int GROUPS = 3;
  private static final int PARTITIONS = 2;
  private static final int PRODUCERS = 2;
  private static final int STEPS = 350;

  private static final short VERSION = 2; // each transaction has its own producer epoch

  private enum State {
    OPEN,
    COMMITTING,
    ABORTING,
    COMMITTED,
    ABORTED
  }

  /**
   * A transaction. {@code places} contains the group and partition pairs with an acknowledged
   * commit.
   */
  private static final class Txn {
    final Producer producer;
    final short epoch;
    final Set<Integer> parts = new HashSet<>();
    final Set<String> places = new HashSet<>();
    State state = State.OPEN;
    int pendingRequests;
    boolean failed;

    Txn(Producer producer, short epoch) {
      this.producer = producer;
      this.epoch = epoch;
    }

    boolean isDecidedToCommit() {
      return state == State.COMMITTING || state == State.COMMITTED;
    }

    boolean isOpen() {
      return state == State.OPEN;
    }
  }

  private static final class Producer {
    final long id;
    short epoch;
    Txn txn;

    Producer(long id) {
      this.id = id;
      this.txn = new Txn(this, (short) 0);
    }
  }

  private enum Event {
    COMMITTED_TRANSACTIONS,
    ABORTED_TRANSACTIONS,
    REJECTED_COMMITS,
    UNSTABLE_FETCHES
  }

  private final GroupCluster cluster;
  private final Trace trace;
  private final EventCounts<Event> events = new EventCounts<>(Event.class);
  private final List<Producer> producers = new ArrayList<>();

  /**
   * The transaction that committed each offset, or empty for a non-transactional commit. Each
   * offset value is used only once.
   */
  private final Map<Long, Optional<Txn>> committedBy = new HashMap<>();

  private final List<Runnable> later = new ArrayList<>();
  private long nextOffset = 1;
  private int acknowledgedInTxn;

  private TxnOffsetsSimulation(long seed, Trace.Sink sink) {
    cluster = new GroupCluster(seed);
    trace = new Trace(cluster.scheduler(), sink);
    for (int i = 0; i < PRODUCERS; i++) {
      producers.add(new Producer(i + 1L));
    }
  }

  /** Runs a seed, and throws if an invariant is violated. */
  public static Stats run(long seed, Trace.Sink sink) {
    return new TxnOffsetsSimulation(seed, sink).run();
  }

  private Stats run() {
    for (int step = 0; step < STEPS; step++) {
      cluster.injectRandomFault();
      act();
      cluster.runForMs(cluster.rng().below(50));
    }
    cluster.heal();
    runAll(later);
    endAll();
    cluster.runForMs(1_000);
    assertOffsetsMatchLog();
    cluster.failOver();
    assertOffsetsMatchLog();
    return new Stats(
        cluster.scheduler().steps(), acknowledgedInTxn, 0, 0, cluster.nowMs(), events.byName());
  }

  private void act() {
    Producer producer = cluster.rng().pick(producers);
    switch (cluster.rng().below(10)) {
      case 0, 1, 2, 3 -> {
        if (producer.txn.isOpen()) {
          commitInTxn(producer.txn);
        }
      }
      case 4 -> {
        if (producer.txn.isOpen() && cluster.rng().below(2) == 0) {
          decide(producer.txn);
        }
      }
      case 5 -> plainCommit();
      case 6 -> fetch(OffsetReaders.NON_MEMBER);
      case 7 -> fetch(OffsetReaders.STABLE);
      case 8 -> runAll(later);
      case 9 -> commitAsZombie(producer);
      default -> throw new AssertionError();
    }
    producers.forEach(p -> sendMarkers(p.txn));
  }

  private static void runAll(List<Runnable> tasks) {
    List<Runnable> all = List.copyOf(tasks);
    tasks.clear();
    all.forEach(Runnable::run);
  }

  private String anyGroup() {
    return "g" + cluster.rng().below(GROUPS);
  }

  private OffsetKey anyOffsetKey() {
    return new OffsetKey("t", TopicId.ZERO, cluster.rng().below(PARTITIONS));
  }

  private static String place(String group, OffsetKey key) {
    return group + "/" + key.partition();
  }

  private long fresh(Optional<Txn> by) {
    committedBy.put(nextOffset, by);
    return nextOffset++;
  }

  // ---- commits

  private void plainCommit() {
    String group = anyGroup();
    var command =
        new GroupCommand.CommitOffsets(
            group,
            MemberRef.dynamic(""),
            -1,
            -1,
            true,
            List.of(new OffsetToCommit(anyOffsetKey(), fresh(Optional.empty()), -1, "")));
    for (SimNode sim : cluster.coordinators(group)) {
      cluster.at(sim).submit(group, command, sim.loop(), _ -> {});
    }
  }

  /**
   * Commits an offset in the handler's three steps: prepare, confirm and decide. Faults may occur
   * between the steps.
   */
  private void commitInTxn(Txn txn) {
    String group = anyGroup();
    for (SimNode sim : cluster.coordinators(group)) {
      txn.pendingRequests++;
      cluster
          .at(sim)
          .prepare(
              group,
              txn.producer.id,
              txn.epoch,
              sim.loop(),
              coordinatorReply -> {
                switch (coordinatorReply) {
                  case CoordinatorReply.Answered<Preparation>(Preparation.Open _) ->
                      decide(sim, group, txn, VerificationGuard.NONE);
                  case CoordinatorReply.Answered<Preparation>(
                          Preparation.NeedsVerification(VerificationGuard guard)) -> {
                    if (txn.isOpen()) {
                      txn.parts.add(cluster.indexOf(group));
                      runNowOrDefer(() -> decide(sim, group, txn, guard));
                    } else {
                      txn.pendingRequests--;
                    }
                  }
                  case CoordinatorReply.Answered<Preparation> _,
                      CoordinatorReply.Unavailable<Preparation> _ -> {
                    txn.pendingRequests--;
                    txn.failed = true;
                  }
                }
              });
    }
  }

  private void runNowOrDefer(Runnable task) {
    if (cluster.rng().below(3) == 0) {
      later.add(task);
    } else {
      task.run();
    }
  }

  private void decide(SimNode sim, String group, Txn txn, VerificationGuard guard) {
    OffsetKey key = anyOffsetKey();
    var command =
        new GroupCommand.CommitInTransaction(
            group,
            new ProducerRef(txn.producer.id, txn.epoch),
            MemberRef.dynamic(""),
            -1,
            true,
            List.of(new OffsetToCommit(key, fresh(Optional.of(txn)), -1, "")));
    cluster
        .at(sim)
        .submit(
            group,
            command,
            new VerifiedTransaction(txn.producer.id, txn.epoch, guard),
            sim.loop(),
            coordinatorReply -> {
              txn.pendingRequests--;
              trace.log(sim.id().toString(), () -> command + ": " + coordinatorReply);
              if (coordinatorReply
                      instanceof CoordinatorReply.Answered<GroupResponse.Committed>(var response)
                  && response.errors().getFirst() == WireError.NONE) {
                acknowledgedInTxn++;
                txn.places.add(place(group, key));
                check(
                    txn.isOpen() || !txn.isDecidedToCommit(),
                    "an offset commit was acknowledged after its transaction was committed");
              } else {
                events.count(Event.REJECTED_COMMITS);
                txn.failed = true;
              }
            });
  }

  /** Sends a commit with an old producer epoch, which only the partition's own check can reject. */
  private void commitAsZombie(Producer producer) {
    if (producer.epoch == 0) {
      return;
    }
    var staleTxn = new Txn(producer, (short) (producer.epoch - 1));
    staleTxn.state = State.ABORTED;
    staleTxn.pendingRequests = 1;
    String group = anyGroup();
    for (SimNode sim : cluster.coordinators(group)) {
      // This guard predates every record in the log.
      decide(sim, group, staleTxn, new VerificationGuard(-1, -1));
    }
  }

  // ---- ending transactions

  /** Decides the outcome. A producer commits only if all its requests were acknowledged. */
  private void decide(Txn txn) {
    boolean whole = !txn.failed && txn.pendingRequests == 0 && !txn.places.isEmpty();
    txn.state = whole && cluster.rng().below(4) > 0 ? State.COMMITTING : State.ABORTING;
    events.count(
        txn.isDecidedToCommit() ? Event.COMMITTED_TRANSACTIONS : Event.ABORTED_TRANSACTIONS);
    trace.log("p" + txn.producer.id, () -> "epoch " + txn.epoch + " is " + txn.state);
  }

  private void sendMarkers(Txn txn) {
    boolean ending = txn.state == State.COMMITTING || txn.state == State.ABORTING;
    if (!ending) {
      return;
    }
    var marker =
        new TxnMarker(
            txn.producer.id, (short) (txn.epoch + 1), 1, txn.state == State.COMMITTING, VERSION);
    for (int index : Set.copyOf(txn.parts)) {
      for (SimNode sim : cluster.leaders(index)) {
        sim.node()
            .partitions()
            .appendMarker(
                cluster.offsets(index),
                marker,
                -1,
                cluster.nowMs() + 2_000,
                sim.loop(),
                outcome -> {
                  if (outcome instanceof AppendOutcome.Committed) {
                    txn.parts.remove(index);
                    endIfDone(txn);
                  }
                });
      }
    }
    endIfDone(txn);
  }

  private static void endIfDone(Txn txn) {
    boolean ending = txn.state == State.COMMITTING || txn.state == State.ABORTING;
    if (ending && txn.parts.isEmpty()) {
      txn.state = txn.state == State.COMMITTING ? State.COMMITTED : State.ABORTED;
      Producer producer = txn.producer;
      producer.epoch++;
      producer.txn = new Txn(producer, producer.epoch);
    }
  }

  private void endAll() {
    for (Producer producer : producers) {
      Txn last = producer.txn;
      cluster.runForMs(500);
      if (last.isOpen()) {
        decide(last);
      }
      for (int attempt = 0; attempt < 100 && producer.txn == last; attempt++) {
        sendMarkers(last);
        cluster.runForMs(100);
      }
      check(producer.txn != last, "transaction markers were not written");
    }
  }

  // ---- fetches

  private void fetch(OffsetReader reader) {
    String group = anyGroup();
    OffsetKey key = anyOffsetKey();
    Set<Txn> pendingTxns = new HashSet<>();
    for (Producer producer : producers) {
      if (producer.txn.isOpen() && producer.txn.places.contains(place(group, key))) {
        pendingTxns.add(producer.txn);
      }
    }
    for (SimNode sim : cluster.coordinators(group)) {
      cluster
          .at(sim)
          .submit(
              group,
              new GroupCommand.FetchOffsets(group, reader, List.of(key)),
              sim.loop(),
              coordinatorReply -> {
                if (coordinatorReply
                    instanceof CoordinatorReply.Answered<GroupResponse.Fetched>(var fetched)) {
                  observed(fetched.offsets().getFirst(), reader, pendingTxns);
                }
              });
    }
  }

  private void observed(FetchedOffset fetched, OffsetReader reader, Set<Txn> pendingTxns) {
    trace.log("fetch", fetched::toString);
    if (fetched.error() == WireError.UNSTABLE_OFFSET_COMMIT) {
      events.count(Event.UNSTABLE_FETCHES);
    }
    fetched
        .offset()
        .map(StoredOffset::offset)
        .ifPresent(offset -> {
          Optional<Txn> by = committedBy.getOrDefault(offset, Optional.empty());
          check(committedBy.containsKey(offset), "offset " + offset + " was never committed");
          check(
              by.isEmpty() || by.get().isDecidedToCommit(),
              "offset " + offset + " was returned, but its transaction is " + by.map(t -> t.state));
        });
    boolean stillOpen = pendingTxns.stream().anyMatch(Txn::isOpen);
    check(
        !reader.requireStable()
            || !stillOpen
            || fetched.error() == WireError.UNSTABLE_OFFSET_COMMIT,
        "an offset was returned as stable although an open transaction may change it");
  }

  private void assertOffsetsMatchLog() {
    for (int g = 0; g < GROUPS; g++) {
      String group = "g" + g;
      Map<Integer, Long> observed = new TreeMap<>();
      for (int partition = 0; partition < PARTITIONS; partition++) {
        var key = new OffsetKey("t", TopicId.ZERO, partition);
        FetchedOffset fetched =
            cluster
                .submit(
                    group, new GroupCommand.FetchOffsets(group, OffsetReaders.STABLE, List.of(key)))
                .offsets()
                .getFirst();
        check(fetched.error() == WireError.NONE, "offset is still unstable: " + place(group, key));
        observed(fetched, OffsetReaders.NON_MEMBER, Set.of());
        if (fetched.offset().isPresent()) {
          observed.put(partition, fetched.offset().get().offset());
        }
      }
      Map<Integer, Long> truth = read(cluster.log(cluster.indexOf(group)), group);
      check(
          observed.equals(truth),
          group + " has offsets " + observed + ", but its log has " + truth);
    }
  }

  /** Returns the offset in the last non-transactional or committed record for each partition. */
  private static Map<Integer, Long> read(LedPartition log, String group) {
    List<LogRecord> records = new ArrayList<>();
    for (long at = log.startOffset(); at < log.endOffset(); ) {
      ByteBuffer piece = log.readCommitted(at, 1 << 20).orElseThrow();
      long from = at;
      LogRecord.in(piece).stream().filter(r -> r.offset() >= from).forEach(records::add);
      at = LogRecord.endOf(piece);
    }
    Set<Long> counted = new HashSet<>();
    Map<Long, List<Long>> open = new HashMap<>();
    for (LogRecord record : records) {
      if (record.marker().isPresent()) {
        List<Long> its = Optional.ofNullable(open.remove(record.producerId())).orElseGet(List::of);
        if (record.marker().get().commit()) {
          counted.addAll(its);
        }
      } else if (record.transactional()) {
        open.computeIfAbsent(record.producerId(), _ -> new ArrayList<>()).add(record.offset());
      } else {
        counted.add(record.offset());
      }
    }
    Map<Integer, Long> last = new TreeMap<>();
    for (LogRecord record : records) {
      if (counted.contains(record.offset()) && record.key().isPresent()) {
        GroupRecord decoded =
            RecordCodec.decode(
                    CoordinatorCore.bytes(record.key().get()),
                    record.value().map(CoordinatorCore::bytes))
                .orElseThrow();
        if (decoded instanceof GroupRecord.OffsetStored stored && stored.groupId().equals(group)) {
          last.put(stored.partition(), stored.offset().offset());
        }
      }
    }
    return last;
  }

  private static void check(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }
}
