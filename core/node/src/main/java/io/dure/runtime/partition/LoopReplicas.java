package io.dure.runtime.partition;

import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.PartitionImage;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.PartitionMetrics;
import io.dure.runtime.partition.append.ProducerAdmission;
import io.dure.runtime.partition.append.ProducerMemory;
import io.dure.runtime.partition.read.EpochChecks;
import io.dure.runtime.partition.repair.Compactor;
import io.dure.runtime.partition.repair.DamageRepairs;
import io.dure.runtime.partition.repair.Scrubber;
import io.dure.runtime.partition.replica.FenceRequest;
import io.dure.runtime.partition.replica.ReplicaHost;
import io.dure.runtime.partition.replica.ReplicaInbox;
import io.dure.runtime.partition.replica.ReplicaServices;
import io.dure.runtime.partition.replica.TopicTraffic;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerMessage;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The replicas of one event loop and their shared services. Dispatches images, peer messages and
 * ticks to the replicas. Accessed only from that loop.
 */
public final class LoopReplicas {
  private final LoopContext context;
  private final ReplicaServices services;
  private final CoordinatorListeners listeners;
  private final EpochChecks epochs;
  private final AssignedReplicas assigned;
  private final LoopWrites writes;
  private final FenceHandler fences;
  private final ReplicaTicker ticker;
  private final Compactor compactor;
  private final TeamLogs teamLogs;
  private final TeamSums teamSums;
  private final Scrubber scrubber;
  private final LoadReporter loads;
  private final ProducerMemory producerMemory;
  private final ProducerAdmission producerAdmission;

  /** The replicas that have not been in sync since the start. Once 0, it stays 0. */
  private volatile int unsynced = 1;

  private boolean closed;

  /**
   * Creates an instance.
   *
   * @param loops the number of loops among which the node's partitions are divided
   * @param owned tests whether this loop owns a partition
   */
  public LoopReplicas(
      LoopContext context,
      int loops,
      Predicate<PartitionId> owned,
      MetadataView metadata,
      CoordinatorListeners listeners,
      ReplicaSettings replicaSettings,
      BrokerRequests brokerRequests) {
    this.context = context;
    this.listeners = listeners;
    this.services =
        new ReplicaServices(context, metadata, replicaSettings, brokerRequests, this::image);
    this.epochs = new EpochChecks(context, brokerRequests);
    this.ticker =
        new ReplicaTicker(
            this::hosts, () -> context.peerLiveness().allReachable(image().brokers()));
    this.compactor = new Compactor(context, brokerRequests, this::compactionCheckMs, this::hosts);
    this.teamLogs = new TeamLogs(services, compactor, this::hostsById, ticker);
    this.teamSums = new TeamSums(services, this::hostsById, ticker, teamLogs::hiddenBytes);
    this.scrubber = new Scrubber(context, brokerRequests, this::hosts, metrics().scrub());

    this.producerMemory =
        new ProducerMemory(
            context.memory(),
            context.clock(),
            loops,
            () ->
                hosts().stream().filter(h -> !h.isClosed()).map(h -> h.log().evictableProducers()));
    this.producerAdmission = new ProducerAdmission(producerMemory, () -> hosts().size());
    this.assigned = new AssignedReplicas(services, owned, new Callbacks(), ticker, producerMemory);
    this.loads = new LoadReporter(services, assigned::open, context.settings().loadRoundMs());
    this.writes = new LoopWrites(services, brokerRequests, assigned, producerAdmission);
    this.fences = new FenceHandler(context, assigned, writes);
  }

  public void start() {
    context.loop().schedule(ReplicaServices.TICK_MS, this::tick);
  }

  LoopContext context() {
    return context;
  }

  public Loop loop() {
    return context.loop();
  }

  public PartitionMetrics metrics() {
    return services.metrics();
  }

  TopicTraffic traffic() {
    return services.traffic();
  }

  CoordinatorListeners listeners() {
    return listeners;
  }

  ProducerAdmission producerAdmission() {
    return producerAdmission;
  }

  ReplicaServices services() {
    return services;
  }

  LoopWrites writes() {
    return writes;
  }

  Compactor compactor() {
    return compactor;
  }

  private Map<PartitionId, ReplicaHost> hostsById() {
    return assigned.open();
  }

  TeamSums teamSums() {
    return teamSums;
  }

  TeamLogs teamLogs() {
    return teamLogs;
  }

  DamageRepairs repairs() {
    return scrubber.repairs();
  }

  private ClusterImage image() {
    return assigned.image();
  }

  long compactionCheckMs() {
    return assigned.effective(
        StorageKeys.COMPACTION_CHECK_MS, context.settings().get(StorageKeys.COMPACTION_CHECK_MS));
  }

  // ---- the replicas ----

  /** Returns the replica of a partition if it is open. */
  public Optional<ReplicaHost> host(PartitionId partition) {
    return assigned.host(partition);
  }

  /** Runs a request now, or when the opening of the partition's replica has ended. */
  void whenOpen(PartitionId partition, Runnable request) {
    assigned.openQueue().whenOpen(partition, request);
  }

  /** Returns all open replicas. */
  public Collection<ReplicaHost> hosts() {
    return assigned.open().values();
  }

  /** Visible for the simulator's invariant checks. */
  AssignedReplicas assigned() {
    return assigned;
  }

  FailedReplicas failed() {
    return assigned.failed();
  }

  // ---- events ----

  /**
   * Applies a committed image.
   *
   * @param incarnation the incarnation of this process; the image is ignored until the process is
   *     registered
   */
  public void onImage(ClusterImage newer, Optional<Incarnation> incarnation) {
    if (closed || incarnation.isEmpty()) {
      return;
    }
    fences.sendResponses();
    assigned.onImage(newer, incarnation.get());
    writes.advanceAll();
  }

  /** Handles the messages that one frame has for the replicas of this loop. */
  public void onMessages(NodeId from, List<PeerMessage> messages) {
    for (PeerMessage message : messages) {
      if (message instanceof PeerMessage.Replication replication) {
        onReplication(from, replication);
      } else if (message instanceof PeerMessage.LogStart start) {
        onLogStart(from, start);
      }
    }
  }

  private void onReplication(NodeId from, PeerMessage.Replication message) {
    ReplicaHost host = assigned.open().get(message.partition());
    if (host != null) {
      new ReplicaInbox(host).onMessage(from, message.message());
    } else if (!(message.message() instanceof ReplicaMessage.Append)) {
      // The sender would repeat it only after a timeout.
      assigned
          .openQueue()
          .tryKeepLatest(message.partition(), from, () -> onReplication(from, message));
    }
  }

  public void onFence(NodeId from, int controllerEpoch, List<PeerMessage.FenceOf> partitions) {
    fences.onFence(from, controllerEpoch, partitions);
  }

  private void onLogStart(NodeId from, PeerMessage.LogStart message) {
    ReplicaHost host = assigned.open().get(message.partition());
    if (host != null) {
      host.start().onLogStartReceived(from, message);
    }
  }

  public void onPeerConnected(NodeId peer) {
    hosts().forEach(host -> new ReplicaInbox(host).onPeerConnected(peer));
  }

  /**
   * Handles the exit of a peer's process. Appends that cannot be committed without that peer fail
   * immediately.
   */
  public void onPeerGone() {
    ticker.tickAllBusy(context.clock().nowMs());
  }

  private void tick() {
    if (closed) {
      return;
    }
    long nowMs = context.clock().nowMs();
    ticker.onTick(nowMs);
    context.durability().onTick();
    listeners.tick(nowMs);
    compactor.onTick(nowMs);
    teamLogs.onTick(nowMs);
    scrubber.onTick(nowMs);
    assigned.onTick(nowMs);
    failed().onTick(assigned.image(), nowMs);
    writes.onTick(nowMs);
    loads.onTick(nowMs);
    producerMemory.onTick(nowMs);
    countUnsynced();
    context.loop().schedule(ReplicaServices.TICK_MS, this::tick);
  }

  private void countUnsynced() {
    if (unsynced > 0 && assigned.incarnation().isPresent()) {
      int opening = assigned.openQueue().size();
      unsynced = opening > 0 ? opening : (int) hosts().stream().filter(this::isCatchingUp).count();
    }
  }

  /** Returns whether the replica cannot replace another one yet, although its leader can help. */
  private boolean isCatchingUp(ReplicaHost host) {
    NodeId self = context.settings().self();
    PartitionImage partition = host.partition().image();
    return partition.replicas().contains(self)
        && partition.leader().filter(it -> !it.equals(self) && image().isLive(it)).isPresent()
        && !(host.hasJoined() && partition.inSync().contains(self));
  }

  /** Returns the number of replicas that have yet to catch up after the start. Thread-safe. */
  public int unsynced() {
    return unsynced;
  }

  /** Closes all replicas without deleting their files, then runs {@code then}. */
  public void close(Runnable then) {
    closed = true;
    ticker.clear();
    assigned.close(then);
  }

  /** Dispatches replica events to the relevant components of the loop. */
  private final class Callbacks implements ReplicaHost.Owner {
    @Override
    public void onBusy(ReplicaHost host) {
      ticker.addBusy(host);
    }

    @Override
    public void onLeads(ReplicaHost host) {
      producerAdmission.onLeaderChange();
    }

    @Override
    public void onOpened(ReplicaHost host, int epoch) {
      listeners.opened(host, epoch, producerAdmission);
    }

    @Override
    public void onMarkerCommitted(ReplicaHost host, TxnMarker marker, long offset) {
      listeners.markerCommitted(host, marker, offset);
    }

    @Override
    public void onResigned(ReplicaHost host, int epoch) {
      listeners.resigned(host, epoch);
    }

    @Override
    public void onFenced(FenceRequest request, PeerMessage.FencedAt response) {
      fences.respond(request, response);
    }

    @Override
    public void checkLeadership(ReplicaHost host, Consumer<Boolean> done) {
      epochs.check(host, done);
    }

    @Override
    public void requestScrub(ReplicaHost host, long offset) {
      scrubber.prioritize(host, offset);
    }

    @Override
    public void onFailed(ReplicaHost host, DiskException why) {
      failed().add(host.id(), host.directory(), String.valueOf(why.getMessage()));
      assigned.removeAtTurnEnd(host);
    }

    @Override
    public void onDamaged(ReplicaHost host, DiskException why) {
      failed().addDamaged(host.id(), host.directory(), String.valueOf(why.getMessage()));
      assigned.removeAtTurnEnd(host);
    }

    @Override
    public void onCommittedRecordsLost(ReplicaHost host, String reason) {
      failed().addSetAside(host.id(), host.directory(), reason);
      assigned.removeAtTurnEnd(host);
    }

    @Override
    public void reopen(PartitionId partition) {
      // Until the end of this turn, the closed replica would be found instead of a new one.
      context.loop().atTurnEnd(() -> failed().retry(partition));
    }
  }
}
