package io.dure.runtime;

import io.dure.base.DataDirectoryHistory;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.ConfigException;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerSettings;
import io.dure.memory.MemoryBudgets;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.Migration;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.health.Degradation;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.metadata.ControllerCheck;
import io.dure.runtime.metadata.ControllerHost;
import io.dure.runtime.metadata.MetadataCatchUp;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.metadata.MetadataMemory;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.runtime.partition.CoordinatorListeners;
import io.dure.runtime.partition.LoopReplicas;
import io.dure.runtime.partition.PartitionRouter;
import io.dure.runtime.partition.api.PartitionMetrics;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.PeerSender;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.stall.Withdrawal;
import io.dure.runtime.states.ReplicaStates;
import io.dure.runtime.team.TeamExcess;
import io.dure.runtime.team.TeamMeter;
import io.dure.runtime.team.TeamStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A single node, without sockets or threads: a member of the metadata quorum, the controller while
 * it leads the quorum, and a broker with its partitions. It runs on event loops in production and
 * on one thread in the simulator.
 *
 * <p>All methods may be called from any thread; {@link #start} and {@link #close} may be called
 * once each. The first loop owns the metadata, and each partition is owned by one of the loops. The
 * loops share only immutable and published objects.
 */
public final class Node {
  private static final long REQUEST_TICK_MS = 20;
  private static final long JOURNAL_RECOVERY_MS = 1_000;
  private static final long STRAY_CHECK_MS = 60_000;

  private final NodeSettings settings;
  private final NodeEnvironment environment;
  private final ReplicaStates states;
  private final PeerLiveness peerLiveness;
  private final MetadataHost metadata;
  private final BrokerLifecycle brokerLifecycle;
  private final List<LoopReplicas> replicasByLoop = new ArrayList<>();
  private final LoopContexts shared;
  private final List<LoopContext> contexts;
  private final PartitionRouter partitions;
  private final ControllerRpcClient controllerRpcClient;
  private final BrokerRpcClient brokerRpcClient;
  private final BrokerRequests requests;
  private final MetadataCatchUp catchUp;
  private final ConcurrentHashMap<String, Partitions.LeadershipListener> listeners =
      new ConcurrentHashMap<>();
  private final PeerGate gate;
  private final PeerEventRouter peerEvents;
  private final ImagePublisher images;
  private final TeamStorage teamStorage = new TeamStorage();
  private final TeamMeter teamMeter;
  private volatile boolean closed;

  /**
   * Reads the node's durable state from disk. This call blocks. Partitions are opened when they
   * appear in the metadata.
   */
  public Node(
      NodeSettings settings,
      NodeEnvironment environment,
      QuorumSettings quorumSettings,
      ReplicaSettings replicaSettings,
      ControllerSettings controllerSettings) {
    this.settings = settings;
    this.environment = environment;
    this.peerLiveness = new PeerLiveness(settings.self(), environment.clock());
    this.gate =
        new PeerGate(
            settings.self(),
            environment,
            peerLiveness,
            this::peerEvents,
            () -> metadata().voters());
    this.shared =
        new LoopContexts(
            settings,
            environment,
            peerLiveness,
            (loop, i) -> new PeerSender(settings.self(), loop, i, gate, this::onPeerMessage));
    this.contexts = shared.contexts();
    this.states = contexts.getFirst().states();
    this.metadata =
        new MetadataHost(
            contexts.getFirst(),
            environment.rng(),
            quorumSettings,
            replicaSettings,
            controllerSettings.withStaticDefaults(settings.started()),
            this::onPublished);
    this.brokerLifecycle = new BrokerLifecycle(contexts.getFirst(), metadata);
    this.controllerRpcClient =
        new ControllerRpcClient(
            contexts.getFirst(), metadata.published(), environment.rng().nextLong());
    this.brokerRpcClient =
        new BrokerRpcClient(
            contexts.getFirst(), metadata.published(), environment.rng().nextLong());
    this.requests = new NodeRequests(metadataLoop(), brokerRpcClient, controllerRpcClient);
    for (int i = 0; i < contexts.size(); i++) {
      int index = i;
      replicasByLoop.add(
          new LoopReplicas(
              contexts.get(i),
              contexts.size(),
              partition -> PartitionRouter.loopOf(partition, contexts.size()) == index,
              metadata.published(),
              new CoordinatorListeners(listeners),
              replicaSettings,
              requests));
    }
    this.partitions =
        new PartitionRouter(List.copyOf(replicasByLoop), metadata.published(), listeners);
    this.peerEvents =
        new PeerEventRouter(
            contexts.getFirst(),
            metadata,
            replicasByLoop,
            brokerLifecycle,
            controllerRpcClient,
            brokerRpcClient);
    partitions.setTeamStorage(teamStorage);
    this.teamMeter =
        new TeamMeter(
            contexts.getFirst(),
            this::completeImage,
            partitions,
            partitions::measureTeams,
            requests,
            teamStorage);
    teamMeter.registerWith(peerEvents.brokerHandlers());
    this.catchUp = new MetadataCatchUp(contexts.getFirst(), metadata.published(), requests);
    new ControllerCheck(contexts.getFirst(), metadata, requests)
        .registerWith(peerEvents.controllerHandlers(), peerEvents.brokerHandlers());
    this.images =
        new ImagePublisher(
            contexts.getFirst(), metadata.published(), replicasByLoop, brokerLifecycle);
    images.addListener(new MetadataMemory(contexts.getFirst())::onImage);
  }

  /** Returns the number of logs whose appends bypass the page cache. */
  public int directLogs() {
    return shared.directLogs();
  }

  public long tailCacheBytes() {
    return shared.tailCacheBytes();
  }

  /** Returns the heap accounting of this node. */
  public MemoryBudgets memory() {
    return environment.memory();
  }

  /** Starts the node. */
  public void start() {
    replicasByLoop.forEach(loopReplicas -> loopReplicas.loop().run(loopReplicas::start));
    metadataLoop()
        .run(() -> {
          metadata.start();
          brokerLifecycle.start();
          repeat(REQUEST_TICK_MS, this::tickRequests);
          repeat(JOURNAL_RECOVERY_MS, shared.journal()::recover);
          repeat(STRAY_CHECK_MS, shared.reaper()::retry);
          repeat(STRAY_CHECK_MS, this::expireStrayDirectories);
          repeat(TeamMeter.INTERVAL_MS, teamMeter::tick);
          var excess =
              new TeamExcess(contexts.getFirst(), this::completeImage, requests, teamStorage);
          var reclaimer = new DeletedTopicReclaimer(contexts.getFirst(), requests, excess);
          repeat(
              DeletedTopicReclaimer.INTERVAL_MS,
              () -> {
                if (isCurrent()) {
                  reclaimer.check(completeImage(), metadata.controller().isActive());
                }
              });
        });
  }

  /** Runs {@code task} on the metadata loop, now and at every interval until the node closes. */
  private void repeat(long intervalMs, Runnable task) {
    if (!closed) {
      task.run();
      metadataLoop().schedule(intervalMs, () -> repeat(intervalMs, task));
    }
  }

  private void tickRequests() {
    controllerRpcClient.onTick(environment.clock().nowMs());
    brokerRpcClient.onTick(environment.clock().nowMs());
    catchUp.onTick();
  }

  private void expireStrayDirectories() {
    shared.journal().shrinkIfIdle();
    // If the metadata on this node is incomplete, a stray directory may hold the only copy of its
    // records.
    if (isServing() && !metadata.isIncomplete()) {
      shared.expireStrayDirectories();
    }
  }

  /** Returns the state of the components without which this node continues. */
  public List<Degradation> degradations() {
    return List.of(shared.journal().degradation(), shared.reaper().degradation());
  }

  private Loop metadataLoop() {
    return environment.loops().getFirst();
  }

  // ---- peers ----

  private PeerEventRouter peerEvents() {
    return peerEvents;
  }

  /** Handles a message from a peer. Messages from one connection must be passed in order. */
  public void onPeerMessage(NodeId from, PeerMessage message) {
    onPeerFrame(from, List.of(message));
  }

  /** Handles the messages of one frame. Those for replicas reach each event loop in one task. */
  public void onPeerFrame(NodeId from, List<PeerMessage> messages) {
    gate.onFrame(from, messages);
  }

  /**
   * Handles an established connection to {@code peer}. Must also be called when a connection
   * accepts messages again after dropping some.
   */
  public void peerConnected(NodeId peer) {
    gate.onPeerConnected(peer);
  }

  /**
   * Handles the exit of the process of {@code peer}: its connection broke and reconnecting was
   * refused.
   */
  public void peerGone(NodeId peer) {
    gate.onPeerGone(peer);
  }

  /**
   * Withdraws the node from the cluster if an event loop or the disk has stalled, or returns it.
   * Must be called every {@link Withdrawal#CHECK_MS}, from one thread that is not an event loop.
   */
  public void checkForStalls() {
    if (hasCaughtUp() && !closed) {
      gate.withdrawal().check(environment.clock().nowMs());
    }
  }

  public Withdrawal withdrawal() {
    return gate.withdrawal();
  }

  public PeerLiveness peers() {
    return peerLiveness;
  }

  /**
   * Returns the live peers from which this node receives no messages, with the duration in
   * milliseconds. The controller considers them live, so only the link from them to this node is
   * broken. Empty while no controller is reachable, because liveness is then unknown.
   */
  public Map<NodeId, Long> silentPeers() {
    boolean isControlled = metadata.status().leader().filter(peerLiveness::reachable).isPresent();
    return isControlled ? peerLiveness.silentPeers() : Map.of();
  }

  /**
   * Returns the monotonic time at which a fenced broker stopped responding although its process is
   * not known to have exited. If there are several such brokers, returns the latest time.
   */
  public OptionalLong unresponsiveSinceMs() {
    return peerLiveness.unresponsiveSinceMs(completeImage().brokers());
  }

  /** Returns a topic's settings, with the defaults of this broker. */
  public TopicSettings settingsOf(TopicImage topic) {
    return TopicSettings.effective(topic, image(), settings.self(), settings.started());
  }

  /** Returns true if this node rejects produce requests because its disk is nearly full. */
  public boolean diskIsLow() {
    return contexts.getFirst().diskSpace().isLow();
  }

  // ---- metadata ----

  private void onPublished(ClusterImage image) {
    if (hasCaughtUp() && Migration.isRequired(image)) {
      // Only a controller of an earlier release registers a broker at such a level.
      String reason = Migration.rejection(image);
      environment.fatal().stop(reason, new ConfigException(reason));
      return;
    }
    images.publish(image);
  }

  /** See {@link ControllerHost#setEarlierPeerCheck}. Must be called before {@link #start}. */
  public void setEarlierPeerCheck(BooleanSupplier hasEarlierPeer) {
    metadata.controller().setEarlierPeerCheck(hasEarlierPeer);
  }

  /** Sets the receiver of the changes that this node makes on its own as the controller. */
  public void setAudit(BiConsumer<String, List<String>> receiver) {
    metadata.controller().setAudit(receiver);
  }

  /** Returns the processes that have used this node's data directory, including the current one. */
  public DataDirectoryHistory directoryHistory() {
    return states.directoryHistory();
  }

  /**
   * Returns a process of {@code peer} that is registered in the metadata or has contacted this
   * node, but is missing from the history of the peer's data directory. In that case the directory
   * has been replaced or restored from an older copy. Must be called whenever the peer connects to
   * this node.
   */
  public Optional<UUID> findMissingProcess(NodeId peer, DataDirectoryHistory dataDirectoryHistory) {
    return metadata.findMissingProcess(peer, dataDirectoryHistory);
  }

  /**
   * Records that a peer knows {@code process} as a process of this node. Must be called before the
   * connection to that peer is considered established.
   */
  public void onProcessKnownToPeer(UUID process) {
    peerEvents.onMetadataLoop(() -> metadata.onProcessKnownToPeer(process));
  }

  /** Returns the latest committed image known to this node, as clients see it. */
  public ClusterImage image() {
    return completeImage().forClients();
  }

  /** Like {@link #image}, but includes the deleted topics that are still replicated. */
  public ClusterImage completeImage() {
    return metadata.published().image();
  }

  /** Calls {@code listener} on the metadata loop with each new {@link #image}. */
  public void onImage(Consumer<ClusterImage> listener) {
    images.addListener(image -> listener.accept(image.forClients()));
  }

  /** Returns the incarnation of this process, or empty until its registration is committed. */
  public Optional<Incarnation> incarnation() {
    return metadata.published().incarnation();
  }

  /** Returns true if this process is registered and its broker is not fenced. */
  public boolean isServing() {
    return brokerLifecycle.isServing();
  }

  /**
   * Returns true if the image contains everything committed before this process started, which is
   * the case once it contains the registration of this process. Remains true if the node is
   * partitioned later.
   */
  public boolean hasCaughtUp() {
    return incarnation().isPresent();
  }

  /**
   * Returns true if the image is up to date, as far as this node can determine. After startup a
   * node has only its last snapshot, if any, until it connects to its peers. A node that is
   * partitioned from the quorum majority receives no updates.
   */
  public boolean isCurrent() {
    return hasCaughtUp() && !metadata.published().isMinority();
  }

  /**
   * Waits until the image contains everything committed before this call, for a decision that
   * cannot be corrected later. {@code done} receives false after a timeout.
   */
  public void awaitLatestMetadata(Executor caller, Consumer<Boolean> done) {
    metadataLoop().run(() -> catchUp.await(caller, done));
  }

  public MetadataStatus metadata() {
    return metadata.status();
  }

  // ---- partitions ----

  public Partitions partitions() {
    return partitions;
  }

  /**
   * Returns the number of replicas that have yet to be opened or to catch up after the start.
   * Failed replicas and those without a leader do not count, because waiting would not help them.
   */
  public int unsyncedReplicas() {
    return replicasByLoop.stream().mapToInt(LoopReplicas::unsynced).sum();
  }

  /** Returns the appointed leader of a partition in the committed image, if there is one. */
  public Optional<Partitions.Leadership> leaderForClients(PartitionId partition) {
    return completeImage().partition(partition).flatMap(Partitions.Leadership::of);
  }

  public TeamStorage teamStorage() {
    return teamStorage;
  }

  public TeamMeter teamMeter() {
    return teamMeter;
  }

  /** Collects the metrics of all partitions on this node. */
  public void collectMetrics(Executor caller, Consumer<PartitionMetrics> done) {
    partitions.collectMetrics(caller, done);
  }

  /** Visible for the simulator's invariant checks. */
  public List<LoopReplicas> replicasByLoop() {
    return List.copyOf(replicasByLoop);
  }

  /** Visible for the simulator's invariant checks. */
  public MetadataHost metadataHost() {
    return metadata;
  }

  // ---- requests ----

  /** Returns the client for requests to other nodes and to this node. */
  public BrokerRequests requests() {
    return requests;
  }

  /** Returns the handlers for requests sent to this node by any node, including itself. */
  public RequestHandlers brokerHandlers() {
    return peerEvents.brokerHandlers();
  }

  /**
   * Returns the handlers for controller requests. They are called while this node is the active
   * controller.
   */
  public RequestHandlers controllerHandlers() {
    return peerEvents.controllerHandlers();
  }

  /**
   * Executes a command on the local controller. {@code done} receives the result once it is
   * committed, or empty if this node is not the active controller or loses that role before the
   * commit.
   */
  public void command(Command command, Executor caller, Consumer<Optional<CommandResult>> done) {
    metadataLoop().run(() -> metadata.controller().command(command, caller, done));
  }

  /**
   * Transfers the leadership of this node's partitions and of the metadata quorum to other nodes
   * where possible. The node keeps serving requests during the transfer. Runs {@code then} on the
   * metadata loop when the transfer completes or {@code withinMs} elapses.
   */
  public void handOver(long withinMs, Runnable then) {
    metadataLoop()
        .run(() ->
            new ControlledShutdown(
                    contexts.getFirst(),
                    metadata,
                    environment.clock().nowMs() + withinMs,
                    () -> closed,
                    then)
                .step());
  }

  /** See {@link PartitionRouter#setUnreadWrites}. */
  public void setUnreadWrites(Executor afterUnread) {
    partitions.setUnreadWrites(afterUnread);
  }

  /** See {@link PartitionRouter#afterForwarded}. */
  public void afterForwarded(Runnable then) {
    partitions.afterForwarded(then);
  }

  /**
   * Stops the node and closes all files, then runs {@code then} on the metadata loop. The event
   * loops and flush queues must keep running until then.
   */
  public void close(Runnable then) {
    closed = true;
    peerEvents.close();
    var left = new AtomicInteger(replicasByLoop.size() + 1);
    Runnable countDown =
        () -> {
          if (left.decrementAndGet() == 0) {
            metadataLoop()
                .run(() -> {
                  shared.journal().close();
                  states.close(metadataLoop(), then);
                });
          }
        };
    for (LoopReplicas loopReplicas : replicasByLoop) {
      loopReplicas.loop().run(() -> loopReplicas.close(countDown));
    }
    metadataLoop()
        .run(() -> {
          brokerLifecycle.close();
          metadata.close(countDown);
        });
  }
}
