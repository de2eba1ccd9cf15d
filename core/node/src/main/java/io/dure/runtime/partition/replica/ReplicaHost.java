package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.log.PartitionLog;
import io.dure.log.format.TxnMarker;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEvent;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.LogDirectory;
import io.dure.runtime.storage.StrayDirectories;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Hosts one replica of a partition on this node by passing all inputs as events to its core, {@link
 * Replica}. Accessed only from the partition's event loop.
 *
 * <p>Events are handled in arrival order, and all {@link ReplicaEffects} of an event run before the
 * next event. Response callbacks may reenter this host.
 */
public final class ReplicaHost implements DurabilityHost.Owner, LogStartOffset.Host {
  /** The component of the event loop that owns its replicas. */
  public interface Owner {
    /** Called when an idle replica receives an event, or a replica stops streaming. */
    void onBusy(ReplicaHost host);

    void onLeads(ReplicaHost host);

    /** Called when a commit quorum has joined the epoch that the replica leads. */
    void onOpened(ReplicaHost host, int epoch);

    void onMarkerCommitted(ReplicaHost host, TxnMarker marker, long offset);

    void onResigned(ReplicaHost host, int epoch);

    /** Called when a fence is durable and its response can be sent. */
    void onFenced(FenceRequest request, PeerMessage.FencedAt response);

    void checkLeadership(ReplicaHost host, Consumer<Boolean> done);

    void requestScrub(ReplicaHost host, long offset);

    /** Called when the replica has closed itself after a disk failure. */
    void onFailed(ReplicaHost host, DiskException why);

    /**
     * Called when the replica closes itself because of corruption that prevents it from continuing.
     */
    void onDamaged(ReplicaHost host, DiskException why);

    /**
     * Called when the replica closes itself because the leader is missing records that the replica
     * knows to be committed.
     */
    void onCommittedRecordsLost(ReplicaHost host, String reason);

    /** Called when the replica has closed after corruption or lost records, and may be reopened. */
    void reopen(PartitionId partition);
  }

  private final PartitionId id;
  private final String topicName;
  private final LoopContext context;
  private final ReplicaServices services;
  private final Owner owner;
  private final LogDirectory files;
  private final GroupCommitLog groupCommitLog;
  private final CompletenessReporter completeness;
  private final Replica replica;
  private final PartitionState partition;
  private final LeaderStateReporter leaderState;
  private final LogStartOffset start;
  private final ReplicaActivity activity = new ReplicaActivity();
  private final ReplicaAssurance assurance;
  private final PartitionLoad load = new PartitionLoad();

  /** Empty while the replica is idle. */
  private Optional<ReplicaWork> work = Optional.empty();

  private final boolean beganEmpty;
  private boolean closed;

  public ReplicaHost(
      PartitionImage image,
      TopicImage topic,
      Incarnation incarnation,
      OpenedLog opened,
      ReplicaServices services,
      Owner owner) {
    PartitionLog log = opened.log();
    this.id = image.id();
    this.topicName = topic.name();
    this.beganEmpty = log.endOffset() == 0;
    this.context = services.context();
    this.owner = owner;
    this.services = services;
    this.files = opened.files();
    this.groupCommitLog = new GroupCommitLog(context, opened, this);
    this.completeness = new CompletenessReporter(opened);
    this.replica =
        new Replica(
            context.settings().self(),
            incarnation,
            opened.verdict().applyTo(opened.evidence().state()),
            image.epoch(),
            log.history(),
            log.flushedEnd(),
            services.replicaSettings());
    replica.compactedBefore(log.lastCompactedEnd());
    opened.unjoinedEpoch().ifPresent(replica::verifiedThrough);
    this.partition = new PartitionState(image, topic.internal(), services, replica);
    this.leaderState = new LeaderStateReporter(id, services);
    this.assurance = new ReplicaAssurance(opened.verdict());
    this.start = new LogStartOffset(this, partition, groupCommitLog, services);
  }

  ReplicaWork work() {
    if (work.isEmpty()) {
      var parts =
          new ReplicaParts(
              services,
              replica,
              groupCommitLog,
              completeness,
              partition,
              leaderState,
              start,
              assurance,
              load);
      work = Optional.of(new ReplicaWork(parts, new EffectsHost()));
    }
    return work.get();
  }

  boolean hasWork() {
    return work.isPresent();
  }

  void releaseWorkIfDone() {
    work = work.filter(it -> !it.isDone());
  }

  /** Starts the replica. Must be called once, after the host is visible to other objects. */
  public void begin() {
    groupCommitLog.flushRecovered();
  }

  public PartitionId id() {
    return id;
  }

  public String topicName() {
    return topicName;
  }

  /** Returns the replica's directory within the data directory. */
  public String directory() {
    return groupCommitLog.directory();
  }

  public PartitionLog log() {
    return groupCommitLog.log();
  }

  public GroupCommitLog groupCommitLog() {
    return groupCommitLog;
  }

  DurabilityHost durability() {
    return groupCommitLog.durability();
  }

  LogDirectory files() {
    return files;
  }

  CompletenessReporter completeness() {
    return completeness;
  }

  public Replica replica() {
    return replica;
  }

  /** Returns the leadership and commit state of the partition. */
  public PartitionState partition() {
    return partition;
  }

  public ReplicaServices services() {
    return services;
  }

  /** Returns the markers that are in the log but not yet committed. */
  public PendingMarkers pendingMarkers() {
    return work().markers();
  }

  /** Returns the pending client requests. */
  public PendingClientRequests clients() {
    return work().clients();
  }

  public LogStartOffset start() {
    return start;
  }

  /** See {@link LeaderStateReporter#inSync}. */
  @Override
  public Set<NodeId> inSync() {
    return leaderState.inSync();
  }

  /** Returns the busy or idle state of the replica. */
  public ReplicaActivity activity() {
    return activity;
  }

  public ReplicaAssurance assurance() {
    return assurance;
  }

  public PartitionLoad load() {
    return load;
  }

  /** Returns true if the log was empty when it was opened. */
  public boolean beganEmpty() {
    return beganEmpty;
  }

  /** Returns true if this replica is a learner, which replicates the log but does not vote yet. */
  public boolean isLearner() {
    return partition.learners().contains(context.settings().self());
  }

  /** Returns true if the replica is closed or its disk has failed. */
  public boolean isClosed() {
    return closed;
  }

  /**
   * Returns the reason why this replica may be missing acknowledged records, or empty if it is
   * complete.
   */
  public Optional<String> incomplete() {
    return replica.state().isIncomplete() ? Optional.of(completeness.reason()) : Optional.empty();
  }

  /** See {@link PartitionState#lastStable}. */
  public long lastStable() {
    return partition.lastStable(log());
  }

  /**
   * Verifies that this node is the leader and that no other node led the partition in a later epoch
   * at the time of the call, and passes the result to {@code done}.
   */
  @Override
  public void checkLeadership(Consumer<Boolean> done) {
    owner.checkLeadership(this, done);
  }

  /** Requests a scrub of the log starting at {@code offset}, where corruption was detected. */
  public void requestScrub(long offset) {
    owner.requestScrub(this, offset);
  }

  // ---- events ----

  /** See {@link Replica#discardLog}. Must not be called while the core is stepping. */
  public void discardLog() {
    replica.discardLog().forEach(work().effects()::run);
  }

  /** Called when a batch was appended as leader; {@code end} is its end offset (exclusive). */
  public void onAppended(long end) {
    on(new ReplicaEvent.Appended(end));
  }

  /** Called when the first batch of the log now starts at {@code batchStart}. */
  @Override
  public void onStartMoved(long batchStart) {
    on(new ReplicaEvent.StartMoved(batchStart));
  }

  @Override
  public boolean hasJoined() {
    return replica.hasJoined();
  }

  @Override
  public long highWatermark() {
    return replica.highWatermark();
  }

  @Override
  public void onDurable(long generation, long end, boolean flushed) {
    if (flushed) {
      on(new ReplicaEvent.Flushed(generation, end));
      start.onFlushed();
    } else {
      on(new ReplicaEvent.AcknowledgedEarly(generation, end));
    }
  }

  @Override
  public void onFlushFailed(DiskException why) {
    fail(why);
  }

  // ---- the replica core ----

  /**
   * Returns true while the effects of an event are running, during which an append must be
   * deferred.
   */
  public boolean isStepping() {
    return work.isPresent() && work.get().isStepping();
  }

  /** See {@link PendingClientRequests#isElecting}. */
  public boolean isElecting() {
    return work.isPresent() && work.get().clients().isElecting();
  }

  /** Returns true if this leader's next append has to create files or record a new epoch. */
  public boolean awaitsFirstWrite() {
    return partition.leads()
        && (files.needsCreation() || log().history().lastEpoch() < partition.ledEpoch());
  }

  /** Returns true if this replica leads, and an append need not wait for anything. */
  public boolean isReadyToAppend() {
    return partition.leads() && !isStepping() && !isElecting() && !awaitsFirstWrite();
  }

  void on(ReplicaEvent event) {
    if (closed) {
      // Completion of disk I/O that was in progress when the replica closed. Its files may have
      // been deleted.
      return;
    }
    long nowMs = context.clock().nowMs();
    replica.advanceTime(nowMs);
    if (activity.onEvent(nowMs)) {
      owner.onBusy(this);
    }
    step(event);
    if (activity.isStreaming() && !replica.isStreaming()) {
      activity.setStreaming(false);
      owner.onBusy(this);
    }
  }

  /** Like {@link #on}, for an event that does not make the replica busy. */
  void step(ReplicaEvent event) {
    try {
      work().step(event);
    } catch (DiskException e) {
      writeFailed(e);
    } catch (RuntimeException e) {
      throw context.failed(id, e);
    }
  }

  private final class EffectsHost implements ReplicaEffects.Host {
    @Override
    public void on(ReplicaEvent event) {
      ReplicaHost.this.on(event);
    }

    @Override
    public boolean isClosed() {
      return closed;
    }

    @Override
    public void onUnreadable(long offset) {
      requestScrub(offset);
      work().stuckLeader().onUnreadable(offset);
    }

    @Override
    public void onDiskFailure(DiskException cause) {
      writeFailed(cause);
    }

    @Override
    public void report(ReplicaEffects.Notice notice) {
      switch (notice) {
        case ReplicaEffects.Leads _ -> owner.onLeads(ReplicaHost.this);
        case ReplicaEffects.Opened it -> owner.onOpened(ReplicaHost.this, it.epoch());
        case ReplicaEffects.Resigned it -> owner.onResigned(ReplicaHost.this, it.epoch());
        case ReplicaEffects.Fenced it -> owner.onFenced(it.request(), it.response());
        case ReplicaEffects.MarkerCommitted it ->
            owner.onMarkerCommitted(ReplicaHost.this, it.marker(), it.offset());
      }
    }
  }

  // ---- failures and closing ----

  /**
   * Handles a disk error on this replica's files. If the files are corrupt, they are scrubbed and
   * repaired, and the operation is retried later. If the disk is full, the node stops.
   */
  public void diskFailed(DiskException why) {
    if (why.isTransient()) {
      throw context.failed(id, why);
    }
    if (why.isCorrupt()) {
      requestScrub(log().history().start());
      return;
    }
    fail(why);
  }

  /**
   * Handles a failure to write or truncate the log. A full disk stops the node. A leader is not
   * reopened in this process, because it would lead its epoch a second time, possibly with
   * different records.
   */
  public void writeFailed(DiskException why) {
    if (why.isFull()) {
      throw context.failed(id, why);
    }
    if (why.isCorrupt() && !partition.leads()) {
      recover(why);
    } else {
      fail(why);
    }
  }

  /**
   * Takes this replica offline until the process restarts, because its disk has failed. Its
   * promises and acknowledgments were durable and remain valid; the remaining contents of its files
   * are unknown.
   */
  private void fail(DiskException why) {
    if (closed) {
      return;
    }
    closed = true;
    work().dropEvents();
    log().evictableProducers().untrack();
    groupCommitLog.abandon();
    endLeadership();
    owner.onFailed(this, why);
  }

  /**
   * Closes and reopens a log that cannot be truncated or read because of corruption. Recovery sets
   * the corrupt part aside, and the replica fetches it from the leader again.
   */
  private void recover(DiskException damage) {
    if (closed) {
      return;
    }
    work().dropEvents();
    owner.onDamaged(this, damage);
    groupCommitLog.recoverFrom(partition.highWatermark(), String.valueOf(damage.getMessage()));
    close(() -> owner.reopen(id));
  }

  private void endLeadership() {
    clients().endElection();
    if (partition.leads()) {
      work().effects().onResigned(partition.ledEpoch());
    }
    clients().close();
  }

  /** Closes the replica and its log, then runs {@code then}. Pending requests are completed. */
  public void close(Runnable then) {
    closed = true;
    endLeadership();
    log().evictableProducers().untrack();
    groupCommitLog.close(then);
  }

  /** Like {@link #close}, for a replica whose log will be deleted. */
  public void discard(Runnable then) {
    groupCommitLog.skipFlushOnClose();
    close(then);
  }

  /** Returns a description for troubleshooting. */
  @Override
  public String toString() {
    return "%s %s %s end %d flushed %d committed %d%s"
        .formatted(
            id,
            replica.role().getClass().getSimpleName(),
            replica.state(),
            replica.history().end(),
            replica.flushedEnd(),
            partition.highWatermark(),
            partition.isOpened() ? " open" : "");
  }

  /**
   * Sets the directory aside for the operator, because the leader is missing committed records of
   * this log. The replica is then reopened, empty and incomplete.
   */
  void setAside(String reason) {
    owner.onCommittedRecordsLost(this, reason);
    close(() -> {
      long wallMs = context.clock().plausibleWallMs();
      StrayDirectories.trySetAside(context.disk(), directory(), wallMs, reason);
      owner.reopen(id);
    });
  }
}
