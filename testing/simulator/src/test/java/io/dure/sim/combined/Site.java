package io.dure.sim.combined;

import io.dure.backup.format.Keys;
import io.dure.backup.format.RestorePoint;
import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.TopicId;
import io.dure.config.Scope;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.mirror.core.MirrorTiming;
import io.dure.mirror.link.SourceLink;
import io.dure.runtime.partition.NodeProbe;
import io.dure.sim.SimNode;
import io.dure.sim.backup.BackupProfile;
import io.dure.sim.broker.BrokerCluster;
import io.dure.sim.broker.BrokerLink;
import io.dure.sim.broker.CompleteBrokers;
import io.dure.sim.broker.RecordLog;
import io.dure.sim.node.FaultyCluster;
import io.dure.sim.store.FaultyStore;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** One cluster whose brokers have all features, and everything that it has committed. */
final class Site extends BrokerCluster {
  private static final MirrorTiming TIMING = new MirrorTiming(200, 600, 50, 100, 1_000, 200);
  private static final long SMALL_CACHE_BYTES = 4_000;
  private static final long COMMAND_RETRY_MS = 300;

  final String name;
  private final Run run;

  /** The IDs of the applications' topics, also while they are deleted. */
  private final Map<String, TopicId> topicIds = new HashMap<>();

  private final Set<SourceLink.Channel> blockedChannels = EnumSet.noneOf(SourceLink.Channel.class);
  private final Map<Long, Long> pointsStoredNs = new HashMap<>();
  private boolean hasFaults;
  private boolean isDestroyed;

  /**
   * @param source the cluster that a mirror of this one can reach
   */
  Site(Run run, String name, FaultyCluster cluster, Optional<Site> source) {
    super(cluster, run.store(), run.rng().split(), run.trace());
    this.run = run;
    this.name = name;

    store.setFaults(run.profile().backup().faults());
    store.onChange(this::onStoreChange);

    brokers.setSource(_ -> linkTo(source.orElseThrow()), TIMING);
    if (run.profile().hasSmallCache()) {
      brokers.limitCache(SMALL_CACHE_BYTES);
    }
    cluster.configure(run.profile().brokerSettings());
    cluster.configure(run.settings().subset(Scope.NODE));
    onImage(() -> clientImage().topics().forEach(it -> topicIds.put(it.name(), it.id())));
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
    cluster.start(this);
    awaitHealthy();
  }

  /** Kills all brokers permanently. */
  void destroy() {
    log(() -> "is destroyed");
    isDestroyed = true;
    cluster.destroy();
  }

  /** Injects all kinds of faults for this time, unless such a phase is already running. */
  void injectFaults(long ms) {
    if (!hasFaults && !isDestroyed) {
      hasFaults = true;
      cluster.beginFaults();
      scheduler.afterMs(ms, () -> cluster.endFaults(() -> hasFaults = false));
    }
  }

  /** In some cases, disturbs the following step as severely as the run allows. */
  void mayFailWithin(long ms) {
    if (run.profile().hasFaults() && rng.below(2) == 0) {
      injectFaults(ms + rng.between(100, 1_200));
    } else {
      mayCrashWithin(ms);
    }
  }

  /** In one of three cases, crashes a random broker within this time. */
  void mayCrashWithin(long ms) {
    if (rng.below(3) == 0) {
      scheduler.afterMs(rng.between(0, ms), () -> cluster.crash(rng.pick(nodes())));
    }
  }

  /** Makes the further requests of a mirror on this channel fail. */
  void block(SourceLink.Channel channel) {
    log(() -> "loses the connections for " + channel);
    blockedChannels.add(channel);
  }

  /** Waits until the faults have ended, and all brokers serve with the current metadata. */
  void awaitHealthy() {
    long metadataEnd = image().endOffset();
    Predicate<SimNode> isHealthy =
        it ->
            !it.isFrozen()
                && it.node().isServing()
                && !it.node().diskIsLow()
                && it.node().image().endOffset() >= metadataEnd;
    run.await(
        "all brokers of " + name + " are serving",
        () ->
            !hasFaults
                && nodes().stream()
                    .allMatch(it -> cluster.process(it).filter(isHealthy).isPresent()));
  }

  /** Repeats a command until the metadata satisfies a condition. */
  void ensure(Command command, Predicate<ClusterImage> condition) {
    ensure(command, new ArrayList<>(), condition);
  }

  /** Like {@link #ensure(Command, Predicate)}, and collects the controller's responses. */
  void ensure(Command command, List<CommandResult> results, Predicate<ClusterImage> condition) {
    log(command::toString);
    long[] dueMs = {0};
    run.await(
        () -> command + ": " + results.stream().distinct().toList(),
        run.timeoutMs(),
        () -> {
          boolean isDone = condition.test(clientImage());
          if (!isDone && run.scheduler().nowMs() >= dueMs[0] && send(command, results::add)) {
            dueMs[0] = run.scheduler().nowMs() + COMMAND_RETRY_MS;
          }
          return isDone;
        });
  }

  /** Sends a command once, and returns false if there is no controller. */
  private boolean send(Command command, Consumer<CommandResult> done) {
    Optional<SimNode> controller = cluster.controller();
    controller.ifPresent(
        it -> it.node().command(command, Runnable::run, result -> result.ifPresent(done)));
    return controller.isPresent();
  }

  List<NodeId> nodes() {
    return cluster.nodes();
  }

  static Endpoint endpointOf(NodeId node) {
    return new Endpoint("node" + node.value(), 9092);
  }

  /** Ignores the port, which can change at a restart, so that bootstrap addresses stay valid. */
  Optional<CompleteBrokers.Broker> brokerAt(Endpoint address) {
    return brokers.alive().stream()
        .filter(it -> it.sim().endpoint().host().equals(address.host()))
        .findFirst();
  }

  /** Returns the newest metadata as clients see it. */
  ClusterImage clientImage() {
    return image().forClients();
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
        () -> image().partition(idOf(partition)).flatMap(PartitionImage::leader);
    run.await(partition + " has a leader", () -> leader.get().isPresent());
    return leader.get().orElseThrow();
  }

  /** Returns the committed records, including those that have been compacted or offloaded. */
  RecordLog committed(Partition partition) {
    return committed(idOf(partition));
  }

  /** Returns the first offset that a running broker has on its disk, or 0 if none has the log. */
  long localStart(Partition partition) {
    PartitionId wanted = idOf(partition);
    List<Long> starts = new ArrayList<>();
    for (CompleteBrokers.Broker broker : brokers.alive()) {
      NodeProbe.eachLog(
          broker.sim().node(),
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
    return BackupProfile.URL + "/" + image().clusterIdText();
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

  private BrokerLink linkTo(Site other) {
    return new BrokerLink(
        other.brokers.as(Users.MIRROR),
        (endpoint, channel) ->
            other.brokerAt(endpoint).filter(_ -> !blockedChannels.contains(channel)));
  }
}
