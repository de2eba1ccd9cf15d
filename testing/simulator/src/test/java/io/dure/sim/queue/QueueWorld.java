package io.dure.sim.queue;

import io.dure.base.PartitionId;
import io.dure.broker.request.InternalTopics;
import io.dure.log.format.LogRecord;
import io.dure.memory.Budget;
import io.dure.rpc.ShareKey;
import io.dure.rpc.ShareSummary;
import io.dure.share.core.Acknowledgement;
import io.dure.sim.EventCounts;
import io.dure.sim.SimRng;
import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation.Stats;
import io.dure.sim.Trace;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.queue.History.RecordId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * One run with a share group. Producers, workers and an operator run during the faults. Afterward
 * the outstanding dead letters must be written without any worker, and then reliable workers must
 * complete all records. Finally the rules are checked against the clients' history and the logs. In
 * half of the runs, a {@link BusyNeighbor} competes for the memory.
 */
final class QueueWorld {
  private static final long PRODUCE_MS = 6_000;

  /** Allows for slow flushes on a broker that leads all partitions and has memory for one. */
  private static final long TIMEOUT_MS = 180_000;

  /** Room for one share-partition at a time, for part of a backlog, and for everything. */
  private static final List<Long> QUEUE_BYTES = List.of(9_000L, 40_000L, 64L << 20, 64L << 20);

  private final SimRng rng;
  private final boolean hasNeighbor;
  private final QueueProfile profile;
  private final FaultyCluster cluster;
  private final Trace trace;
  private final History history;
  private final CommittedRecords logs;
  private final Brokers brokers;
  private final QueueOperator operator;
  private final List<Worker> workers = new ArrayList<>();

  QueueWorld(long seed, Trace.Sink sink) {
    this(
        seed,
        sink,
        1,
        new SimRng(seed ^ 0xB0D6E7L).pick(QUEUE_BYTES),
        new SimRng(seed ^ 0x4E16B0L).below(2) == 0);
  }

  QueueWorld(long seed, Trace.Sink sink, int minPartitions, long queueBytes, boolean hasNeighbor) {
    this.hasNeighbor = hasNeighbor;
    rng = new SimRng(seed ^ 0x5A4E9E0EL);
    profile = QueueProfile.pick(rng, minPartitions);
    cluster = new FaultyCluster(seed, sink, Map.of(Budget.QUEUES, queueBytes));
    trace = new Trace(cluster.scheduler(), sink);
    history = new History(cluster.scheduler());
    logs = new CommittedRecords(history);
    brokers = new Brokers(cluster, profile, logs, rng.split());
    operator = new QueueOperator(this, cluster, profile, logs, rng.split());
  }

  Brokers brokers() {
    return brokers;
  }

  History history() {
    return history;
  }

  SimScheduler scheduler() {
    return cluster.scheduler();
  }

  /** Returns true for a transaction marker, which is acquired like a record, as in Kafka. */
  boolean isMarker(RecordId id) {
    List<LogRecord> log = logs.of(id.partition());
    return id.offset() < log.size() && log.get((int) id.offset()).marker().isPresent();
  }

  void log(Supplier<String> event) {
    trace.log("queue", event);
  }

  void log(ShareKey key, Supplier<String> event) {
    trace.log("p" + key.partition().index(), event);
  }

  Stats run() {
    log(profile::toString);
    cluster.start(brokers);
    PartitionId offsets =
        cluster
            .createTopic(InternalTopics.OFFSETS, 1, Map.of("cleanup.policy", "compact"))
            .getFirst();
    List<PartitionId> sources =
        createTracked(
            QueueProfile.TOPIC,
            profile.partitions(),
            Map.of("share.deliver.later.enable", Boolean.toString(profile.deliversLater())));
    List<PartitionId> targets =
        profile.hasDeadLetters()
            ? createTracked(
                QueueProfile.DEAD_LETTER_TOPIC,
                1 + rng.below(2),
                QueueOperator.acceptsDeadLetters(true))
            : List.of();
    operator.configureGroup(QueueProfile.GROUP, profile.groupSettings());
    var deadLetters = new DeadLetters(profile, history, logs, sources, targets);
    var completion = new CompletionRules(profile, history, deadLetters);
    sources.forEach(partition -> startClients(partition, offsets));
    var neighbor = new BusyNeighbor(this, sources.getFirst(), offsets);
    if (hasNeighbor) {
      operator.configureGroup(BusyNeighbor.GROUP, BusyNeighbor.SETTINGS);
      neighbor.start();
    }
    operator.begin(sources);
    scheduler().runForMs(rng.between(1, 600));
    cluster.runFaults();
    operator.end();

    awaitDeadLettersWithoutWorkers(completion);
    if (hasNeighbor) {
      neighbor.runUntilDelivery();
    }
    workers.forEach(worker -> worker.setMode(Worker.Mode.RELIABLE));
    for (PartitionId partition : sources) {
      operator.awaitNoLag(partition, TIMEOUT_MS);
    }
    // The state that is now stored must be equally complete.
    scheduler().runForMs(rng.between(1, 1_000));
    cluster.restartAll();
    for (PartitionId partition : sources) {
      ShareSummary summary = operator.awaitNoLag(partition, TIMEOUT_MS);
      deadLetters.update();
      check(partition, summary, completion);
    }
    return stats(deadLetters, neighbor);
  }

  private List<PartitionId> createTracked(String name, int count, Map<String, String> settings) {
    List<PartitionId> partitions = cluster.createTopic(name, count, settings);
    partitions.forEach(logs::track);
    return partitions;
  }

  private void startClients(PartitionId partition, PartitionId offsets) {
    new RecordProducer(brokers, scheduler(), rng.split(), profile, logs, partition)
        .runUntil(scheduler().nowMs() + PRODUCE_MS);
    for (int i = 0; i < profile.workersPerPartition(); i++) {
      var membership =
          new Membership(brokers, scheduler(), offsets, QueueProfile.GROUP, "w" + workers.size());
      var worker = new Worker(this, rng.split(), partition, membership);
      workers.add(worker);
      worker.start();
    }
  }

  private void awaitDeadLettersWithoutWorkers(CompletionRules completion) {
    if (profile.breaksDeadLetters()) {
      operator.setAcceptsDeadLetters(false);
      scheduler().runForMs(500);
    }
    log(() -> "all workers stop");
    workers.forEach(worker -> worker.setMode(Worker.Mode.STOPPED));
    if (profile.breaksDeadLetters()) {
      cluster.restartAll();
      operator.setAcceptsDeadLetters(true);
    }
    cluster.await(
        () -> "the rejected records have dead letters: " + completion.missingDeadLetters(),
        TIMEOUT_MS,
        () -> completion.missingDeadLetters().isEmpty());
    log(() -> "all workers resume");
  }

  private void check(PartitionId partition, ShareSummary summary, CompletionRules completion) {
    // Logs are inspected after a turn, so a marker can be acquired before it is known to be one.
    history.records().stream()
        .filter(this::isMarker)
        .forEach(id -> history.of(id).deliveries().clear());
    List<LogRecord> visible = logs.visible(partition, profile.readCommitted());
    new DeliveryRules(profile, history, completion).check(partition, visible);
    completion.checkNoneForgotten(partition, visible, summary.deleted());
    var deadSet = new DeadSetRules(profile, history, cluster, brokers);
    deadSet.check(partition, visible, summary);
    deadSet.checkDeleted(
        partition, history.records().stream().filter(it -> !isMarker(it)).toList());
    if (profile.keyOrder()) {
      completion.checkKeyOrder(partition, visible);
    }
    List<RecordId> missing = completion.missingDeadLetters();
    if (!missing.isEmpty()) {
      RecordId id = missing.getFirst();
      throw DeliveryRules.violation("no dead letter is lost", id, List.of(history.of(id)));
    }
  }

  private Stats stats(DeadLetters deadLetters, BusyNeighbor neighbor) {
    List<History.Events> all = history.records().stream().map(history::of).toList();
    var acks = new EventCounts<>(Acknowledgement.Type.class);
    all.forEach(it -> it.confirmedAcks().forEach(ack -> acks.count(ack.type())));
    Stats stats =
        cluster.stats(
            Map.of(
                "deliveries", all.stream().mapToLong(it -> it.confirmedDeliveries().size()).sum(),
                "records delivered again",
                    all.stream().filter(it -> it.confirmedDeliveries().size() > 1).count(),
                "redrives",
                    all.stream()
                        .flatMap(it -> it.redrives().stream())
                        .filter(History.Call::isConfirmed)
                        .count(),
                "deliveries to the neighbor", neighbor.deliveries(),
                "dead letters", deadLetters.count()));
    acks.byName().forEach((type, count) -> stats.others().put(type + " acknowledgements", count));
    stats.others().remove("gap acknowledgements"); // the history has only records
    return stats;
  }
}
