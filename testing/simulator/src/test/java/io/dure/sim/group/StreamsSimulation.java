package io.dure.sim.group;

import io.dure.base.Endpoint;
import io.dure.metadata.ConfigResource;
import io.dure.metadata.MetadataRecord;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Simulates one streams group (KIP-1071). Processes start, stop, restart and are killed, threads
 * freeze, messages are lost, topics and settings change, and the coordinator fails at any record.
 *
 * <p>The group must converge after a period of many faults, and then after each of some single
 * faults, because one rebalance hides that an earlier change has caused none. Finally, the
 * application shuts itself down under a supervisor, and is deployed with another topology.
 *
 * <p>Up to five processes run one to three threads that follow the rules of Kafka's client. They
 * stop, restart and are killed, also as static members with another process ID, and threads freeze
 * until they are fenced. Messages are lost, and commits arrive late, also in transactions. Source
 * topics are deleted, recreated and expanded, internal topics appear late, and the settings for
 * standbys change. The coordinator can fail after any record of a decision.
 *
 * <p>These invariants are checked:
 *
 * <ul>
 *   <li>Always: No task has two active owners, and no process has a task twice, in the coordinator
 *       or in the threads that are still members.
 *   <li>Always: An earlier owner never overwrites the offset of a later one, and the commit of a
 *       continuing owner succeeds.
 *   <li>Always: A member whose heartbeats are at most 4 s late is not removed, and a task that only
 *       changes its role stays open.
 *   <li>Always: A member has the group's topology, which is replaced only in an empty group.
 *   <li>After a request to shut down: Every member of that moment receives it. A thread that starts
 *       after the request is confirmed does not.
 *   <li>Periodically: A replay of the log equals the live state.
 *   <li>Within 60 s after the faults: The group is {@code Stable}. Every task is active once and
 *       has its standbys, in different zones if configured. Every member has the right endpoints.
 * </ul>
 *
 * <p>The simulation omits the request handlers, memory limits, the deletion of the group and
 * changes of its type. Requests are lost but not delayed, except for commits.
 */
public final class StreamsSimulation {
  private static final int STEPS = 500;
  private static final int SINGLE_FAULTS = 4;
  private static final int SUPERVISED_STEPS = 150;
  private static final int PROCESS_IDS = 5;
  private static final int MAX_PARTITIONS = 8;
  private static final int QUIET_STEP_MS = 200;

  /** Covers the session of a dead member, the creation of topics and the reconciliation. */
  private static final int MAX_QUIET_MS = 60_000;

  /** Covers the longest heartbeat interval and a reconciliation. */
  private static final int STABLE_MS = 8_000;

  private static final List<String> EVENTS =
      List.of(
          "failovers",
          "compactions",
          "partly committed decisions",
          "fenced members",
          "promotions",
          "leaves",
          "temporary leaves",
          "restarts",
          "freezes",
          "topics deleted",
          "topics expanded");

  /** A process with its threads. */
  private record Instance(StreamsProcess process, List<StreamThread> threads) {}

  private final SimRng rng;
  private final StreamsWorld world;
  private final int faultPerMille;
  private final int staticPerMille;
  private final int interruptedPerMille;
  private final boolean changesTopics;
  private final List<Instance> instances = new ArrayList<>();
  private int standbys;
  private boolean spreadsZones;
  private int starts;

  private StreamsSimulation(long seed, Trace.Sink sink) {
    rng = new SimRng(seed);
    faultPerMille = rng.pick(List.of(60, 120, 250));
    staticPerMille = rng.pick(List.of(0, 500, 1_000));
    interruptedPerMille = rng.pick(List.of(0, 100, 400));
    changesTopics = rng.chance(600);
    var application = new StreamsApplication(rng.pick(List.of(0, 3)));
    world = new StreamsWorld(application, rng.split(), seed, rng.pick(List.of(0, 20, 100)), sink);
  }

  public static Simulation.Stats run(long seed, Trace.Sink sink) {
    return new StreamsSimulation(seed, sink).run();
  }

  private Simulation.Stats run() {
    configure("streams.initial.rebalance.delay.ms", rng.pick(List.of(0, 1_000)));
    configure("streams.assignment.interval.ms", rng.pick(List.of(0, 0, 1_000)));
    changeStandbys();
    changeTags();
    repairTopics();
    startNew();
    startNew();
    for (int step = 0; step < STEPS; step++) {
      if (rng.chance(faultPerMille)) {
        injectFault();
      }
      advance(rng.between(1, 120), interruptedPerMille);
      if (step % 50 == 0) {
        world.checkReplay();
      }
    }
    world.heal();
    converge();
    for (int round = 0; round < SINGLE_FAULTS; round++) {
      injectFault();
      for (int step = 0; step < 20; step++) {
        advance(rng.between(1, 120), interruptedPerMille);
      }
      converge();
    }
    shutDownUnderSupervisor();
    converge();
    deployNextTopology();
    converge();
    return world.stats().including(EVENTS);
  }

  /** Fails one process, and restarts each as soon as it receives the request to shut down. */
  private void shutDownUnderSupervisor() {
    var witness = new ShutdownWitness(world);
    rng.pick(instances).threads().forEach(StreamThread::fail);
    for (int step = 0; step < SUPERVISED_STEPS; step++) {
      advance(rng.between(1, 120), step < SUPERVISED_STEPS / 2 ? interruptedPerMille : 0);
      witness.observe();
      for (Instance each : List.copyOf(instances)) {
        if (each.threads().stream().anyMatch(StreamThread::mustShutDown)) {
          restart(each);
        }
      }
      if (step < SUPERVISED_STEPS / 2 && rng.chance(50)) {
        world.failOver();
      }
    }
    world.check(witness.survivors().isEmpty(), () -> witness.survivors() + " did not shut down");
  }

  /** Replaces the processes one at a time, so that the first new ones meet old ones. */
  private void deployNextTopology() {
    world.releaseNextTopology();
    for (Instance each : List.copyOf(instances)) {
      restart(each);
      for (int step = rng.below(20); step > 0; step--) {
        advance(rng.between(1, 120), interruptedPerMille);
      }
    }
  }

  private void advance(long ms, int interrupted) {
    world.advance(ms);
    world.checkCoordinator();
    if (rng.chance(interrupted)) {
      world.failOverWithinDecision();
    }
  }

  /** Does what an operator must do, waits, and checks the result. */
  private void converge() {
    var instanceIds = new HashSet<String>();
    for (Instance each : List.copyOf(instances)) {
      if (!each.process().instanceId().map(instanceIds::add).orElse(true)) {
        kill(each);
      }
    }
    if (instances.isEmpty()) {
      startNew();
    }
    var convergence = new StreamsConvergence(world, standbys, spreadsZones);
    int stableMs = 0;
    for (int ms = 0; ms < MAX_QUIET_MS && stableMs < STABLE_MS; ms += QUIET_STEP_MS) {
      repairTopics();
      advance(QUIET_STEP_MS, 0);
      stableMs = convergence.seemsStable() ? stableMs + QUIET_STEP_MS : 0;
    }
    world.checkReplay();
    convergence.check();
  }

  private void injectFault() {
    List<Instance> awake =
        instances.stream()
            .filter(it -> it.threads().stream().noneMatch(StreamThread::isFrozen))
            .toList();
    switch (rng.below(20)) {
      case 0, 1, 2, 3 -> startNew();
      case 4 -> any(awake).ifPresent(it -> stop(it, rng.chance(500)));
      case 5 -> any(awake).ifPresent(this::kill);
      case 6, 7, 8 -> any(awake).ifPresent(this::restart);
      case 9, 15 ->
          any(world.members())
              .ifPresent(it ->
                  it.freeze(rng.chance(300) ? rng.between(0, 3_000) : rng.between(10_000, 20_000)));
      case 10 ->
          any(world.members())
              .filter(it -> !it.isFrozen())
              .ifPresent(it -> it.leave(rng.chance(500)));
      case 11 -> changeStandbys();
      case 12 -> changeTags();
      case 13, 14 -> changeTopics();
      case 16, 17 -> repairTopics();
      case 18 -> world.failOver();
      default -> {
        world.compact(rng.chance(500));
        world.failOver();
      }
    }
  }

  private <T> Optional<T> any(List<T> items) {
    return items.isEmpty() ? Optional.empty() : Optional.of(rng.pick(items));
  }

  // ---- processes

  /** Starts a process. It rarely has the instance ID of a running one, which is a mistake. */
  private void startNew() {
    Optional<String> instanceId =
        Optional.of("instance" + rng.below(PROCESS_IDS)).filter(_ -> rng.chance(staticPerMille));
    boolean isTaken =
        instanceId.isPresent()
            && instances.stream().anyMatch(it -> it.process().instanceId().equals(instanceId));
    if (!isTaken || rng.chance(100)) {
      unusedProcessId().ifPresent(id -> start(id, instanceId, zone(), 1 + rng.below(3)));
    }
  }

  private Optional<String> unusedProcessId() {
    return Optional.of("process" + rng.below(PROCESS_IDS))
        .filter(id -> instances.stream().noneMatch(it -> it.process().id().equals(id)));
  }

  private String zone() {
    return "zone" + rng.below(3);
  }

  private void start(String id, Optional<String> instanceId, String zone, int threads) {
    starts++;
    Optional<Endpoint> endpoint =
        Optional.of(new Endpoint(id, 8080 + rng.below(2))).filter(_ -> rng.chance(800));
    var process = new StreamsProcess(id, instanceId, zone, endpoint, rng.chance(500));
    world.trace(() -> "start " + starts + " is " + process);
    var instance = new Instance(process, new ArrayList<>());
    for (int index = 0; index < threads; index++) {
      var thread = new StreamThread(world, "run" + starts + "-thread" + index, process, index);
      instance.threads().add(thread);
      world.add(thread);
    }
    instances.add(instance);
  }

  private void stop(Instance instance, boolean temporarily) {
    world.count(temporarily ? "temporary leaves" : "leaves");
    instance.threads().forEach(it -> it.leave(temporarily));
    kill(instance);
  }

  private void kill(Instance instance) {
    instance.threads().forEach(world::remove);
    instances.remove(instance);
  }

  /** Replaces a process, sometimes with another process ID, zone or number of threads. */
  private void restart(Instance instance) {
    world.count("restarts");
    if (rng.chance(850)) {
      stop(instance, true);
    } else {
      kill(instance);
    }
    StreamsProcess former = instance.process();
    start(
        unusedProcessId().filter(_ -> rng.chance(600)).orElse(former.id()),
        former.instanceId(),
        rng.chance(300) ? zone() : former.zone(),
        rng.chance(200) ? 1 + rng.below(3) : instance.threads().size());
  }

  // ---- settings and topics

  private void changeStandbys() {
    standbys = rng.pick(List.of(0, 1, 1, 2));
    configure("streams.num.standby.replicas", standbys);
  }

  private void changeTags() {
    spreadsZones = rng.chance(600);
    configure("streams.rack.aware.assignment.tags", spreadsZones ? StreamsProcess.ZONE : "");
  }

  private void configure(String key, Object value) {
    world.trace(() -> key + " is " + value);
    world.apply(
        new MetadataRecord.ConfigChanged(
            ConfigResource.group(StreamsWorld.GROUP), key, Optional.of(value.toString())));
  }

  /** Deletes, recreates or expands a source topic. */
  private void changeTopics() {
    String name = rng.pick(StreamsApplication.SOURCES);
    int size = StreamsApplication.partitionsOf(name, world.image());
    if (!changesTopics || size == 0) {
      return;
    }
    if (size < MAX_PARTITIONS && rng.chance(700)) {
      world.count("topics expanded");
      world.createTopic(name, size, size + 1 + rng.below(2));
    } else {
      delete(name);
    }
    if (rng.chance(500)) {
      repairTopics();
    }
  }

  /** Creates the missing sources, and expands or deletes internal topics of the wrong size. */
  private void repairTopics() {
    for (String name : StreamsApplication.SOURCES) {
      if (world.image().topic(name).isEmpty()) {
        world.createTopic(name, 0, 1 + rng.below(5));
      }
    }
    world
        .application()
        .internalTopics(world.image())
        .forEach((name, wanted) -> {
          int size = StreamsApplication.partitionsOf(name, world.image());
          if (size > wanted) {
            delete(name);
          } else if (size > 0 && size < wanted) {
            world.createTopic(name, size, wanted);
          }
        });
  }

  private void delete(String name) {
    world.count("topics deleted");
    world.apply(new MetadataRecord.TopicDeleted(world.image().topic(name).orElseThrow().id()));
  }
}
