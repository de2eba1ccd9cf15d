package io.dure.sim.backup;

import io.dure.backup.MemoryBuckets;
import io.dure.backup.format.Keys;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.Setting;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.backup.RestoreImage;
import io.dure.model.PartitionBackup;
import io.dure.model.RestoreOptions;
import io.dure.rpc.BackupAdminRequest;
import io.dure.rpc.TypedRequest;
import io.dure.runtime.loop.Async;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimScheduler;
import io.dure.sim.Trace;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Complete brokers without random faults. After the first restore point, they take one only on
 * request.
 */
final class ScriptedCluster {
  static final long RETENTION_MS = 2_000;
  static final long RESERVE_BYTES = 200_000;
  private static final long TIMEOUT_MS = 20_000;

  final SimCluster cluster;
  final FaultyStore store;
  final CompleteBrokers brokers;
  final Client client;
  final SimClient admin;

  private final List<Runnable> paused = new ArrayList<>();
  private final Map<NodeId, Map<String, String>> startupSettings = new HashMap<>();
  private BiPredicate<NodeId, TypedRequest<?>> pauses = (_, _) -> false;

  /** Creates a cluster whose nodes have not started. */
  ScriptedCluster(long seed, int nodes, MemoryBuckets objects) {
    cluster = new SimCluster(seed, nodes, 1);
    SimScheduler scheduler = cluster.scheduler();
    store =
        new FaultyStore(
            objects, scheduler, cluster.rng().split(), new Trace(scheduler, Trace.DISCARD));
    brokers = new CompleteBrokers(scheduler, cluster.rng().split());
    brokers.setStore(store);
    brokers.attachTo(cluster);
    brokers.setDispatch((to, request, send) -> {
      if (pauses.test(to, request)) {
        paused.add(send);
      } else {
        send.run();
      }
    });
    cluster
        .withTuning(settings ->
            Modified.of(settings)
                .with(StorageKeys.RETENTION_CHECK_MS, 100L)
                .with(StorageKeys.DISK_RESERVE_BYTES, RESERVE_BYTES)
                .with(StorageKeys.COMPACTION_CHECK_MS, 50L)
                .get())
        .withSettings(this::settingsOf);
    client = new Client(brokers);
    admin = new SimClient(cluster);
  }

  static ScriptedCluster of(int nodes) {
    return new ScriptedCluster(1, nodes, new MemoryBuckets()).start();
  }

  ScriptedCluster start() {
    cluster.startAll();
    admin.awaitServing();
    await("the first point", () -> !points().isEmpty());
    return this;
  }

  private Map<String, String> settingsOf(NodeId node) {
    Map<String, String> all = new HashMap<>(CompleteBrokers.FEW_COORDINATORS);
    all.putAll(
        new BackupProfile(3_600_000, RETENTION_MS, 60_000, 8_000, 0, 0, FaultyStore.Faults.NONE)
            .settings());
    all.putAll(startupSettings.getOrDefault(node, Map.of()));
    return all;
  }

  /** Restarts these nodes together, with another value of a startup setting. */
  void restartWith(Setting<?> setting, Object value, List<NodeId> nodes) {
    nodes.forEach(cluster::stop);
    for (NodeId node : nodes) {
      startupSettings
          .computeIfAbsent(node, _ -> new HashMap<>())
          .put(setting.key(), value.toString());
      cluster.start(node);
    }
    admin.awaitServing();
  }

  ClusterImage image() {
    return admin.controller().image();
  }

  /** Returns the controller for 0, and otherwise one of the other nodes. */
  NodeId node(int index) {
    NodeId controller = admin.controller().metadata().leader().orElseThrow();
    return cluster.voters().stream()
        .sorted(Comparator.comparing(it -> !it.equals(controller)))
        .toList()
        .get(index);
  }

  /** Creates a topic with one partition and small segments. The first replica is its leader. */
  void create(String name, Map<String, String> settings, NodeId... replicas) {
    Map<String, Optional<String>> all = new TreeMap<>();
    all.put("internal.segment.bytes", Optional.of("100"));
    settings.forEach((key, value) -> all.put(key, Optional.of(value)));
    var topic =
        new Command.NewTopic(
            new TopicId(new UUID(cluster.rng().nextLong(), cluster.rng().nextLong())),
            name,
            -1,
            -1,
            List.of(new Command.Assignment(0, List.of(replicas))),
            all);
    admin.execute(new Command.CreateTopics(List.of(topic), false));
    admin.awaitLeader(new PartitionId(topic.id(), 0));
    cluster.runForMs(20);
  }

  void create(String name, NodeId... replicas) {
    create(name, Map.of(), replicas);
  }

  void configure(String topic, String key, String value) {
    var change = new Command.ConfigChange(key, Command.Change.SET, value);
    var target = new Command.ConfigTarget.Topic(topic);
    admin.execute(
        new Command.AlterConfigs(
            List.of(new Command.Alteration(target, false, List.of(change))), false));
    long end = image().endOffset();
    await(
        "the new setting on all brokers",
        () ->
            cluster.alive().stream()
                .allMatch(it -> it.isFrozen() || it.node().image().endOffset() >= end));
  }

  /** Reorders the replicas of a topic, and makes the first its leader. */
  void electFirstOf(String topic, NodeId... replicas) {
    var reordered = new Command.Reassignment(topic, 0, Optional.of(List.of(replicas)));
    admin.execute(new Command.AlterReassignments(List.of(reordered), false));
    admin.execute(new Command.ElectLeaders(false, Optional.empty()));
    await(
        "another leader",
        () ->
            image()
                .partition(partition(topic))
                .orElseThrow()
                .leader()
                .equals(Optional.of(replicas[0])));
  }

  PartitionId partition(String topic) {
    return new PartitionId(image().topic(topic).orElseThrow().id(), 0);
  }

  /** Writes one batch for each {@code KEY=VALUE}, or a tombstone for a key alone. */
  void produce(String topic, String... records) {
    produce(Optional.empty(), topic, records);
  }

  void produce(Optional<Client.Producer> producer, String topic, String... records) {
    for (String record : records) {
      String[] parts = record.split("=", 2);
      Optional<String> value = parts.length == 2 ? Optional.of(parts[1]) : Optional.empty();
      Supplier<BatchBuilder> batch =
          () -> Client.add(new BatchBuilder(), parts[0], value, wallMs());
      call(() -> client.produce(topic, partition(topic), batch.get(), producer));
    }
  }

  void deleteRecords(String topic, long offset) {
    call(() -> client.deleteRecords(topic, partition(topic), offset));
  }

  /** Repeats a step until it succeeds. */
  <T> T call(Supplier<Async<T>> step) {
    List<T> results = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    while (results.isEmpty()) {
      int before = failures.size();
      if (before == 100) {
        throw new AssertionError(failures.getLast());
      }
      cluster.runForMs(before == 0 ? 0 : 50);
      step.get().run(results::add, e -> failures.add(e.text()));
      await("a response", () -> !results.isEmpty() || failures.size() > before);
    }
    return results.getFirst();
  }

  void await(String what, BooleanSupplier condition) {
    long untilMs = cluster.scheduler().nowMs() + TIMEOUT_MS;
    while (!condition.getAsBoolean()) {
      if (cluster.scheduler().nowMs() > untilMs) {
        throw new AssertionError("timed out waiting for " + what);
      }
      cluster.runForMs(2);
    }
  }

  /** Holds back the matching requests of the backup from now on. */
  void pause(BiPredicate<NodeId, TypedRequest<?>> which) {
    pauses = which;
  }

  /** Waits until a request is held back, and the others have been handled. */
  void awaitPause() {
    await("a paused request", this::isPaused);
    cluster.runForMs(10);
  }

  boolean isPaused() {
    return !paused.isEmpty();
  }

  /** Sends the requests that are held back, and continues to pause others. */
  void step() {
    paused.forEach(Runnable::run);
    paused.clear();
  }

  void resume() {
    pauses = (_, _) -> false;
    step();
  }

  String url() {
    return BackupProfile.URL + "/" + image().clusterIdText();
  }

  long wallMs() {
    return 1_700_000_000_000L + cluster.scheduler().nowMs();
  }

  List<Long> points() {
    return Keys.points(store.objects().open(url()));
  }

  StoredPoint read(long timeMs) {
    return StoredPoint.read(store.objects(), url(), timeMs);
  }

  /** Requests a point, and returns a time that it will not precede. */
  long requestPoint(boolean full, boolean takeOver) {
    return call(() -> brokers.call(new BackupAdminRequest.CreateRestorePoint(full, takeOver)))
        .requestedMs();
  }

  long requestPoint() {
    return requestPoint(false, false);
  }

  boolean hasPoint(long requestedMs) {
    return points().stream().anyMatch(it -> it >= requestedMs);
  }

  /** Waits for a point, and for the expiry that follows it. */
  StoredPoint awaitPoint(long requestedMs) {
    await("a point", () -> hasPoint(requestedMs));
    StoredPoint point = read(points().getLast());
    cluster.runForMs(50);
    return point;
  }

  StoredPoint point() {
    return awaitPoint(requestPoint());
  }

  /** Returns the values that a {@code read_committed} consumer would get after a restore. */
  static List<String> valuesIn(StoredPoint point, String topic) {
    PartitionBackup range = point.range(topic, 0);
    return point.records(topic, 0).visible(range.start(), range.end()).stream()
        .map(it -> RecordLog.text(it.value()))
        .toList();
  }

  void restore(StoredPoint point, RestoreOptions options) {
    var request = new BackupAdminRequest.RestoreBackup(point.ref(), options, false);
    Optional<UUID> id = call(() -> brokers.call(request)).id();
    await(
        "the start of the restore",
        () -> image().backup().restore().map(RestoreImage::id).equals(id));
  }

  void awaitRestore() {
    await("the end of the restore", () -> image().backup().runningRestore().isEmpty());
    cluster.runForMs(20);
  }
}
