package io.dure.runtime.partition;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.metadata.BrokerKeys;
import io.dure.metadata.ClusterImage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.loop.ByteBudget;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerMessage;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The replicas of one event loop, with everything that they share: passes images, messages of peers
 * and ticks on to them. Accessed only from that loop.
 */
public final class LoopReplicas {
  /** Period of the ticks. */
  static final long TICK_MS = 50;

  private final LoopContext context;
  private final MetadataView metadata;
  private final CoordinatorListeners listeners;
  private final ReplicaSettings replicaSettings;
  private final EpochChecks epochs;
  private final BrokerRequests brokerRequests;
  private final ByteBudget waitingBytes;
  private final PartitionMetrics metrics = new PartitionMetrics();
  private final AssignedReplicas assigned;
  private final FenceHandler fences;
  private final ReplicaTicker ticker;
  private final Compactor compactor;
  private final Scrubber scrubber;
  private final LoadReporter loads;
  private final ProducerMemory producerMemory;
  private final ProducerAdmission producerAdmission;

  /** When each node last acknowledged further records of a partition that this loop leads. */
  private final Map<NodeId, Long> progressMs = new HashMap<>();

  private boolean closed;

  /**
   * @param loops the number of loops among which the node's partitions are divided
   * @param owned whether this loop owns a partition
   */
  public LoopReplicas(
      LoopContext context,
      int loops,
      Predicate<PartitionId> owned,
      MetadataView metadata,
      CoordinatorListeners listeners,
      ReplicaSettings replicaSettings,
      EpochChecks epochs,
      BrokerRequests brokerRequests) {
    this.context = context;
    this.metadata = metadata;
    this.listeners = listeners;
    this.replicaSettings = replicaSettings;
    this.epochs = epochs;
    this.brokerRequests = brokerRequests;
    this.waitingBytes = new ByteBudget(context.settings().waitingBytes());
    this.assigned =
        new AssignedReplicas(context, owned, new FailedReplicas(context, metadata), this);
    this.fences = new FenceHandler(context, assigned);
    this.ticker =
        new ReplicaTicker(
            this::hosts, () -> context.peerLiveness().allReachable(assigned.image().brokers()));
    this.compactor = new Compactor(context, brokerRequests, this::compactionCheckMs, this::hosts);
    this.scrubber = new Scrubber(context, brokerRequests, this::hosts, metrics.scrub());
    this.loads = new LoadReporter(this, context.settings().loadRoundMs());
    this.producerMemory =
        new ProducerMemory(
            context.memory(),
            context.clock(),
            loops,
            () ->
                hosts().stream().filter(h -> !h.isClosed()).map(h -> h.log().evictableProducers()));
    this.producerAdmission = new ProducerAdmission(producerMemory, () -> hosts().size());
  }

  public void start() {
    context.loop().schedule(TICK_MS, this::tick);
  }

  // ---- shared by the replicas ----

  LoopContext context() {
    return context;
  }

  public Loop loop() {
    return context.loop();
  }

  MetadataView metadata() {
    return metadata;
  }

  /** Bounds the bytes of all appends that wait to be committed. */
  ByteBudget waitingBytes() {
    return waitingBytes;
  }

  public PartitionMetrics metrics() {
    return metrics;
  }

  ReplicaSettings replicaSettings() {
    return replicaSettings;
  }

  EpochChecks epochs() {
    return epochs;
  }

  CoordinatorListeners listeners() {
    return listeners;
  }

  BrokerRequests brokerRequests() {
    return brokerRequests;
  }

  ProducerMemory producerMemory() {
    return producerMemory;
  }

  ProducerAdmission producerAdmission() {
    return producerAdmission;
  }

  Compactor compactor() {
    return compactor;
  }

  Scrubber scrubber() {
    return scrubber;
  }

  FenceHandler fences() {
    return fences;
  }

  ReplicaTicker ticker() {
    return ticker;
  }

  AssignedReplicas assigned() {
    return assigned;
  }

  /** The limits on what a learner at {@code to} may copy from this node. */
  List<ReplicationThrottle.Limit> copyLimits(PartitionId partition, NodeId to) {
    return ReplicationThrottle.limits(assigned.image(), context.settings().self(), partition, to);
  }

  long compactionCheckMs() {
    return assigned.inForce(BrokerKeys.CLEANER_BACKOFF_MS, context.settings().compactionCheckMs());
  }

  void onFollowerProgress(NodeId node) {
    progressMs.put(node, context.clock().nowMs());
  }

  /** Whether the node has acknowledged further records of any partition since then. */
  boolean hasProgressed(NodeId node, long sinceMs) {
    return progressMs.getOrDefault(node, Long.MIN_VALUE) >= sinceMs;
  }

  void toController(PeerMessage message) {
    metadata.leader().ifPresent(leader -> context.sender().send(leader, message));
  }

  // ---- the replicas ----

  /** The replica of a partition, opened now if it waits to be; empty if there is none. */
  public Optional<ReplicaHost> host(PartitionId partition) {
    return assigned.host(partition);
  }

  /** All open replicas. */
  public Collection<ReplicaHost> hosts() {
    return assigned.open().values();
  }

  FailedReplicas failed() {
    return assigned.failed();
  }

  // ---- events ----

  /**
   * Applies a committed image.
   *
   * @param incarnation of this process; nothing happens until it is registered in the image
   */
  public void onImage(ClusterImage newer, Optional<Incarnation> incarnation) {
    if (closed || incarnation.isEmpty()) {
      return;
    }
    fences.sendAnswers();
    assigned.onImage(newer, incarnation.get());
  }

  public void onReplication(NodeId from, PeerMessage.Replication message) {
    assigned.openQueue().hurryIfFew(message.partition());
    ReplicaHost host = assigned.open().get(message.partition());
    if (host != null) {
      host.onMessage(from, message.message());
    }
  }

  public void onFence(NodeId from, int controllerEpoch, List<PeerMessage.FenceOf> partitions) {
    fences.onFence(from, controllerEpoch, partitions);
  }

  public void onLogStart(NodeId from, PeerMessage.LogStart message) {
    ReplicaHost host = assigned.open().get(message.partition());
    if (host != null) {
      host.start().onTold(from, message);
    }
  }

  public void onPeerConnected(NodeId peer) {
    hosts().forEach(host -> host.onPeerConnected(peer));
  }

  /** The process of a peer has ended. Appends that cannot be committed without it fail now. */
  public void onPeerGone() {
    ticker.tickAllBusy(context.clock().nowMs());
  }

  private void tick() {
    if (closed) {
      return;
    }
    long nowMs = context.clock().nowMs();
    ticker.onTick(nowMs);
    context.durability().journaledLogs().onTick();
    listeners.tick(nowMs);
    compactor.onTick(nowMs);
    scrubber.onTick(nowMs);
    assigned.onTick(nowMs);
    failed().onTick(assigned.image(), nowMs);
    loads.onTick(nowMs);
    producerMemory.onTick(nowMs);
    context.loop().schedule(TICK_MS, this::tick);
  }

  /** Closes all replicas, then runs {@code then}. Their files stay. */
  public void close(Runnable then) {
    closed = true;
    ticker.clear();
    assigned.close(then);
  }
}
