package io.dure.sim.history;

import io.dure.config.StorageKeys;
import io.dure.log.PartitionLog;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.NodeProbe;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A topic with its clients and its rules. */
final class Topic {
  private final Run run;
  private final Ledger ledger;
  private final CompactionRules compaction;
  private final RetentionRules retention;
  private final SegmentRules segments;
  private final ProducerRules producerRules;
  private final Reader reader;
  private final List<Producer> producers = new ArrayList<>();

  Topic(Run run, Ledger ledger, List<Producer.Kind> kinds, TransactionalIds ids) {
    this.run = run;
    this.ledger = ledger;
    compaction = new CompactionRules(run, ledger);
    retention = new RetentionRules(run, ledger, compaction);
    segments = new SegmentRules(run, ledger);
    producerRules = new ProducerRules(run, ledger);
    reader = new Reader(run, ledger, retention, compaction);
    var sender = new Sender(run, ledger, new RecordSource(run));
    for (Producer.Kind kind : kinds) {
      run.producers.count(kind);
      producers.add(
          switch (kind) {
            case PLAIN_PRODUCERS -> sender::sendPlain;
            case IDEMPOTENT_PRODUCERS -> new IdempotentProducer(run, sender);
            case TRANSACTIONAL_PRODUCERS -> new TransactionalProducer(run, sender, ids);
          });
    }
    run.afterEachTurn(ledger::observeTail);
    run.afterEachTurn(sim ->
        NodeProbe.eachLog(
            sim.node(),
            (partition, log, highWatermark) -> {
              if (partition.equals(ledger.partition)) {
                ledger.observe(sim, log, highWatermark);
                retention.observe(sim, log);
              }
            }));
  }

  String name() {
    return ledger.topic;
  }

  /** Returns the requests of one phase, which take about this long without faults. */
  Async<Async.Unit> traffic(long ms) {
    List<Async<?>> clients = new ArrayList<>();
    producers.forEach(it -> clients.add(repeat(it::step, run.rng.pick(List.of(0, 4, 12, 20)), ms)));
    clients.add(repeat(reader::step, 6, ms));
    return Async.all(clients, it -> it);
  }

  private Async<Async.Unit> repeat(Supplier<Async<?>> step, int times, long ms) {
    Async<Async.Unit> attempt =
        (done, _) -> step.get().andAlways(() -> done.accept(Async.Unit.UNIT));
    return Async.each(
        Collections.nCopies(times, attempt),
        1,
        it -> run.pause(run.rng.between(0, ms / times)).then(_ -> it));
  }

  private List<Replica> replicas() {
    return Replica.allOf(run, ledger.partition);
  }

  private boolean isCurrent(Replica replica) {
    return replica.log().endOffset() == ledger.end() && replica.highWatermark() == ledger.end();
  }

  List<PartitionLog> currentLogs() {
    return replicas().stream().filter(this::isCurrent).map(Replica::log).toList();
  }

  /** Checks what the replicas have and what clients receive, while no producer is running. */
  void checkKept() {
    run.await(
        "the replicas of " + name() + " are current",
        () ->
            replicas().stream().anyMatch(Replica::leads)
                && replicas().stream().allMatch(this::isCurrent));
    ledger.onQuiet();
    for (Replica replica : replicas()) {
      compaction.check(replica);
      producerRules.checkKept(replica);
      if (run.hasOneBroker() && !ledger.wasEverCompacted()) {
        segments.checkRolls(replica);
      }
    }
    reader.readAll();
    run.complete("lookups complete", () -> repeat(reader::step, 3, 0));
  }

  /** Names something that had expired at the end of a pause, and still exists. */
  Optional<String> overdue(Pause pause) {
    List<Replica> replicas = replicas();
    Optional<Replica> leader = replicas.stream().filter(Replica::leads).findFirst();
    if (leader.isEmpty()) {
      return Optional.of(name() + " has no leader");
    }
    Optional<String> work = retention.overdue(leader.get(), pause);
    for (Replica replica : replicas) {
      if (replica.log().startOffset() < leader.get().log().startOffset()) {
        return Optional.of(
            "%s has records of %s that its leader has deleted".formatted(replica, name()));
      }
      work =
          work.or(() -> segments.overdue(replica, pause))
              .or(() -> producerRules.overdue(replica, pause));
    }
    return work;
  }

  /** Records what the work after a pause implies for the next phase. */
  void onSettled(Pause pause) {
    if (run.hasOneBroker()) {
      if (run.isFrequent(StorageKeys.COMPACTION_CHECK_MS)) {
        currentLogs().forEach(it -> compaction.noteExpired(it, pause));
      }
      if (replicas().stream().allMatch(it -> it.log().bytesSinceCheckpoint() == 0)) {
        producerRules.onSnapshot(pause);
      }
    }
  }
}
