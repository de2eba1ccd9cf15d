package io.dure.sim.combined;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.broker.NodeCluster;
import io.dure.broker.request.ClientAddresses;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.state.TopicNames;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.runtime.Node;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimCluster;
import io.dure.sim.SimNode;
import io.dure.sim.SimRng;
import io.dure.sim.Violation;
import io.dure.sim.backup.BackupProfile;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.ObservedLogs;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One cluster whose brokers have all features, and everything that it has committed. */
final class Site {
  private static final MirrorTiming TIMING = new MirrorTiming(200, 600, 50, 100, 1_000, 200);
  private static final long SMALL_CACHE_BYTES = 4_000;
  private static final long COMMAND_RETRY_MS = 300;

  final String name;
  final CompleteBrokers brokers;
  final FaultyStore store;
  private final Run run;
  private final SimRng rng;
  private final SimCluster cluster;
  private final ObservedLogs logs = new ObservedLogs();

  /** The IDs of the applications' topics, also while they are deleted. */
  private final Map<String, TopicId> topicIds = new HashMap<>();

  private final Set<TopicId> internalIds = new HashSet<>();
  private final Set<SourceLink.Channel> blockedChannels = EnumSet.noneOf(SourceLink.Channel.class);
  private final Map<Long, Long> pointsStoredNs = new HashMap<>();
  private ClusterImage image = ClusterImage.EMPTY;
  private boolean isDestroyed;

  /**
   * @param source the cluster that a mirror of this one can reach
   */
  Site(Run run, String name, int nodes, Optional<Site> source) {
    this.run = run;
    this.name = name;
    rng = run.rng().split();
    store = new FaultyStore(run.store(), run.scheduler(), rng.split(), run.trace());
    store.setFaults(run.profile().backup().faults());
    store.onChange(this::onStoreChange);
    brokers = new CompleteBrokers(run.scheduler(), rng.split());
    brokers.setStore(store);
    brokers.setSource(_ -> new SiteLink(source.orElseThrow(), blockedChannels), TIMING);
    if (run.profile().hasSmallCache()) {
      brokers.limitCache(SMALL_CACHE_BYTES);
    }
    cluster =
        new SimCluster(run.scheduler(), rng.nextLong(), nodes, 1 + rng.below(2))
            .withSettings(_ -> run.profile().brokerSettings())
            .withSetup(this::onStart);
  }

  private void onStart(SimNode sim) {
    Node node = sim.node();
    brokers.onStart(
        sim,
        NodeCluster.of(sim.id(), node, sim.clock(), rng.split(), ClientAddresses.SINGLE_LISTENER));
    node.onImage(_ -> onImage(node.completeImage()));
    sim.afterEachTurn(() -> observe(sim));
    sim.onFatal(() ->
        run.scheduler()
            .afterUs(
                0,
                () -> {
                  throw new Violation("a broker stops: " + sim.fatal().orElseThrow());
                }));
  }

  private void onImage(ClusterImage next) {
    if (next.endOffset() > image.endOffset()) {
      image = next;
      for (TopicImage topic : next.forClients().topics()) {
        if (TopicNames.isInternal(topic.name())) {
          internalIds.add(topic.id());
        } else {
          topicIds.put(topic.name(), topic.id());
        }
      }
    }
  }

  private void observe(SimNode sim) {
    if (brokers.throttledResponses() > 0) {
      run.coverage().count(Feature.QUOTAS);
    }
    if (!sim.isDead()) {
      NodeProbe.eachLog(
          sim.node(),
          (id, log, highWatermark) -> {
            if (!internalIds.contains(id.topic())) {
              logs.visit(id, log, highWatermark);
            }
          });
    }
  }

  private void onStoreChange(FaultyStore.Change change) {
    String prefix = url() + "/" + Keys.POINTS;
    if (change.isPut() && change.url().startsWith(prefix)) {
      long timeMs = Keys.pointTimeMs(change.url().substring(prefix.length())).orElseThrow();
      pointsStoredNs.put(timeMs, run.nowNs());
      if (point(timeMs).topics().stream()
          .filter(it -> it.kind() == RestorePoint.Kind.USER)
          .anyMatch(it -> it.partitions().getFirst().end() > 0)) {
        run.coverage().count(Feature.BACKUPS);
      }
    }
  }

  void start() {
    log(() -> "starts with " + nodes());
    cluster.startAll();
    awaitHealthy();
  }

  /** Kills all brokers permanently. */
  void destroy() {
    log(() -> "is destroyed");
    isDestroyed = true;
    cluster.alive().forEach(SimNode::die);
  }

  /** Kills, powers off or freezes a broker for a random time, unless it is down already. */
  void crash(NodeId node) {
    SimNode sim = cluster.sim(node);
    if (sim.isDead() || sim.isFrozen()) {
      return;
    }
    if (rng.below(3) > 0) {
      restart(node);
    } else {
      log(() -> node + " freezes");
      sim.freeze();
      run.scheduler().afterMs(rng.between(100, 1_500), sim::thaw);
    }
  }

  /** Kills or powers off a running broker, and starts it again after a random time. */
  void restart(NodeId node) {
    if (rng.below(2) == 0) {
      log(() -> node + " is killed");
      cluster.kill(node);
    } else {
      log(() -> node + " loses power");
      cluster.powerOff(node);
    }
    run.scheduler()
        .afterMs(
            rng.between(10, 500),
            () -> {
              if (!isDestroyed) {
                log(() -> node + " restarts");
                cluster.start(node);
              }
            });
  }

  /** In one of three cases, crashes a random broker within this time. */
  void mayCrashWithin(long ms) {
    if (rng.below(3) == 0) {
      run.scheduler().afterMs(rng.between(0, ms), () -> crash(rng.pick(nodes())));
    }
  }

  /** Makes the further requests of a mirror on this channel fail. */
  void block(SourceLink.Channel channel) {
    log(() -> "loses the connections for " + channel);
    blockedChannels.add(channel);
  }

  void awaitHealthy() {
    run.await(
        "all brokers of " + name + " are serving",
        () ->
            nodes().stream()
                .map(cluster::sim)
                .allMatch(it -> !it.isDead() && !it.isFrozen() && it.node().isServing()));
  }

  /** Repeats a command until the metadata satisfies a condition. */
  void ensure(Command command, Predicate<ClusterImage> condition) {
    log(command::toString);
    List<CommandResult> results = new ArrayList<>();
    long[] dueMs = {0};
    run.await(
        () -> command + ": " + results.stream().distinct().toList(),
        run.timeoutMs(),
        () -> {
          boolean isDone = condition.test(image.forClients());
          if (!isDone && run.scheduler().nowMs() >= dueMs[0] && send(command, results::add)) {
            dueMs[0] = run.scheduler().nowMs() + COMMAND_RETRY_MS;
          }
          return isDone;
        });
  }

  /** Sends a command once, and returns false if there is no controller. */
  boolean send(Command command, Consumer<CommandResult> done) {
    Optional<SimNode> controller =
        cluster.alive().stream()
            .filter(it -> !it.isFrozen() && it.node().metadata().controllerHere())
            .findFirst();
    controller.ifPresent(
        it -> it.node().command(command, Runnable::run, result -> result.ifPresent(done)));
    return controller.isPresent();
  }

  List<NodeId> nodes() {
    return cluster.voters();
  }

  static Endpoint endpointOf(NodeId node) {
    return new Endpoint("node" + node.value(), 9092);
  }

  Optional<CompleteBrokers.Broker> brokerAt(Endpoint address) {
    return brokers.alive().stream()
        .filter(it -> endpointOf(it.sim().id()).equals(address))
        .findFirst();
  }

  /** Returns the newest metadata that any node has published. */
  ClusterImage image() {
    return image.forClients();
  }

  boolean hasAllTopics() {
    return topicIds.keySet().containsAll(run.profile().topics());
  }

  PartitionId idOf(Partition partition) {
    return new PartitionId(
        Objects.requireNonNull(topicIds.get(partition.topic())), partition.index());
  }

  NodeId awaitLeader(Partition partition) {
    Supplier<Optional<NodeId>> leader =
        () -> image.partition(idOf(partition)).flatMap(PartitionImage::leader);
    run.await(partition + " has a leader", () -> leader.get().isPresent());
    return leader.get().orElseThrow();
  }

  /** Returns the committed records, including those that have been compacted or offloaded. */
  RecordLog committed(Partition partition) {
    return logs.of(idOf(partition));
  }

  /** Returns the first offset that a running broker has on its disk, or 0 if none has the log. */
  long localStart(Partition partition) {
    PartitionId wanted = idOf(partition);
    List<Long> starts = new ArrayList<>();
    for (SimNode sim : cluster.alive()) {
      NodeProbe.eachLog(
          sim.node(),
          (id, log, _) -> {
            if (id.equals(wanted)) {
              starts.add(log.startOffset());
            }
          });
    }
    return starts.stream().min(Long::compare).orElse(0L);
  }

  /** Returns the location of this cluster's backup. */
  String url() {
    return BackupProfile.URL + "/" + image.clusterIdText();
  }

  /** Returns the restore points in the store, oldest first. */
  List<RestorePoint> points() {
    return Keys.points(run.store().open(url())).stream().map(this::point).toList();
  }

  private RestorePoint point(long timeMs) {
    return RestorePoint.read(run.store().open(url()), timeMs);
  }

  long storedNs(RestorePoint point) {
    return Objects.requireNonNull(pointsStoredNs.get(point.timeMs()));
  }

  void log(Supplier<String> event) {
    run.trace().log(name, event);
  }
}
