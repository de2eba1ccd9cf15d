package io.dure.sim.backup;

import static io.dure.sim.Violation.require;

import io.dure.backup.format.Keys;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.NodeCluster;
import io.dure.config.BackupKeys;
import io.dure.config.Feature;
import io.dure.controller.api.Command;
import io.dure.rpc.BackupAdminRequest;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Simulation;
import io.dure.sim.Trace;
import io.dure.sim.broker.BrokerCluster;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.FaultyStore;
import io.dure.sim.store.StoreContents;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A cluster with faults and a backup, and everything that it has ever committed. */
final class Deployment extends BrokerCluster {
  static final long TIMEOUT_MS = 60_000;

  final BackupProfile profile;
  final HealthWatch health;
  final SizeLimits sizes = new SizeLimits(this);
  private final Trace trace;
  private final List<Runnable> turnChecks = new ArrayList<>();
  private final Map<PartitionId, FormerLog> formerLogs = new HashMap<>();
  private final Map<NodeId, String> roots = new HashMap<>();
  private final Map<String, Long> counts = new TreeMap<>();
  private String root = BackupProfile.URL;

  /** The records of a partition up to an epoch, before some of them were lost. */
  private record FormerLog(int epoch, RecordLog log) {}

  Deployment(
      FaultyCluster cluster,
      StoreContents contents,
      BackupProfile profile,
      SimRng rng,
      Trace.Sink sink) {
    super(cluster, contents, rng, new Trace(cluster.scheduler(), sink));
    this.profile = profile;
    trace = new Trace(scheduler, sink);
    store.setLatency(FaultyStore.Latency.pick(rng));
    cluster.configure(profile.settings());
    health = new HealthWatch(this);
  }

  void start() {
    cluster.start(this);
    health.start();
  }

  /** Returns the {@code backup.url} with which a node starts now. */
  String root() {
    return root;
  }

  void setRoot(String next) {
    root = next;
    cluster.configure(Map.of(BackupKeys.URL.key(), next));
  }

  /** Returns the nodes whose last process has started with an earlier {@code backup.url}. */
  List<NodeId> nodesWithAnotherRoot() {
    return cluster.nodes().stream().filter(it -> !root.equals(roots.get(it))).toList();
  }

  /**
   * Makes the cluster begin at an earlier {@code dure.version}, and finalizes it after this time.
   */
  void postponeFinalization(long ms) {
    count("runs that begin at an earlier dure.version");
    cluster.beginAtLevel(Feature.LOWEST_DURE_VERSION);
    scheduler.afterMs(ms, this::finalizeUpgrade);
  }

  void count(String event) {
    count(event, 1);
  }

  void count(String event, long times) {
    counts.merge(event, times, Long::sum);
  }

  /** Returns the statistics of the run, with these counters and those of {@link #count}. */
  Simulation.Stats stats(Map<String, Long> others) {
    others.forEach(this::count);
    return cluster.stats(counts);
  }

  /** Begins the faults of the store, and delays the backup's requests between brokers. */
  void beginBackupFaults() {
    store.setFaults(profile.faults());
    brokers.setDispatch((to, request, send) -> {
      long maxUs = rng.chance(5) ? 1_300_000 : rng.chance(300) ? 1_000 * profile.maxStepMs() : 1;
      scheduler.afterUs(
          rng.between(0, maxUs),
          () -> {
            log(() -> request.getClass().getSimpleName() + " is sent to " + to);
            send.run();
          });
    });
  }

  void endBackupFaults() {
    log(() -> "the faults of the backup end");
    store.setFaults(FaultyStore.Faults.NONE);
    brokers.setDispatch((_, _, send) -> send.run());
  }

  @Override
  public void onStart(SimNode sim, NodeCluster view) {
    roots.put(sim.id(), root);
    super.onStart(sim, view);
  }

  static boolean isCompacted(Map<String, String> settings) {
    return "compact".equals(settings.get("cleanup.policy"));
  }

  @Override
  public void afterTurn(SimNode sim) {
    super.afterTurn(sim);
    if (!sim.isDead()) {
      NodeProbe.eachLog(sim.node(), sizes);
      turnChecks.forEach(Runnable::run);
    }
  }

  void afterEachTurn(Runnable check) {
    turnChecks.add(check);
  }

  /** Returns the records that a chunk of this leader epoch has been read from. */
  RecordLog committed(PartitionId partition, int epoch) {
    return Optional.ofNullable(formerLogs.get(partition))
        .filter(it -> epoch <= it.epoch())
        .map(FormerLog::log)
        .orElseGet(() -> committed(partition));
  }

  /** Records that the leaders after this epoch lack the records from {@code end} on. */
  void loseRecords(PartitionId partition, int epoch, long end) {
    formerLogs.put(partition, new FormerLog(epoch, committed(partition).truncateTo(end)));
  }

  /** Returns the chunk with this URL, if it is one. */
  static Optional<Keys.ChunkKey> chunkAt(String url) {
    return Keys.chunk(url.substring(url.indexOf("/" + Keys.LOGS) + 1));
  }

  void requestPoint(boolean full, boolean takeOver) {
    brokers.call(new BackupAdminRequest.CreateRestorePoint(full, takeOver)).run(_ -> {}, _ -> {});
  }

  PartitionId partition(String topic, int index) {
    return new PartitionId(image().forClients().topic(topic).orElseThrow().id(), index);
  }

  String url() {
    return root + "/" + image().clusterIdText();
  }

  long wallMs() {
    return 1_700_000_000_000L + scheduler.nowMs();
  }

  void send(Command command) {
    log(command::toString);
    cluster.controller().ifPresent(it -> it.node().command(command, Runnable::run, _ -> {}));
  }

  void requestTopic(String name, int partitions, int replicas, Map<String, String> settings) {
    Map<String, Optional<String>> all = new TreeMap<>();
    all.put("internal.segment.bytes", Optional.of(Integer.toString(profile.segmentBytes())));
    settings.forEach((key, value) -> all.put(key, Optional.of(value)));
    var id = new TopicId(new UUID(rng.nextLong(), rng.nextLong()));
    var topic = new Command.NewTopic(id, name, partitions, replicas, List.of(), all);
    send(new Command.CreateTopics(List.of(topic), false));
  }

  void createTopic(String name, int partitions, Map<String, String> settings) {
    createTopic(name, partitions, 3, settings);
  }

  void createTopic(String name, int partitions, int replicas, Map<String, String> settings) {
    await(
        name + " is created",
        () -> {
          if (image().topic(name).isEmpty()) {
            requestTopic(name, partitions, replicas, settings);
          }
          return image().topic(name).isPresent();
        });
  }

  /** Waits for a condition. After a timeout, the violation includes the backup's status. */
  void await(String what, BooleanSupplier condition) {
    await(what, TIMEOUT_MS, condition);
  }

  void await(String what, long limitMs, BooleanSupplier condition) {
    cluster.await(() -> what + "; " + status(), limitMs, condition);
  }

  private String status() {
    List<Object> outcome = new ArrayList<>();
    brokers.call(new BackupAdminRequest.DescribeBackup()).run(outcome::add, outcome::add);
    scheduler.runForMs(2_000);
    return outcome.toString();
  }

  void log(Supplier<String> event) {
    trace.log("backup", event);
  }

  static void requireEqual(Object expected, Object found, String rule, Object subject) {
    require(
        expected.equals(found),
        rule,
        () -> "%s has %.1500s instead of %.1500s".formatted(subject, found, expected));
  }
}
