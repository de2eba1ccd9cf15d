package io.dure.sim.combined;

import static io.dure.config.Feature.DURE_VERSION;

import io.dure.sim.SimScheduler;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.queue.History;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * One run. The applications use the features of its {@link Profile}, and follow its moves from
 * cluster to cluster. In the last cluster, they must finish their work.
 */
final class CombinedWorld {
  private static final int FINAL_REDRIVES = 4;
  private static final int UNCACHED_RECORDS = 70;

  private final Run run;
  private final Profile profile;
  private final Deque<Move> moves;
  private final Model model;
  private final List<Site> sites = new ArrayList<>();
  private int level;
  private Workload workload;
  private Optional<Standby> standby = Optional.empty();
  private boolean acceptsDeadLetters = true;

  /** The wall-clock time from which the applications have used the current cluster. */
  private long arrivedMs;

  CombinedWorld(long seed, Trace.Sink sink) {
    run = Run.of(seed, sink);
    profile = run.profile();
    moves = new ArrayDeque<>(profile.moves());
    level = profile.initialLevel();
    Site first = newSite(Optional.empty());
    model = new Model(run, first);
    workload = new Workload(run, first, model);
  }

  private Site newSite(Optional<Site> source) {
    String name = String.valueOf((char) ('A' + sites.size()));
    Trace.Sink sink =
        run.sink().equals(Trace.DISCARD)
            ? Trace.DISCARD
            : line -> run.sink().line(line + " in " + name);
    FaultyCluster cluster =
        profile.hasFaults()
            ? faultyCluster(sink)
            : FaultyCluster.calm(run.scheduler(), run.rng().nextLong(), sink, nodeCount(source));
    cluster.beginAtLevel(level);
    sites.add(new Site(run, name, cluster, source));
    return sites.getLast();
  }

  /** Damaged disks need three replicas, which a topic from an earlier cluster may not have. */
  private FaultyCluster faultyCluster(Trace.Sink sink) {
    var cluster =
        new FaultyCluster(run.scheduler(), run.rng().nextLong(), sink, OptionalInt.empty());
    if (run.rng().chance(500)
        || sites.stream().anyMatch(it -> it.cluster.minReplicas() < cluster.minReplicas())) {
      cluster.skipReplicaChecks();
    }
    return cluster;
  }

  /** Most clusters have one broker, which costs much less, unless a reassignment needs three. */
  private int nodeCount(Optional<Site> source) {
    boolean reassigns =
        moves.stream()
            .skip(source.isPresent() ? indexOfSwitch() + 1 : 0)
            .takeWhile(it -> !it.changesCluster())
            .anyMatch(Move.REASSIGNMENT::equals);
    return reassigns || run.rng().chance(200) ? 3 : 1;
  }

  private long indexOfSwitch() {
    return moves.stream().takeWhile(it -> !it.needsStandby()).count();
  }

  Simulation.Stats run() {
    workload.site.log(profile::toString);
    begin();
    while (!moves.isEmpty()) {
      Move next = moves.stream().filter(Move::changesCluster).findFirst().orElse(Move.RESTORE);
      if (standby.isEmpty()
          && next.needsStandby()
          && (moves.getFirst() == next || run.rng().chance(500))) {
        standby = Optional.of(new Standby(run, newSite(Optional.of(workload.site)), workload.site));
        // The standby's queue can be given only a topic that accepts dead letters.
        boolean accepts = acceptsDeadLetters;
        setAcceptsDeadLetters(true);
        standby.get().start();
        setAcceptsDeadLetters(accepts);
      }
      apply(moves.removeFirst());
      run.pause(100, 500);
    }
    finish();
    sites.forEach(run.coverage()::count);
    SimScheduler scheduler = run.scheduler();
    long committed =
        profile.partitions().stream().mapToLong(it -> model.records.log(it).end()).sum();
    return new Simulation.Stats(
        scheduler.steps(), committed, 0, 0, scheduler.nowMs(), run.coverage().counts());
  }

  private void begin() {
    Site site = workload.site;
    site.start();
    new Operator(run, site).setUp();
    site.awaitHealthy();
    arrivedMs = run.wallMs();
    if (profile.queue().deliversLater()) {
      var jobs = new Partition(Profile.JOBS, 0);
      run.retry(
          "a reminder is written",
          () -> workload.writer.writeUnrelated(jobs, OptionalLong.of(QueueModel.REMINDER_MS)));
    }
    setAcceptsDeadLetters(!profile.queue().breaksDeadLetters());
    workload.start();
    if (profile.has(Feature.QUEUES) && profile.queue().hasBacklog()) {
      run.pause(500, 1_200);
    }
    workload.startWorkers();
    run.pause(500, 1_200);
    run.await(
        "the queue delivers", () -> !profile.has(Feature.QUEUES) || model.queue.hasDeliveredAny());
    if (profile.has(Feature.QUEUES)) {
      awaitFailures();
    }
    new IdleGroup(run, site, model).commit();
    // Most restore points should have the events so far.
    arrivedMs = run.rng().chance(800) ? run.wallMs() : arrivedMs;
  }

  /** Waits for a dead letter, or until the outstanding ones need more than a small cache holds. */
  private void awaitFailures() {
    if (acceptsDeadLetters) {
      run.await("a dead letter is written", () -> !model.queue.letters.all().isEmpty());
    } else if (profile.hasSmallCache() && profile.tiered().contains(Profile.JOBS)) {
      var jobs = new Partition(Profile.JOBS, 0);
      run.await(jobs + " is offloaded", () -> workload.site.localStart(jobs) > UNCACHED_RECORDS);
    }
  }

  private void setAcceptsDeadLetters(boolean accepts) {
    acceptsDeadLetters = accepts;
    new Operator(run, workload.site).setAcceptsDeadLetters(accepts);
  }

  private void apply(Move move) {
    workload.site.log(() -> "the next move is " + move);
    var local = new LocalMoves(run, workload, model);
    switch (move) {
      case CRASH -> local.crash();
      case FAULTS -> injectFaults();
      case FINALIZATION -> finalizeUpgrade();
      case REASSIGNMENT -> local.reassign();
      case UNDELETION -> local.undelete();
      case OUTAGE -> {
        setAcceptsDeadLetters(true);
        local.outage();
      }
      case RESTORE -> {
        Site target = newSite(Optional.empty());
        arrive(move, target, new Restore(run, workload, arrivedMs).into(target));
      }
      case PROMOTION -> {
        Standby target = standby.orElseThrow();
        arrive(
            move, target.site, target.promote(workload, new IdleGroup(run, workload.site, model)));
      }
      case FAILOVER ->
          arrive(move, standby.orElseThrow().site, standby.orElseThrow().failOver(workload));
    }
  }

  private List<Site> runningSites() {
    return Stream.concat(Stream.of(workload.site), standby.stream().map(it -> it.site)).toList();
  }

  private void injectFaults() {
    runningSites().forEach(Site::awaitHealthy);
    runningSites().forEach(it -> it.injectFaults(run.rng().between(1_000, 3_500)));
    runningSites().forEach(Site::awaitHealthy);
    run.coverage().count(Move.FAULTS);
  }

  private void finalizeUpgrade() {
    for (Site site : runningSites()) {
      site.mayFailWithin(20);
      site.finalizeUpgrade();
      run.await(site.name + " is finalized", site::isFinalized);
    }
    level = DURE_VERSION.max();
    run.coverage().count(Move.FINALIZATION);
  }

  /** Restarts the applications in another cluster. */
  private void arrive(Move move, Site target, Cut cut) {
    target.awaitHealthy();
    model.move(target, cut);
    standby = Optional.empty();
    workload = new Workload(run, target, model);
    new Operator(run, target).createInternalTopics();
    setAcceptsDeadLetters(acceptsDeadLetters || run.rng().chance(500));
    arrivedMs = run.wallMs();
    workload.start();
    workload.startWorkers();
    new IdleGroup(run, target, model).check();
    run.coverage().count(move);
  }

  private void finish() {
    Site site = workload.site;
    site.log(() -> "the applications finish");
    setAcceptsDeadLetters(true);
    workload.drain();
    if (profile.has(Feature.QUEUES)) {
      redriveDeadRecords();
    }
    awaitProcessors();
    model.writes.check();
    model.results.check();
    profile.partitions().forEach(new Reader(run, site, model.records)::readAll);
  }

  /** A fetch ends with its segment, so with tiny segments a backlog can outlast any fixed limit. */
  private void awaitProcessors() {
    BooleanSupplier isFinished =
        () -> !model.records.hasOpenTransaction() && model.results.isFinished();
    while (!isFinished.getAsBoolean()) {
      long before = model.results.processedOffsets();
      run.await(
          "the processors finish",
          () -> isFinished.getAsBoolean() || model.results.processedOffsets() > before);
    }
  }

  private void redriveDeadRecords() {
    List<History.RecordId> dead =
        model.queue.checkNoneForgotten().stream().limit(FINAL_REDRIVES).toList();
    dead.forEach(workload.redrives::redriveDead);
    workload.drain();
    List<History.RecordId> remaining = new ArrayList<>(model.queue.checkNoneForgotten());
    remaining.retainAll(dead);
    Violation.require(remaining.isEmpty(), "a redrive delivers a dead record", remaining::toString);
  }
}
