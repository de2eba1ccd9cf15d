package io.dure.sim.txn;

import io.dure.base.Moment;
import io.dure.coordinator.ProducerRef;
import io.dure.sim.EventCounts;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnResponse;
import io.dure.wire.WireError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * One run: a phase with faults, then a phase without. At the end no transaction may be open or
 * partially visible.
 */
final class TxnWorld {
  static final int NODES = 2;

  /**
   * The prefix of an application that keeps abandoning IDs, so that the coordinator evicts them.
   */
  private static final String SHORT_LIVED = "job-";

  private static final int FAULT_PHASE_MS = 8_000;
  private static final int RECOVERY_PHASE_MS = 12_000;
  private static final long WALL_MS = 1_700_000_000_000L;

  /** The events that the statistics count. */
  enum Event {
    LEADER_CHANGES,
    COORDINATOR_CHANGES,
    PRODUCERS_KILLED,
    PRODUCERS_FROZEN,
    PRODUCERS_FENCED,
    COMMITS_AFTER_THE_TIMEOUT,
    IDS_USED_ONCE,
    ABORTS_AFTER_AN_ERROR,
    EPOCH_BUMPS_OF_OLD_CLIENTS
  }

  private final EventCounts<Event> events = new EventCounts<>(Event.class);
  private final SimScheduler scheduler = new SimScheduler();
  private final SimRng rng;
  private final Trace trace;
  private final TxnNetwork network;
  private final TxnLedger ledger = new TxnLedger();
  private final List<TxnPartition> partitions = new ArrayList<>();
  private final List<TxnProducer> producers = new ArrayList<>();
  private final TxnCoordinator coordinator;
  private final int partitionFaultRate;
  private final int coordinatorFaultRate;
  private final boolean fillsCoordinator;
  private int frozenPerMille;
  private boolean faultsEnabled = true;
  private long producerIds = 100;

  TxnWorld(long seed, Trace.Sink sink) {
    rng = new SimRng(seed);
    trace = new Trace(scheduler, sink);
    network = new TxnNetwork(scheduler, rng.split());
    int count = 1 + rng.below(4);
    for (int i = 0; i < count; i++) {
      partitions.add(new TxnPartition(this, rng.split(), i));
    }
    coordinator = new TxnCoordinator(this, rng.split());
    partitionFaultRate = rng.pick(List.of(0, 5, 30));
    coordinatorFaultRate = rng.pick(List.of(0, 5, 30));
    frozenPerMille = rng.pick(List.of(0, 20, 80));
    fillsCoordinator = seed % 4 == 2;
    for (int id = 1 + rng.below(3); id > 0; id--) {
      boolean version2 = rng.chance(600);
      String name = "tx" + id;
      spawn(name, version2);
      if (rng.chance(500)) {
        scheduler.afterMs(rng.below(4_000), () -> spawn(name, version2));
      }
    }
  }

  // ---- shared services ----

  SimScheduler scheduler() {
    return scheduler;
  }

  TxnNetwork network() {
    return network;
  }

  void count(Event event) {
    events.count(event);
  }

  TxnLedger ledger() {
    return ledger;
  }

  TxnCoordinator coordinator() {
    return coordinator;
  }

  TxnPartition partition(int index) {
    return partitions.get(index);
  }

  int partitions() {
    return partitions.size();
  }

  int frozenPerMille() {
    return frozenPerMille;
  }

  boolean isOver() {
    return !faultsEnabled;
  }

  long freshProducerId() {
    return producerIds++;
  }

  long wallMs() {
    return WALL_MS + scheduler.nowMs();
  }

  Moment now() {
    return new Moment(scheduler.nowMs(), wallMs());
  }

  void log(Supplier<String> source, Supplier<String> message) {
    trace.log("", () -> source.get() + " " + message.get());
  }

  private void spawn(String transactionalId, boolean version2) {
    if (isOver()) {
      return;
    }
    var producer =
        new TxnProducer(
            this, rng.split(), transactionalId, version2, transactionalId + "." + producers.size());
    producers.add(producer);
    producer.start();
  }

  /** Returns whether the coordinator may reject or evict IDs. */
  boolean fillsCoordinator() {
    return fillsCoordinator;
  }

  /** Starts another process with the same transactional ID. */
  void replace(String transactionalId, boolean version2) {
    scheduler.afterMs(rng.below(1_000), () -> spawn(transactionalId, version2));
  }

  /**
   * Sends a partition leader's request to the coordinator, to add the partition to the transaction
   * or to verify that it was added.
   */
  void confirm(
      String transactionalId,
      ProducerRef producer,
      int partition,
      boolean add,
      Consumer<WireError> done) {
    var part = new NamedPartition("t", partition);
    TxnCommand command =
        add
            ? new TxnCommand.Add(transactionalId, producer, Set.of(part), (short) 2)
            : new TxnCommand.Verify(transactionalId, producer, Set.of(part));
    network.<Optional<TxnResponse>>request(
        response -> coordinator.request(command, response),
        found ->
            done.accept(
                found.flatMap(a -> a).orElse(null) instanceof TxnResponse.Partitions partitions
                    ? partitions.errors().getOrDefault(part, WireError.UNKNOWN_SERVER_ERROR)
                    : WireError.NOT_ENOUGH_REPLICAS));
  }

  // ---- the run ----

  Stats run() {
    every(
        5,
        () ->
            partitions.forEach(p -> {
              if (!faultsEnabled || rng.chance(400)) {
                p.commitSome();
              }
            }));
    every(
        4,
        () -> {
          if (!faultsEnabled || rng.chance(400)) {
            coordinator.commitSome();
          }
        });
    every(50, coordinator::tick);
    every(20, this::injectFaults);
    scheduler.runForMs(FAULT_PHASE_MS);
    log(() -> "world", () -> "all faults end");
    faultsEnabled = false;
    frozenPerMille = 0;
    network.heal();
    scheduler.runForMs(RECOVERY_PHASE_MS);
    partitions.forEach(TxnPartition::commitAll);
    if (!coordinator.isIdle()) {
      throw new Violation("a transaction is neither committed nor aborted");
    }
    partitions.forEach(TxnPartition::checkIdle);
    ledger.checkFinalState();
    var figures =
        new Stats(
            scheduler.steps(),
            partitions.stream().mapToLong(TxnPartition::end).sum(),
            0,
            0,
            scheduler.nowMs(),
            events.byName());
    figures.others().put("transactions", ledger.transactions());
    figures.others().put("transactions committed", ledger.committed());
    return figures;
  }

  private void every(long ms, Runnable work) {
    scheduler.afterMs(
        ms,
        () -> {
          work.run();
          every(ms, work);
        });
  }

  private void injectFaults() {
    if (!faultsEnabled) {
      return;
    }
    for (TxnPartition partition : partitions) {
      if (rng.chance(partitionFaultRate)) {
        events.count(Event.LEADER_CHANGES);
        partition.changeLeader();
      }
    }
    if (rng.chance(coordinatorFaultRate)) {
      events.count(Event.COORDINATOR_CHANGES);
      coordinator.changeLeader();
    }
    if (fillsCoordinator && rng.chance(100)) {
      events.count(Event.IDS_USED_ONCE);
      spawn(SHORT_LIVED + producers.size(), rng.chance(500));
      scheduler.afterMs(rng.below(200), producers.getLast()::stop);
    }
    if (rng.chance(3)) {
      events.count(Event.PRODUCERS_KILLED);
      rng.pick(producers).stop();
    }
  }
}
