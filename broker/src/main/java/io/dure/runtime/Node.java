package io.dure.runtime;

import io.dure.base.DataFolderHistory;
import io.dure.base.Disk;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.controller.api.Command;
import io.dure.controller.api.CommandResult;
import io.dure.controller.api.ControllerSettings;
import io.dure.durability.JournalLimits;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.Feature;
import io.dure.metadata.TopicImage;
import io.dure.metadata.TopicSettings;
import io.dure.quorum.QuorumSettings;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.durability.DurabilityContext;
import io.dure.runtime.durability.Journal;
import io.dure.runtime.durability.JournaledLogs;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.loop.ByteBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.loop.MemoryAccounts;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.metadata.MetadataMemory;
import io.dure.runtime.metadata.MetadataStatus;
import io.dure.runtime.partition.CoordinatorListeners;
import io.dure.runtime.partition.LoopReplicas;
import io.dure.runtime.partition.PartitionRouter;
import io.dure.runtime.partition.api.PartitionMetrics;
import io.dure.runtime.partition.api.Partitions;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.PeerSender;
import io.dure.runtime.peer.RequestHandlers;
import io.dure.runtime.settings.NodeSettings;
import io.dure.runtime.storage.DiskSpaceGuard;
import io.dure.runtime.storage.FolderLocks;
import io.dure.runtime.storage.PartitionFolders;
import io.dure.runtime.storage.ReplicaStates;
import io.dure.runtime.storage.StrayFolders;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One node without sockets and without threads of its own: a member of the metadata quorum, the
 * controller while it leads the quorum, and a broker with its partitions. It runs on event loops in
 * production, and on one thread in the simulator.
 *
 * <p>All methods may be called from any thread, {@link #start} and {@link #close} once each. The
 * first loop owns the metadata, and each partition is owned by one of the loops. They share only
 * immutable and published objects.
 */
public final class Node {
  private static final long STRAY_CHECK_MS = 60_000;

  private final NodeSettings settings;
  private final NodeEnvironment environment;
  private final ReplicaStates states;
  private final Journal journal;
  private final PeerLiveness peerLiveness;
  private final DiskSpaceGuard diskSpace;
  private final MetadataHost metadata;
  private final BrokerLifecycle brokerLifecycle;
  private final List<LoopReplicas> shards = new ArrayList<>();
  private final List<LoopContext> contexts = new ArrayList<>();
  private final PartitionRouter partitions;
  private final ControllerRpcClient controllerRpcClient;
  private final BrokerRpcClient brokerRpcClient;
  private final BrokerRequests requests;
  private final ConcurrentHashMap<String, Partitions.LeadershipListener> listeners =
      new ConcurrentHashMap<>();
  private final PeerEventRouter peerEvents;
  private final ImagePublisher images;
  private volatile Executor storageUpgradeGate = Runnable::run;
  private volatile boolean closed;

  /**
   * Reads the node's durable state from the disk, which blocks. Partitions are opened when the
   * metadata names them.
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
    PartitionFolders.deleteAllRetired(environment.disk());
    this.diskSpace = new DiskSpaceGuard(environment.disk(), settings.diskReserveBytes());
    this.states = ReplicaStates.open(environment.disk(), environment.flushes(), settings);
    this.journal = Journal.open(environment.disk(), environment.flushes(), settings.journal());
    FolderLocks folders = new FolderLocks();
    ReplicationThrottle replicationThrottle = new ReplicationThrottle();
    for (Loop loop : environment.loops()) {
      PeerSender sender =
          new PeerSender(settings.self(), loop, environment.outbox(), this::onPeerMessage);
      contexts.add(
          new LoopContext(
              settings,
              loop,
              sender,
              environment.flushes(),
              environment.backgroundTasks(),
              environment.disk(),
              environment.clock(),
              peerLiveness,
              states,
              durabilityContext(loop),
              folders,
              new ByteBudget(
                  LoopContext.tailLimit(environment.memory().budget(), environment.loops().size())),
              replicationThrottle,
              diskSpace,
              environment.memory(),
              environment.fatal()));
    }
    this.metadata =
        new MetadataHost(
            contexts.getFirst(),
            environment.rng(),
            quorumSettings,
            replicaSettings,
            controllerSettings.withStarted(settings.started()),
            this::onPublished);
    this.brokerLifecycle = new BrokerLifecycle(contexts.getFirst(), metadata);
    this.controllerRpcClient =
        new ControllerRpcClient(
            contexts.getFirst(), metadata.published(), environment.rng().nextLong());
    this.brokerRpcClient = new BrokerRpcClient(contexts.getFirst(), environment.rng().nextLong());
    this.requests = new NodeRequests(metadataLoop(), brokerRpcClient, controllerRpcClient);
    for (int i = 0; i < contexts.size(); i++) {
      int index = i;
      shards.add(
          new LoopReplicas(
              contexts.get(i),
              contexts.size(),
              partition -> PartitionRouter.loopOf(partition, contexts.size()) == index,
              metadata.published(),
              new CoordinatorListeners(listeners),
              replicaSettings,
              requests));
    }
    this.partitions = new PartitionRouter(List.copyOf(shards), metadata.published(), listeners);
    this.peerEvents =
        new PeerEventRouter(
            contexts.getFirst(),
            metadata,
            shards,
            brokerLifecycle,
            controllerRpcClient,
            brokerRpcClient);
    this.images =
        new ImagePublisher(contexts.getFirst(), metadata.published(), shards, brokerLifecycle);
    images.addListener(new MetadataMemory(contexts.getFirst())::onImage);
  }

  private DurabilityContext durabilityContext(Loop loop) {
    return new DurabilityContext(
        loop,
        environment.disk(),
        environment.flushes(),
        states,
        journal,
        new JournalLimits(settings.journal().leastAppends(), settings.journal().entryBytes()),
        new JournaledLogs(environment.clock()::nowMs, journal::newest, journal::wanted));
  }

  /** The use of the heap on this node. */
  public MemoryAccounts memory() {
    return environment.memory();
  }

  /** Starts the node. */
  public void start() {
    shards.forEach(loopReplicas -> loopReplicas.loop().run(loopReplicas::start));
    metadataLoop()
        .run(() -> {
          metadata.start();
          brokerLifecycle.start();
          tickRequests();
          expireStrayFolders();
        });
  }

  private void expireStrayFolders() {
    if (closed) {
      return;
    }
    journal.rest();
    // If the metadata of this node is incomplete, a stray folder may be the only copy of its
    // records.
    if (isServing() && !metadata.isIncomplete()) {
      long wallMs = environment.clock().plausibleWallMs();
      environment
          .backgroundTasks()
          .submit(
              () -> StrayFolders.expire(environment.disk(), wallMs, diskSpace.isLow()),
              metadataLoop(),
              () -> {});
    }
    metadataLoop().schedule(STRAY_CHECK_MS, this::expireStrayFolders);
  }

  private Loop metadataLoop() {
    return environment.loops().getFirst();
  }

  // ---- peers ----

  /** Handles a message of a peer. Messages of one connection must be passed in their order. */
  public void onPeerMessage(NodeId from, PeerMessage message) {
    peerEvents.onMessage(from, message);
  }

  /**
   * A connection to {@code peer} is established. Also to be called when a connection accepts
   * messages again after it dropped some.
   */
  public void peerConnected(NodeId peer) {
    peerEvents.onPeerConnected(peer);
  }

  /** The process of {@code peer} has ended: its connection broke, and a new one was refused. */
  public void peerGone(NodeId peer) {
    peerEvents.onPeerGone(peer);
  }

  /**
   * Whether a message of {@code peer} arrived within about the last second; true for this node
   * itself.
   */
  public boolean reachable(NodeId peer) {
    return peerLiveness.reachable(peer);
  }

  /**
   * Live peers of which this node receives nothing, and for how many milliseconds. The controller
   * counts them as live, so only the link from them to this node is broken. Empty while no
   * controller is reachable, because nobody knows then which nodes live.
   */
  public Map<NodeId, Long> unheard() {
    boolean isControlled = metadata.status().leader().filter(peerLiveness::reachable).isPresent();
    return isControlled ? peerLiveness.unheard() : Map.of();
  }

  /** Whether replicas of the topic acknowledge records here before they flush them. */
  public boolean acknowledgesUnflushed(TopicImage topic) {
    return TopicSettings.inForce(topic, image(), settings.self(), settings.started())
        .acknowledgesUnflushed(topic.internal());
  }

  /** Whether this node refuses producers' records because its disk is nearly full. */
  public boolean diskIsLow() {
    return diskSpace.isLow();
  }

  // ---- metadata ----

  private void onPublished(ClusterImage image) {
    if (image.level(Feature.STORAGE_VERSION) >= 1 && !states.isUpgradeRequested()) {
      storageUpgradeGate.execute(states::upgrade);
    }
    images.publish(image);
  }

  /**
   * Sets the executor that runs the conversion of the data directory to storage version 2. It must
   * first make earlier releases reject the directory. A task that it drops is submitted again with
   * the next image.
   */
  public void setStorageUpgradeGate(Executor gate) {
    storageUpgradeGate = gate;
  }

  /** The processes that have used a data folder, for a folder that no node uses now. */
  public static DataFolderHistory lives(Disk disk) {
    return ReplicaStates.lives(disk);
  }

  /** The processes that have used this node's data folder, including this one. */
  public DataFolderHistory lives() {
    return states.lives();
  }

  /**
   * A process of {@code peer} that is registered in the metadata, or was heard here, and is unknown
   * to the peer's data folder. If there is one, the folder is not the one that the peer had last,
   * or an older copy of it. To be called whenever the peer connects to this node.
   */
  public Optional<UUID> missingLife(NodeId peer, DataFolderHistory dataFolderHistory) {
    return metadata.missingLife(peer, dataFolderHistory);
  }

  /**
   * A peer knows {@code process} as a process of this node. To be called before the connection to
   * that peer counts as established.
   */
  public void livedOn(UUID process) {
    peerEvents.onMetadataLoop(() -> metadata.livedOn(process));
  }

  /** The newest committed image that this node knows. */
  public ClusterImage image() {
    return metadata.published().image();
  }

  /** Calls {@code listener} with every newer committed image, on the metadata loop. */
  public void onImage(Consumer<ClusterImage> listener) {
    images.addListener(listener);
  }

  /** The incarnation of this process; empty until its registration is committed. */
  public Optional<Incarnation> incarnation() {
    return metadata.published().incarnation();
  }

  /** Whether this process is registered and its broker is not fenced. */
  public boolean isServing() {
    return brokerLifecycle.isServing();
  }

  /**
   * Whether the image has everything that was committed before this process started: its own
   * registration is in the log behind all that. It stays true when the node is cut off later.
   */
  public boolean hasCaughtUp() {
    return incarnation().isPresent();
  }

  /**
   * Whether the image is up to date, as far as this node can know. After its start a node knows
   * only its last snapshot, if any, until it has found the others. A node that is cut off from the
   * majority of the quorum receives nothing new.
   */
  public boolean isCurrent() {
    return hasCaughtUp() && !metadata.published().isMinority();
  }

  public MetadataStatus metadata() {
    return metadata.status();
  }

  // ---- partitions ----

  public Partitions partitions() {
    return partitions;
  }

  /**
   * The broker that clients should ask for a partition: the leader that the committed image names.
   * If that leader is unreachable and there is no metadata leader, it is this node if it holds a
   * replica, which then serves committed records. Empty if nobody leads.
   */
  public Optional<Partitions.Leadership> leaderForClients(PartitionId partition) {
    return image()
        .partition(partition)
        .flatMap(each -> {
          boolean lost = each.leader().filter(peerLiveness::reachable).isEmpty();
          if (lost && metadata.published().isMinority() && each.hasMember(settings.self())) {
            return Optional.of(new Partitions.Leadership(settings.self(), each.epoch()));
          }
          return each.leader().map(leader -> new Partitions.Leadership(leader, each.epoch()));
        });
  }

  /** The counters of all partitions on this node, summed loop by loop. */
  public void numbers(Executor caller, Consumer<PartitionMetrics> done) {
    addNumbers(0, new PartitionMetrics(), caller, done);
  }

  private void addNumbers(
      int index, PartitionMetrics sum, Executor caller, Consumer<PartitionMetrics> done) {
    if (index == shards.size()) {
      caller.execute(() -> done.accept(sum));
      return;
    }
    LoopReplicas loopReplicas = shards.get(index);
    loopReplicas
        .loop()
        .execute(() -> {
          loopReplicas.metrics().holds(loopReplicas.hosts().size());
          sum.add(loopReplicas.metrics());
          addNumbers(index + 1, sum, caller, done);
        });
  }

  /**
   * The state of this node's replica of a partition, for people. Called only on the partition's
   * event loop.
   */
  public String describe(PartitionId partition) {
    return shards
        .get(PartitionRouter.loopOf(partition, shards.size()))
        .host(partition)
        .map(ReplicaHost::toString)
        .orElse("no replica of " + partition);
  }

  /** For the simulator, which checks whole nodes. */
  public List<LoopReplicas> shards() {
    return List.copyOf(shards);
  }

  /** For the simulator, which checks whole nodes. */
  public MetadataHost metadataHost() {
    return metadata;
  }

  // ---- requests ----

  /** Sends requests to other nodes and to this one. */
  public BrokerRequests requests() {
    return requests;
  }

  /** The handlers of the requests that any node, including this one, sends to this node. */
  public RequestHandlers brokerHandlers() {
    return peerEvents.brokerHandlers();
  }

  /** The handlers of the requests to the controller; they are called while it is active here. */
  public RequestHandlers controllerHandlers() {
    return peerEvents.controllerHandlers();
  }

  /**
   * Has the controller on this node carry out a command. {@code done} gets the result when it is
   * committed, or nothing if this node is not the active controller, or no longer was before the
   * commit.
   */
  public void command(Command command, Executor caller, Consumer<Optional<CommandResult>> done) {
    metadataLoop().run(() -> metadata.controller().command(command, caller, done));
  }

  /**
   * Hands over the leadership of this node's partitions and of the metadata quorum, as far as other
   * nodes can take it. The node goes on answering meanwhile. Runs {@code then} on the metadata loop
   * afterwards, at the latest after {@code withinMs}.
   */
  public void handOver(long withinMs, Runnable then) {
    metadataLoop()
        .run(() ->
            new ControlledShutdown(
                    contexts.getFirst(), metadata, environment.clock().nowMs() + withinMs, then)
                .step());
  }

  private void tickRequests() {
    if (closed) {
      return;
    }
    controllerRpcClient.onTick(environment.clock().nowMs());
    brokerRpcClient.onTick(environment.clock().nowMs());
    metadataLoop().schedule(20, this::tickRequests);
  }

  /**
   * Stops the node and closes all files, then runs {@code then} on the metadata loop. The event
   * loops and flush queues must keep running until then.
   */
  public void close(Runnable then) {
    closed = true;
    peerEvents.close();
    var left = new AtomicInteger(shards.size() + 1);
    Runnable oneLess =
        () -> {
          if (left.decrementAndGet() == 0) {
            metadataLoop()
                .run(() -> {
                  journal.close();
                  states.close(metadataLoop(), then);
                });
          }
        };
    for (LoopReplicas loopReplicas : shards) {
      loopReplicas.loop().run(() -> loopReplicas.close(oneLess));
    }
    metadataLoop()
        .run(() -> {
          brokerLifecycle.close();
          metadata.close(oneLess);
        });
  }
}
