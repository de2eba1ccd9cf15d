package io.dure.sim.mirror;

import io.dure.broker.request.InternalTopics;
import io.dure.memory.Budget;
import io.dure.metadata.MirrorImage;
import io.dure.runtime.partition.api.Partitions;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.node.FaultyCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * One run with a mirror. During the faults of both clusters, an operator pauses, repairs and
 * switches topics at random. Afterward the remaining topics must catch up and equal the source, and
 * their promotion or failover must complete. Finally clients write and read all topics.
 */
final class MirrorWorld {
  static final long TIMEOUT_MS = 30_000;

  /**
   * Allows for reaching a gap at the end of a topic without compaction, for the 30 s after which it
   * is reported, and for the repair.
   */
  private static final long TIMEOUT_WITH_GAP_MS = TIMEOUT_MS + 30_000 + TIMEOUT_MS;

  /** Room for two fetches at a time, and for all of them. */
  private static final List<Long> FETCH_BYTES = List.of(128L << 10, 1L << 20);

  private final SimRng rng;
  private final MirrorProfile profile;
  private final FaultyCluster cluster;
  private final Trace trace;
  private final Coverage coverage = new Coverage();
  private final SourceCluster source;
  private final SourceApplications applications;
  private final SourceChanges changes;
  private final SourceFaults faults;
  private final SwitchRules switches;
  private final Copies copies;
  private final Brokers brokers;
  private final MirrorOperator operator;
  private final LocalClients clients;
  private final GroupOffsets offsets;
  private final ReportRules reports;

  MirrorWorld(long seed, Trace.Sink sink) {
    rng = new SimRng(seed ^ 0x3122029EL);
    profile = MirrorProfile.pick(rng);
    cluster =
        new FaultyCluster(
            seed, sink, Map.of(Budget.MIRRORS, new SimRng(seed ^ 0xB0D6E7L).pick(FETCH_BYTES)));
    trace = new Trace(cluster.scheduler(), sink);
    source = new SourceCluster(cluster.scheduler(), profile, coverage, trace, rng.split());
    applications = new SourceApplications(source, rng.split());
    changes = new SourceChanges(source, applications, rng.split());
    faults = new SourceFaults(source, changes, applications, rng.split());
    switches = new SwitchRules(source);
    copies = new Copies(cluster, source, switches, trace, faults::disturb);
    brokers = new Brokers(cluster, source, copies, rng.split());
    operator = new MirrorOperator(brokers, copies, source, applications, trace, rng.split());
    clients = new LocalClients(cluster, brokers, copies, coverage, rng.split());
    offsets = new GroupOffsets(cluster, brokers, copies, source, rng.split());
    reports = new ReportRules(cluster, brokers, copies, coverage, rng.split());
  }

  Simulation.Stats run() {
    trace.log("world", profile::toString);
    cluster.start(brokers);
    cluster.createTopic(InternalTopics.OFFSETS, 1, Map.of("cleanup.policy", "compact"));
    clients.awaitProducer();
    changes.addTopic();
    changes.addTopic();
    applications.begin();
    source.queues.begin();
    operator.create();
    cluster.scheduler().runForMs(rng.between(1, 400));
    runFaults();
    catchUp();
    if (!isFinished()) {
      checkHangingTransaction();
      switchAll();
    }
    checkGrowth();
    clients.checkWrites();
    if (rng.below(3) == 0) {
      cluster.restartAll();
    }
    copies.logs().forEach(log -> LogReader.check(cluster, brokers, log, switches.contentsOf(log)));
    offsets.checkFinal(switches);
    new QueueRules(cluster, brokers, copies, source).check(switches);
    deleteMirror();
    Simulation.Stats stats = cluster.stats(coverage.counts());
    // The committed offsets include gaps of billions, so only records are counted.
    long records =
        copies.logs().stream()
            .flatMap(it -> it.batches().stream())
            .mapToLong(it -> it.items().size())
            .sum();
    return new Simulation.Stats(
        stats.steps(),
        records,
        stats.elections(),
        stats.messages(),
        stats.virtualMs(),
        stats.others());
  }

  private void runFaults() {
    faults.begin();
    every(100, () -> source.faulty, operator::act);
    every(80, () -> !isFinished(), clients::act);
    every(60, () -> !isFinished(), offsets::act);
    every(100, () -> !isFinished(), reports::act);
    cluster.runFaults(() -> {
      faults.end();
      applications.setSuspended(true);
    });
  }

  private void every(long ms, BooleanSupplier isActive, Runnable action) {
    cluster
        .scheduler()
        .afterMs(
            rng.between(1, 2 * ms),
            () -> {
              if (isActive.getAsBoolean()) {
                action.run();
                every(ms, isActive, action);
              }
            });
  }

  private boolean isFinished() {
    return copies
        .mirror()
        .map(MirrorImage::finished)
        .orElse(!source.faulty && !copies.topics().isEmpty());
  }

  /** Waits for a condition, and repeats an operator's action until it is met. */
  private void await(Supplier<String> description, Runnable action, BooleanSupplier condition) {
    var met = new AtomicBoolean();
    action.run();
    every(100, () -> !met.get(), action);
    boolean hasGap =
        source.topics.values().stream()
            .flatMap(topic -> topic.logs.stream())
            .anyMatch(SourceLog::hasEndedInGap);
    cluster.await(
        () -> "%s; %s; %s".formatted(description.get(), copies.mirror(), brokers.status()),
        hasGap ? TIMEOUT_WITH_GAP_MS : TIMEOUT_MS,
        condition);
    met.set(true);
  }

  /** The copies must reach the high watermarks of the source, although transactions are open. */
  private void catchUp() {
    // Requests that the operator sent during the faults expire.
    cluster.scheduler().runForMs(MirrorOperator.REQUEST_TIMEOUT_MS);
    await(
        () -> "the mirror catches up: " + behind(),
        operator::repair,
        () -> isFinished() || behind().isEmpty());
    for (Copies.Topic topic : copies.readOnly()) {
      topic.logs.forEach(this::checkComplete);
    }
  }

  private List<String> behind() {
    List<String> found = new ArrayList<>(source.topics.keySet());
    copies.topics().forEach(it -> found.remove(it.state.name()));
    if (copies.mirror().filter(it -> it.activeSwitch().isEmpty() && !it.paused()).isEmpty()) {
      found.add("the mirror is not following");
    }
    for (Copies.Topic topic : copies.readOnly()) {
      if (topic.original.deleted || topic.logs.size() < topic.original.logs.size()) {
        found.add(topic.state.name() + " was changed");
      }
      for (CopiedLog log : topic.logs) {
        SourceLog original = log.original;
        if (log.state().stop().isPresent()
            || log.start() != original.start()
            || log.committedEnd() != original.end()
            || !log.isPrefixOf(original.lineage(), original.start())) {
          found.add(
              "%s follows %s with %s and %s"
                  .formatted(log, original, log.state(), brokers.progressOf(log)));
        }
      }
    }
    return found;
  }

  private void checkComplete(CopiedLog log) {
    SourceLog original = log.original;
    List<Long> open = SwitchRules.openProducers(log.transactions(), original.start());
    log.require(
        open.equals(SwitchRules.openProducers(original.transactions(), original.start())),
        "a complete copy has the source's open transactions",
        open::toString);
    long compactedEnd = log.topic.original.compactableEnd(original);
    var isolation = Partitions.Isolation.READ_COMMITTED;
    var expected =
        new Contents(original.lineage(), compactedEnd)
            .expected(original.start(), original.end(), isolation);
    var found =
        new Contents(log.batches(), compactedEnd)
            .expected(original.start(), original.end(), isolation);
    log.require(
        found.equals(expected),
        "a complete copy has the source's records",
        () -> Contents.difference(expected, found));
    reports.awaitEqual(log);
  }

  private void checkHangingTransaction() {
    if (rng.below(3) == 0 && !copies.readOnly().isEmpty()) {
      CopiedLog log = rng.pick(rng.pick(copies.readOnly()).logs);
      applications.hang(log.original);
      reports.awaitHanging(log);
      applications.endHanging(log.original);
    }
  }

  private void switchAll() {
    applications.setSuspended(false);
    cluster.scheduler().runForMs(rng.between(1, 200));
    if (profile.endsWithFailover()) {
      faults.misbehaveOnce();
      cluster.scheduler().runForMs(rng.between(1, 200));
      faults.setReachable(false);
      cluster.scheduler().runForMs(rng.below(2) == 0 ? 1 : ReportRules.SILENCE_MS + 300);
    } else {
      operator.switchAll(false);
      cluster.scheduler().runForMs(rng.between(1, 300));
      source.topics.values().forEach(applications::stop);
      faults.denyPermanently();
      faults.misbehaveOnce();
    }
    await(
        () -> "the last switch completes: " + behind(),
        () -> {
          operator.recoverAll();
          operator.switchAll(profile.endsWithFailover());
          operator.acceptDifferences();
        },
        this::isFinished);
    faults.setReachable(true);
    source.permissions.grantAll();
  }

  private void checkGrowth() {
    applications.setSuspended(true);
    copies.logs().stream()
        .filter(log ->
            !log.topic.original.deleted && log.original.end() >= log.seal().orElseThrow().end())
        .findFirst()
        .ifPresent(log -> {
          applications.write(log.original);
          reports.awaitGrowth(log);
        });
  }

  private void deleteMirror() {
    await(
        () -> "the deleted mirror releases its memory and connections",
        operator::delete,
        () ->
            copies.mirror().isEmpty()
                && brokers.running().stream()
                    .allMatch(it ->
                        it.sim.node().memory().of(Budget.MIRRORS).usedBytes() == 0
                            && it.links.stream().allMatch(SimSourceLink::isClosed)));
  }
}
