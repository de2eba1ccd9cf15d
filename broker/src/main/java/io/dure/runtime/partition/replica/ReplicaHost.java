package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.durability.DurabilityEvent;
import io.dure.log.PartitionLog;
import io.dure.log.format.EpochHistory;
import io.dure.log.format.TxnMarker;
import io.dure.log.producer.ProducerTracker;
import io.dure.log.settings.LogSettings;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaState;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.LogDirectory;
import io.dure.runtime.storage.StrayDirectories;
import java.util.ArrayDeque;
import java.util.List;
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
    /** Called when an idle replica receives an event. */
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

  /** The sender of a fence request. */
  public record FenceRequest(NodeId controller, int controllerEpoch) {}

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
  private final ReplicaActivity activity;
  private final ReplicaAssurance assurance;
  private final PartitionLoad load = new PartitionLoad();

  /** Empty while the replica is idle. */
  private Optional<ReplicaWork> work = Optional.empty();

  private final boolean beganEmpty;
  private boolean stepping;
  private boolean closed;
  private int appointedEpoch = -1;
  private List<NodeId> learners = List.of();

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
    this.partition = new PartitionState(image, topic.internal(), context, replica);
    this.leaderState = new LeaderStateReporter(id, services);
    this.assurance = new ReplicaAssurance(opened.verdict());
    this.start = new LogStartOffset(this, partition, groupCommitLog, context);
    this.activity = new ReplicaActivity(this, context);
  }

  private ReplicaWork work() {
    if (work.isEmpty()) {
      var effects = new ReplicaEffects(this, services, owner, leaderState);
      work = Optional.of(ReplicaWork.of(this, services, effects));
    }
    return work.get();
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

  public EpochHistory history() {
    return groupCommitLog.log().history();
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

  /** Returns true if an append is waiting to be committed. */
  boolean hasPendingAppends() {
    return work.isPresent() && !clients().appends().isEmpty();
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
    return learners.contains(context.settings().self());
  }

  @Override
  public boolean isReadOnly() {
    return services.metadata().image().mirrors().isReadOnly(id.topic());
  }

  @Override
  public long copyOrigin() {
    return isReadOnly()
        ? services.metadata().image().mirrors().partition(id).origin().orElse(0L)
        : 0;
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

  /**
   * Returns the last stable offset: the end (exclusive) of the records visible to READ_COMMITTED
   * readers. It precedes the first transaction that is open or whose marker is not committed.
   */
  public long lastStable() {
    PartitionLog log = groupCommitLog.log();
    return Math.min(partition.highWatermark(), Math.max(log.startOffset(), log.firstUnstable()));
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

  /**
   * Returns the entry point for writes and messages. The host does not retain it, to save memory.
   */
  public ReplicaInbox inbox() {
    return new ReplicaInbox(this, files, completeness);
  }

  /** See {@link StuckLeader#acknowledged}. */
  long acknowledgments() {
    return work().stuckLeader().acknowledged();
  }

  // ---- events ----

  /**
   * Applies the partition from a newer committed image. A leaderless epoch is also adopted, because
   * this may be a new replica on a node that has lost the promises of an earlier replica while a
   * leader of an old epoch is still running.
   */
  public void onImage(PartitionImage newer) {
    partition.onImage(newer);
    boolean changed = newer.epoch() > appointedEpoch || !newer.learners().equals(learners);
    if (newer.leader().isEmpty()) {
      if (newer.epoch() > replica.epoch()) {
        on(new ReplicaEvent.Fenced(newer.epoch()));
      }
    } else if (changed) {
      if (newer.epoch() > appointedEpoch) {
        start.onEpoch(newer.logStart());
      }
      appointedEpoch = newer.epoch();
      learners = newer.learners();
      on(
          new ReplicaEvent.Appointed(
              new Appointment(
                  newer.epoch(),
                  newer.leader().get(),
                  newer.leaderIncarnation(),
                  newer.replicas(),
                  learners,
                  newer.commitQuorum())));
      clients().commitWatchers().wakeAll();
    }
  }

  /** Applies the topic's settings if they differ from the effective ones. */
  public void onSettings(LogSettings settings) {
    if (!settings.equals(groupCommitLog.log().settings())) {
      groupCommitLog.log().settings(settings);
      durability().onSettings();
      start.settingsChanged();
    }
  }

  public void onRegistered(Incarnation incarnation) {
    on(new ReplicaEvent.Registered(incarnation));
  }

  public void onFence(FenceRequest request, int epoch) {
    work().effects().onFenceRequest(request);
    on(new ReplicaEvent.Fenced(epoch));
  }

  /** See {@link Replica#discardLog}. Must not be called while the core is stepping. */
  public void discardLog() {
    replica.discardLog().forEach(work().effects()::run);
  }

  public void onPeerConnected(NodeId peer) {
    if (partition.image().hasMember(peer)) {
      start.onPeerConnected(peer);
      on(new ReplicaEvent.PeerConnected(peer));
    }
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

  /** Called when the log has been idle for a long time and is flushed. */
  void onLongIdle() {
    durability().onIdle();
    durability().storeEnd();
    replica.releaseMemory(history());
  }

  /** Called when the state has become durable. */
  void onPersisted(ReplicaState state) {
    boolean before = replica.durable().isIncomplete();
    groupCommitLog.log().onEpochAdopted(state.epoch());
    on(new ReplicaEvent.Persisted(state));
    start.onFlushed();
    if (!closed && before && !replica.durable().isIncomplete()) {
      groupCommitLog.log().markComplete();
      durability().on(new DurabilityEvent.Completed());
      completeness.becameComplete();
    }
  }

  /**
   * Called about every 50 ms while the host is busy, about every second while it is idle, and less
   * often after it has been idle for several seconds.
   */
  public void onTick(long nowMs) {
    activity.onTick(nowMs);
    clients().expire(nowMs);
    if (closed) {
      return;
    }
    try {
      start.onTick(nowMs);
      groupCommitLog.onTick(nowMs);
    } catch (DiskException e) {
      diskFailed(e);
    }
    if (closed) {
      return;
    }
    clients().endLongLeaderChange(nowMs);
    boolean busy = activity.isBusy(nowMs);
    step(new ReplicaEvent.Tick(nowMs));
    if (!busy && groupCommitLog.isIdle()) {
      groupCommitLog.dropRecentRecords();
    }
    work().stuckLeader().onTick(nowMs);
    if (partition.leads() && leaderState.pollResendDue(nowMs)) {
      work().effects().reportToController();
    }
    // A fence response is sent once the state is durable, and the effects hold its recipient.
    if (!busy && !stepping && replica.state().equals(replica.durable()) && work().isDone()) {
      work = Optional.empty();
    }
  }

  // ---- the replica core ----

  /**
   * Returns true while the effects of an event are running, during which an append must be
   * deferred.
   */
  public boolean isStepping() {
    return stepping;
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
  }

  private void step(ReplicaEvent event) {
    work().events().add(event);
    if (stepping) {
      return;
    }
    try {
      stepAll();
      work().effects().tickIfPaced();
      clients().leaderChange().drain();
    } catch (DiskException e) {
      writeFailed(e);
    } catch (RuntimeException e) {
      throw context.failed(id, e);
    }
  }

  private void stepAll() {
    stepping = true;
    ArrayDeque<ReplicaEvent> queue = work().events();
    for (ReplicaEvent next = queue.poll(); next != null; next = queue.poll()) {
      if (next instanceof ReplicaEvent.Fenced(int epoch)
          && epoch > replica.epoch()
          && !partition.isInternal()) {
        clients().leaderChange().begin(context.clock().nowMs(), partition.leads());
      }
      for (ReplicaEffect effect : replica.step(next)) {
        work().effects().run(effect);
      }
      assurance.onStep(replica, context.clock());
      if (replica.leader().isPresent()) {
        clients().endLeaderChange();
      }
    }
    stepping = false;
  }

  /** Queues {@code event} ahead of all other pending events. */
  void onNext(ReplicaEvent event) {
    work().events().addFirst(event);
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
      requestScrub(history().start());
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
    stepping = false;
    work().events().clear();
    log().evictableProducers().track(ProducerTracker.NONE);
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
    stepping = false;
    work().events().clear();
    owner.onDamaged(this, damage);
    groupCommitLog.recoverFrom(history().end(), String.valueOf(damage.getMessage()));
    close(() -> owner.reopen(id));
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

  private void endLeadership() {
    clients().endLeaderChange();
    if (partition.leads()) {
      work().effects().onResigned(partition.ledEpoch());
    }
    clients().close();
  }

  /** Closes the replica and its log, then runs {@code then}. Pending requests are completed. */
  public void close(Runnable then) {
    closed = true;
    endLeadership();
    log().evictableProducers().track(ProducerTracker.NONE);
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
}
