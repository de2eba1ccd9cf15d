package io.dure.runtime.partition.replica;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.config.StorageKeys;
import io.dure.memory.MemoryBudget;
import io.dure.metadata.ClusterImage;
import io.dure.replication.ReplicaSettings;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.host.MetadataView;
import io.dure.runtime.host.ReplicationThrottle;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.partition.api.PartitionMetrics;
import io.dure.runtime.partition.api.RemoteLogs;
import io.dure.runtime.peer.BrokerRequests;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.LogDirectory;
import io.dure.runtime.team.TeamStorage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The services shared by the replicas of one event loop. Accessed only from that loop. */
public final class ReplicaServices {
  /** The tick interval of the loop. */
  public static final long TICK_MS = 50;

  /** The maximum size of the records that wait for their replicas' files to be created. */
  private static final long FIRST_WRITE_BYTES = 8L << 20;

  private final LoopContext context;
  private final MetadataView metadata;
  private final ReplicaSettings replicaSettings;
  private final BrokerRequests brokerRequests;
  private final Supplier<ClusterImage> appliedImage;
  private final MemoryBudget waitingBytes;
  private final FirstWriteQueue<LogDirectory> firstWrites;
  private final PartitionMetrics metrics = new PartitionMetrics();
  private final ReadFailureLog readFailures = new ReadFailureLog();
  private final TopicTraffic traffic;
  private final LearnerWaits learnerWaits;
  private Optional<RemoteLogs> remoteLogs = Optional.empty();
  private TeamStorage teamStorage = new TeamStorage();

  /**
   * The time at which each node last acknowledged new records of any partition that this loop
   * leads.
   */
  private final Map<NodeId, Long> progressMs = new HashMap<>();

  private final Map<NodeId, CatchUpWindow> catchUpWindows = new HashMap<>();

  /**
   * Creates an instance.
   *
   * @param appliedImage returns the latest image that this loop has applied
   */
  public ReplicaServices(
      LoopContext context,
      MetadataView metadata,
      ReplicaSettings replicaSettings,
      BrokerRequests brokerRequests,
      Supplier<ClusterImage> appliedImage) {
    this.context = context;
    this.metadata = metadata;
    this.traffic = new TopicTraffic(id -> metadata.image().topic(id).isPresent());
    this.learnerWaits = new LearnerWaits(context.clock());
    this.replicaSettings = replicaSettings;
    this.brokerRequests = brokerRequests;
    this.appliedImage = appliedImage;
    this.waitingBytes = new MemoryBudget(context.settings().get(StorageKeys.WAITING_BYTES));
    this.firstWrites =
        new FirstWriteQueue<>(
            context.loop(),
            context.settings().openBatchSize(),
            new MemoryBudget(FIRST_WRITE_BYTES));
  }

  public LoopContext context() {
    return context;
  }

  public Loop loop() {
    return context.loop();
  }

  public MetadataView metadata() {
    return metadata;
  }

  public ReadFailureLog readFailures() {
    return readFailures;
  }

  /** Returns the budget for all appends waiting to be committed. */
  public MemoryBudget waitingBytes() {
    return waitingBytes;
  }

  /** Must be called before the loop serves clients. */
  public void setRemoteLogs(RemoteLogs logs) {
    remoteLogs = Optional.of(logs);
  }

  public RemoteLogs remoteLogs() {
    return remoteLogs.orElseThrow();
  }

  /** Sets the instance that the node's loops share. Must be called before the loop starts. */
  public void setTeamStorage(TeamStorage shared) {
    teamStorage = shared;
  }

  public TeamStorage teamStorage() {
    return teamStorage;
  }

  public PartitionMetrics metrics() {
    return metrics;
  }

  public TopicTraffic traffic() {
    return traffic;
  }

  public LearnerWaits learnerWaits() {
    return learnerWaits;
  }

  FirstWriteQueue<LogDirectory> firstWrites() {
    return firstWrites;
  }

  ReplicaSettings replicaSettings() {
    return replicaSettings;
  }

  BrokerRequests brokerRequests() {
    return brokerRequests;
  }

  /** Returns the throttles for a learner on {@code to} that replicates from this node. */
  List<ReplicationThrottle.Limit> copyLimits(PartitionId partition, NodeId to) {
    return ReplicationThrottle.limits(appliedImage.get(), context.settings().self(), partition, to);
  }

  /** Returns the window for old records. All loops together start with half a partition's. */
  CatchUpWindow catchUpWindow(NodeId follower) {
    CatchUpWindow window = catchUpWindows.get(follower);
    if (window == null) {
      long minBytes = Math.ceilDiv(replicaSettings.windowBytes(), 2 * context.loopCount());
      window = new CatchUpWindow(minBytes, context.clock(), context.loop());
      catchUpWindows.put(follower, window);
    }
    return window;
  }

  void onResigned(PartitionId partition) {
    catchUpWindows.values().forEach(window -> window.remove(partition));
    learnerWaits.forget(partition);
  }

  void onFollowerProgress(NodeId node) {
    progressMs.put(node, context.clock().nowMs());
  }

  /**
   * Returns true if the node has acknowledged new records of any partition since {@code sinceMs}.
   */
  boolean hasProgressed(NodeId node, long sinceMs) {
    return progressMs.getOrDefault(node, Long.MIN_VALUE) >= sinceMs;
  }

  public void toController(PeerMessage message) {
    metadata.leader().ifPresent(leader -> context.sender().send(leader, message));
  }
}
