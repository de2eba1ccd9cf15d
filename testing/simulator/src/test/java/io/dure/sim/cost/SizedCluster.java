package io.dure.sim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.backup.MemoryBuckets;
import io.dure.base.DiskFile;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.broker.BrokerParts;
import io.dure.broker.NodeCluster;
import io.dure.config.CoordinatorKeys;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.log.PartitionLog;
import io.dure.log.format.BatchBuilder;
import io.dure.log.index.LogFiles;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.loop.Async;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.storage.PartitionDirectories;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.store.FaultyStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;

/**
 * Complete brokers without faults, whose topic {@value #TOPIC} has one partition of a given size.
 */
final class SizedCluster {
  static final String TOPIC = "large";
  static final NodeId FIRST = NodeId.of(1);
  private static final int SEGMENT_DESCRIPTORS = 16;
  private static final long TIMEOUT_MS = 120_000;

  final Size size;
  final Steps steps;
  final SimCluster cluster;
  final CompleteBrokers brokers;
  final SimClient admin;
  final FaultyStore store;

  /** The configuration of the brokers that start from now on. */
  final Map<String, String> settings =
      new HashMap<>(
          Map.of(
              CoordinatorKeys.OFFSETS_PARTITIONS.key(),
              "1",
              CoordinatorKeys.TRANSACTION_PARTITIONS.key(),
              "1",
              StorageKeys.RETENTION_CHECK_MS.key(),
              "500",
              StorageKeys.COMPACTION_CHECK_MS.key(),
              "500",
              StorageKeys.SCRUB_INTERVAL_MS.key(),
              "0"));

  /** Starts empty brokers. */
  SizedCluster(Size size, int nodes, SimScheduler scheduler, long seed, Steps steps) {
    this.size = size;
    this.steps = steps;
    cluster = new SimCluster(scheduler, seed, nodes, 1);
    admin = new SimClient(cluster);
    brokers = new CompleteBrokers(scheduler, cluster.rng().split());
    store =
        new FaultyStore(
            new MemoryBuckets(),
            scheduler,
            cluster.rng().split(),
            new Trace(scheduler, Trace.DISCARD));
    brokers.setStore(store);
    settings.putAll(CompleteBrokers.AUTHORIZER);
    cluster.voters().forEach(it -> cluster.disk(it).setSegmentDescriptors(SEGMENT_DESCRIPTORS));
    cluster.withSettings(_ -> settings).withSetup(this::onStart).startAll();
    admin.awaitServing();
  }

  private void onStart(SimNode sim) {
    brokers.onStart(
        sim,
        NodeCluster.of(
            sim.id(), sim.node(), sim.clock(), cluster.rng().split(), BrokerParts.SINGLE_LISTENER));
    steps.observe(sim, cluster.disk(sim.id()));
  }

  /** Creates the topic on all brokers. Each of its batches has the index entries of 4 KiB. */
  void create(Content content) {
    admin.createTopic(
        TOPIC,
        1,
        cluster.voters().size(),
        Map.of(
            "internal.segment.bytes",
            Optional.of("" + size.segmentBytes()),
            "index.interval.bytes",
            Optional.of("0"),
            "restore.window.ms",
            Optional.of("3600000")));
    // The first append creates the directory.
    admin.awaitResponse(
        admin.send(
            leader(),
            partition(),
            Client.add(new BatchBuilder(), "first", Optional.of(""), -1).build(),
            TIMEOUT_MS));
    long wallMs = wallMs();
    write(TOPIC, (log, epoch) -> content.fill(log, size, epoch, wallMs));
    assertThat(log().sizeBytes()).isGreaterThan(size.bytes() - size.segmentBytes());
  }

  /**
   * Appends to all replicas of a topic while the brokers are stopped, which is faster than
   * producing.
   */
  void write(String topic, ObjIntConsumer<PartitionLog> writer) {
    cluster.runForMs(100);
    LogSettings logSettings = log(FIRST, topic).settings();
    int epoch = image().partition(partition(topic)).orElseThrow().epoch();
    for (NodeId node : cluster.voters()) {
      cluster.kill(node);
      try (var log =
          PartitionLog.open(
              LogFiles.standalone(cluster.disk(node), PartitionDirectories.name(topic, 0)),
              logSettings,
              0,
              epoch)) {
        writer.accept(log, epoch);
      }
      writeBack(node);
    }
    start();
  }

  /** Flushes all files, as the operating system does with the indexes of old records. */
  void writeBack(NodeId node) {
    for (String name : cluster.disk(node).files()) {
      try (DiskFile file = cluster.disk(node).open(name)) {
        file.flush();
      }
    }
  }

  /** Starts all brokers, and waits until they serve. */
  void start() {
    cluster.startAll();
    admin.awaitServing();
    image().topics().forEach(it -> admin.awaitLeader(new PartitionId(it.id(), 0)));
    cluster.runForMs(200);
  }

  /** Restarts all brokers, which empties their own caches. */
  void restart() {
    cluster.voters().forEach(cluster::stop);
    start();
  }

  /** Counts the costs of a task, which begins with empty page caches. */
  void measure(String name, Runnable task, Allowance... allowed) {
    evictPages();
    steps.measure(
        new Step(name, Set.of(allowed)),
        () -> {
          task.run();
          cluster.runForMs(50);
        });
    cluster.voters().forEach(it -> assertThat(cluster.sim(it).fatal()).isEmpty());
  }

  void evictPages() {
    cluster.voters().forEach(it -> cluster.disk(it).evictPages());
    cluster.alive().forEach(it -> NodeProbe.evictLoads(it.node()));
  }

  void configure(String key, Object value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value.toString());
    admin.execute(
        new Command.AlterConfigs(
            List.of(
                new Command.Alteration(
                    new Command.ConfigTarget.Topic(TOPIC), false, List.of(change))),
            false));
    await(
        key + " is set",
        () -> value.toString().equals(image().topic(TOPIC).orElseThrow().configs().get(key)));
  }

  void await(String what, BooleanSupplier condition) {
    long untilMs = cluster.scheduler().nowMs() + TIMEOUT_MS;
    while (!condition.getAsBoolean()) {
      assertThat(cluster.scheduler().nowMs()).as("the time until " + what).isLessThan(untilMs);
      cluster.runForMs(20);
    }
  }

  /** Returns the result of a step, or throws its failure. */
  <T> T await(Async<T> step) {
    var result = new SimClient.Pending<Supplier<T>>();
    step.run(
        it -> result.accept(() -> it),
        e ->
            result.accept(() -> {
              throw e;
            }));
    cluster.runUntil("a response", TIMEOUT_MS, result::isDone);
    return result.get().get();
  }

  ClusterImage image() {
    return admin.controller().image();
  }

  PartitionId partition(String topic) {
    return new PartitionId(image().topic(topic).orElseThrow().id(), 0);
  }

  PartitionId partition() {
    return partition(TOPIC);
  }

  NodeId leader() {
    return admin.awaitLeader(partition());
  }

  /** Returns the leader's log. */
  PartitionLog log() {
    return log(leader(), TOPIC);
  }

  /** Returns a log as soon as it is open. */
  PartitionLog log(NodeId node, String topic) {
    PartitionId id = partition(topic);
    Map<PartitionId, PartitionLog> logs = new HashMap<>();
    await(
        "the log is open",
        () -> {
          NodeProbe.eachLog(cluster.node(node), (each, log, _) -> logs.put(each, log));
          return logs.containsKey(id);
        });
    return Objects.requireNonNull(logs.get(id));
  }

  long wallMs() {
    return cluster.sim(FIRST).clock().wallMs();
  }
}
