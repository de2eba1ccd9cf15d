package io.dure.sim.sweep;

import io.dure.backup.MemoryBuckets;
import io.dure.base.Modified;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.StorageKeys;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.VerificationGuard;
import io.dure.metadata.PartitionImage;
import io.dure.runtime.partition.NodeProbe;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.api.Partitions.AppendOutcome;
import io.dure.runtime.partition.api.Partitions.Isolation;
import io.dure.runtime.partition.api.Partitions.Locate;
import io.dure.runtime.partition.api.Partitions.LocateOutcome;
import io.dure.runtime.settings.JournalSettings;
import io.dure.runtime.settings.NodeSettings;
import io.dure.sim.SimClient;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.Trace;
import io.dure.sim.Violation;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** The three brokers of a history or a case, and the requests that the sweep sends to them. */
final class Brokers {
  /** The broker that has every acknowledged record and restarts last. */
  static final NodeId HEALTHY = new NodeId(1);

  /** The broker that has every acknowledged record until a fault is applied to its disk. */
  static final NodeId VICTIM = new NodeId(2);

  /** The broker that stops early and lacks the newest records. */
  static final NodeId STALE = new NodeId(3);

  static final List<NodeId> ALL = List.of(HEALTHY, VICTIM, STALE);
  static final String TOPIC = "t";
  static final TopicId TOPIC_ID = new TopicId(new UUID(1, 1));
  static final List<PartitionId> PARTITIONS =
      List.of(new PartitionId(TOPIC_ID, 0), new PartitionId(TOPIC_ID, 1));

  /** Small files that are soon reused. Batches of more than 200 bytes bypass the journal. */
  private static final JournalSettings JOURNAL = new JournalSettings(48 << 10, 1, 400);

  private static final long WALL_CLOCK_BASE_MS = 1_700_000_000_000L;
  private static final long PROGRESS_MS = 20_000;
  private static final long APPEND_TIMEOUT_MS = 300;
  private static final long POLL_MS = 20;

  private final SimCluster cluster;
  private final Trace trace;
  private final boolean traced;
  private final Map<String, String> tracedStates = new HashMap<>();
  private final MemoryBuckets store = new MemoryBuckets();
  private final boolean isTiered;

  Brokers(long seed, Workload workload, Trace.Sink sink) {
    this.cluster = new SimCluster(seed, ALL.size(), 1);
    this.trace = new Trace(cluster.scheduler(), sink);
    this.traced = sink != Trace.DISCARD;
    this.isTiered = workload == Workload.TIERED;
    if (isTiered) {
      TierStore.attach(cluster, store, trace);
    }
  }

  /** Returns the objects of the backup, by their URLs. */
  Map<String, byte[]> objects() {
    return store.objects;
  }

  /** Returns the offset below which a broker's records must be only in the store. */
  long localStart(NodeId broker, PartitionId partition) {
    if (!isTiered) {
      return 0;
    }
    return this.<Optional<Partitions.LogSummary>>call(
            done -> partitions(broker).describeLog(partition, Runnable::run, done))
        .map(Partitions.LogSummary::start)
        .orElse(0L);
  }

  /** Sets the settings of the brokers that start from now on. */
  void configure(SimNode.Tuning tuning) {
    cluster.withTuning(settings ->
        tuning.apply(
            Modified.of(settings)
                .with(NodeSettings::journal, JOURNAL)
                .with(StorageKeys.SNAPSHOT_RECORDS, 20)
                .with(StorageKeys.COMPACTION_CHECK_MS, 200L)
                .with(StorageKeys.SCRUB_INTERVAL_MS, 6_000L)
                .get()));
  }

  SimCluster cluster() {
    return cluster;
  }

  long nowMs() {
    return cluster.scheduler().nowMs();
  }

  long wallMs() {
    return WALL_CLOCK_BASE_MS + nowMs();
  }

  List<NodeId> running() {
    return cluster.alive().stream().map(SimNode::id).toList();
  }

  /** Starts a broker. A fatal error of the broker is a violation. */
  void start(NodeId id) {
    log(id + " starts");
    SimNode node = cluster.start(id);
    node.afterEachTurn(traced ? () -> traceReplicas(node) : () -> {});
    node.onFatal(() -> {
      throw new Violation(id + " stopped: " + node.fatal().orElseThrow());
    });
  }

  void kill(NodeId id) {
    log(id + " is killed");
    cluster.kill(id);
  }

  void stop(NodeId id) {
    log(id + " is stopped");
    cluster.stop(id);
  }

  void log(String what) {
    trace.log("sweep", () -> what);
  }

  private void traceReplicas(SimNode node) {
    String name = "n" + node.id().value();
    NodeProbe.each(
        node.node(),
        replica -> {
          String state =
              "%s: epoch %d, joined %d, end %d, committed %d%s"
                  .formatted(
                      replica.directory(),
                      replica.epoch(),
                      replica.joinedEpoch(),
                      replica.log().endOffset(),
                      replica.highWatermark(),
                      replica.ledEpoch() < 0 ? "" : ", leader");
          if (!state.equals(tracedStates.put(name + replica.directory(), state))) {
            trace.log(name, () -> state);
          }
        });
  }

  /** Runs the cluster until the condition is true. A timeout is a violation. */
  void await(String what, BooleanSupplier condition) {
    long deadlineMs = nowMs() + PROGRESS_MS;
    for (long pauseMs = 1; !condition.getAsBoolean(); pauseMs = Math.min(2 * pauseMs, 200)) {
      if (nowMs() > deadlineMs) {
        throw new Violation("no progress within %d ms: %s".formatted(PROGRESS_MS, what));
      }
      cluster.runForMs(pauseMs);
    }
  }

  /** Sends a request and runs the cluster until the response arrives. */
  <T> T call(Consumer<Consumer<T>> request) {
    var response = new SimClient.Pending<T>();
    request.accept(response);
    cluster.runUntil("a response", PROGRESS_MS, response::isDone);
    return response.get();
  }

  /** Sends a command to the controller until one has committed it. */
  void command(Command command) {
    await(
        "a controller commits " + command,
        () ->
            running().stream()
                .map(cluster::node)
                .filter(node -> node.metadata().controllerHere())
                .anyMatch(node ->
                    this.<Optional<CommandResult>>call(
                            done -> node.command(command, Runnable::run, done))
                        .isPresent()));
  }

  Partitions partitions(NodeId broker) {
    return cluster.node(broker).partitions();
  }

  LocateOutcome locate(NodeId broker, PartitionId partition, Locate what) {
    return call(done -> partitions(broker).locate(partition, what, -1, Runnable::run, done));
  }

  /** Returns true if the broker leads the partition and accepts requests for it. */
  boolean leads(NodeId broker, PartitionId partition) {
    Optional<NodeId> appointed =
        cluster.node(broker).image().partition(partition).flatMap(PartitionImage::leader);
    return appointed.equals(Optional.of(broker))
        && locate(broker, partition, new Locate.Latest(Isolation.READ_UNCOMMITTED))
            instanceof LocateOutcome.Found;
  }

  Optional<NodeId> leader(PartitionId partition) {
    return running().stream().filter(broker -> leads(broker, partition)).findFirst();
  }

  AppendOutcome append(
      NodeId broker, PartitionId partition, ByteBuffer batch, VerificationGuard guard) {
    ByteBuffer copy = ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
    return call(done ->
        partitions(broker).append(partition, copy, -1, guard, deadlineMs(), Runnable::run, done));
  }

  AppendOutcome appendMarker(NodeId broker, PartitionId partition, TxnMarker marker) {
    return call(done ->
        partitions(broker).appendMarker(partition, marker, -1, deadlineMs(), Runnable::run, done));
  }

  private long deadlineMs() {
    return nowMs() + APPEND_TIMEOUT_MS;
  }

  /** Waits until all running brokers serve and all their replicas are complete. */
  void awaitComplete() {
    await(
        "all brokers serve and all replicas are complete",
        () ->
            running().stream()
                .map(cluster::node)
                .allMatch(node ->
                    node.isServing() && !NodeProbe.hasFailed(node) && NodeProbe.isComplete(node)));
  }

  /** Waits until the broker, which must be the preferred leader, leads the partition. */
  void electPreferred(NodeId broker, PartitionId partition) {
    var only = List.of(new Command.PartitionRef(TOPIC, partition.index()));
    await(
        broker + " leads " + name(partition),
        () -> {
          if (!leads(broker, partition)) {
            command(new Command.ElectLeaders(false, Optional.of(only)));
            cluster.runForMs(POLL_MS);
          }
          return leads(broker, partition);
        });
  }

  /** Returns the name of the partition, which is also the name of its directory. */
  static String name(PartitionId partition) {
    return TOPIC + "-" + partition.index();
  }
}
