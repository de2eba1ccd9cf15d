package io.dure.sim.txn;

import io.dure.coordinator.Decision;
import io.dure.log.format.TxnMarker;
import io.dure.memory.MemoryBudget;
import io.dure.sim.SimRng;
import io.dure.txn.MarkerRequest;
import io.dure.txn.NamedPartition;
import io.dure.txn.TxnCommand;
import io.dure.txn.TxnRecord;
import io.dure.txn.TxnResponse;
import io.dure.txn.TxnSettings;
import io.dure.txn.TxnShard;
import io.dure.wire.WireError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The transaction coordinator: the real {@link TxnShard} on a list of records, a prefix of which is
 * committed. A replaced coordinator may still send markers for a while.
 */
final class TxnCoordinator {
  private final TxnWorld world;
  private final SimRng rng;
  private final List<TxnRecord> log = new ArrayList<>();
  private final Map<String, Integer> inits = new HashMap<>();
  private int committed;
  private int epoch;
  private Optional<Instance> serving = Optional.empty();

  TxnCoordinator(TxnWorld world, SimRng rng) {
    this.world = world;
    this.rng = rng;
    open();
  }

  /** Sends a command to the coordinator. The response is empty if no coordinator is serving. */
  void request(TxnCommand command, Consumer<Optional<TxnResponse>> done) {
    if (serving.isEmpty()) {
      done.accept(Optional.empty());
    } else {
      if (command instanceof TxnCommand.Init init) {
        inits.merge(init.transactionalId(), 1, Integer::sum);
      }
      serving.get().decide(command, done);
    }
  }

  /** Returns whether a second InitProducerId has arrived, which may be a late duplicate. */
  boolean mayHaveReplaced(String transactionalId) {
    return inits.getOrDefault(transactionalId, 0) > 1;
  }

  void tick() {
    serving.ifPresent(life -> life.apply(life.shard.tick(world.now())));
  }

  void commitSome() {
    committed = Math.min(log.size(), committed + 1 + rng.below(4));
    serving.ifPresent(Instance::release);
  }

  void commitAll() {
    committed = log.size();
    serving.ifPresent(Instance::release);
  }

  /** Replaces the coordinator, after a delay, with one that has all committed records. */
  void changeLeader() {
    if (serving.isEmpty()) {
      return;
    }
    Instance old = serving.get();
    serving = Optional.empty();
    old.resign(rng.chance(500) ? rng.below(2_000) : 0);
    int kept = committed + rng.below(log.size() - committed + 1);
    log.subList(kept, log.size()).clear();
    world.scheduler().afterMs(rng.below(300), this::open);
  }

  private void open() {
    committed = log.size();
    epoch++;
    world.log(() -> "coord", () -> "epoch " + epoch + " with " + log.size() + " records");
    var life = new Instance(epoch);
    serving = Optional.of(life);
    log.forEach(life.shard::apply);
    life.apply(life.shard.resume(world.now()));
  }

  boolean isIdle() {
    if (serving.isEmpty()) {
      return false;
    }
    var open = new ArrayList<TxnResponse.Entry>();
    request(
        new TxnCommand.ListAll(),
        response -> {
          for (TxnResponse.Entry each : ((TxnResponse.Listed) response.orElseThrow()).entries()) {
            switch (each.transaction().state()) {
              case EMPTY, COMPLETE_COMMIT, COMPLETE_ABORT -> {}
              case ONGOING, PREPARE_COMMIT, PREPARE_ABORT -> open.add(each);
            }
          }
        });
    commitAll();
    return open.isEmpty();
  }

  /** One coordinator, from its election to its replacement. */
  private final class Instance {
    private record Deferred(int records, Runnable then) {}

    private final int epoch;
    private final TxnShard shard =
        new TxnShard(
            new TxnSettings(60_000, 100, 3_600_000_000L, 600_000, 100, 12, 100),
            MemoryBudget.unlimited());
    private final Map<Long, Consumer<Optional<TxnResponse>>> pending = new HashMap<>();
    private final ArrayDeque<Deferred> deferred = new ArrayDeque<>();
    private boolean leads = true;
    private boolean sends = true;
    private long tickets;
    private long numbers;

    Instance(int epoch) {
      this.epoch = epoch;
    }

    void decide(TxnCommand command, Consumer<Optional<TxnResponse>> done) {
      long ticket = tickets++;
      pending.put(ticket, done);
      apply(shard.decide(ticket, command, world.now()));
    }

    void apply(Decision<TxnRecord, TxnResponse, MarkerRequest> decision) {
      log.addAll(decision.records());
      int all = log.size();
      decision
          .replies()
          .forEach(reply ->
              deferred.add(
                  new Deferred(
                      all,
                      () ->
                          Optional.ofNullable(pending.remove(reply.ticket()))
                              .ifPresent(done -> done.accept(Optional.of(reply.response()))))));
      decision
          .effects()
          .forEach(markerRequest -> deferred.add(new Deferred(all, () -> send(markerRequest))));
      release();
    }

    void release() {
      while (leads && !deferred.isEmpty() && deferred.peek().records() <= committed) {
        deferred.remove().then().run();
      }
    }

    void resign(long sendsForMs) {
      leads = false;
      pending.values().forEach(done -> done.accept(Optional.empty()));
      pending.clear();
      deferred.clear();
      world.scheduler().afterMs(sendsForMs, () -> sends = false);
    }

    private void send(MarkerRequest markerRequest) {
      world.log(() -> "coord", () -> "epoch " + epoch + " requests markers " + markerRequest);
      Set<NamedPartition> left = new HashSet<>(markerRequest.partitions());
      markerRequest.partitions().forEach(part -> send(markerRequest, part, left));
      completeIfDone(markerRequest, left);
    }

    private void send(MarkerRequest markerRequest, NamedPartition part, Set<NamedPartition> left) {
      if (!sends) {
        return;
      }
      TxnPartition partition = world.partition(part.partition());
      var marker =
          new TxnMarker(
              markerRequest.producer().id(),
              markerRequest.producer().epoch(),
              epoch,
              markerRequest.commit(),
              markerRequest.transactionVersion());
      int node = partition.leader();
      int leaderEpoch = partition.epoch();
      long number = numbers++;
      world
          .network()
          .<WireError>request(
              done ->
                  partition.writeMarker(node, leaderEpoch, "epoch " + epoch, number, marker, done),
              response -> {
                switch (response.orElse(WireError.REQUEST_TIMED_OUT)) {
                  case NONE -> written(markerRequest, part, left);
                  // A newer coordinator, or the next transaction, has replaced this one.
                  case TRANSACTION_COORDINATOR_FENCED -> {}
                  case INVALID_PRODUCER_EPOCH -> written(markerRequest, part, left);
                  default ->
                      world
                          .scheduler()
                          .afterMs(rng.below(100), () -> send(markerRequest, part, left));
                }
              });
    }

    private void written(
        MarkerRequest markerRequest, NamedPartition part, Set<NamedPartition> left) {
      left.remove(part);
      completeIfDone(markerRequest, left);
    }

    private void completeIfDone(MarkerRequest markerRequest, Set<NamedPartition> left) {
      if (left.isEmpty() && leads) {
        decide(
            new TxnCommand.MarkersWritten(
                markerRequest.transactionalId(), markerRequest.producer()),
            _ -> {});
      }
    }
  }
}
