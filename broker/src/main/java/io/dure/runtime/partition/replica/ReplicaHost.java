package io.dure.runtime.partition.replica;

import io.dure.base.DiskException;
import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.durability.CommittedRecordsGuard;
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
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import io.dure.runtime.durability.DurabilityHost;
import io.dure.runtime.durability.OpenedLog;
import io.dure.runtime.host.CompletenessReporter;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.storage.StrayFolders;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One replica of one partition on this node: passes everything that happens to it as events to its
 * core, {@link Replica}. Accessed only from the partition's event loop.
 *
 * <p>Events are handled in the order of their arrival, each with all its {@link ReplicaEffects}
 * before the next one. Response callbacks may call back into this host.
 */
public final class ReplicaHost implements DurabilityHost.Owner, LogStartOffset.Host {
  /** The part of the event loop that holds its replicas. */
  public interface Owner {
    /** Something happened to a replica that was idle. */
    void onBusy(ReplicaHost host);

    void onLeads(ReplicaHost host);

    /** A commit quorum has joined the epoch that the replica leads. */
    void onOpened(ReplicaHost host, int epoch);

    void onMarkerCommitted(ReplicaHost host, TxnMarker marker, long offset);

    void onResigned(ReplicaHost host, int epoch);

    /** A fence is durable, and can be answered. */
    void onFenced(FenceRequest request, PeerMessage.FencedAt response);

    void checkLeadership(ReplicaHost host, Consumer<Boolean> done);

    void lookForDamage(ReplicaHost host, long offset);

    /** The disk failed under the replica, which has closed itself. */
    void onFailed(ReplicaHost host, DiskException why);

    /** The replica has found damage that it cannot continue with, and closes itself. */
    void onDamaged(ReplicaHost host, DiskException why);

    /** The leader lacks committed records of the replica, which closes itself. */
    void onCommittedRecordsLost(ReplicaHost host, String reason);

    /** The replica has closed after one of the last two events, and may be opened again. */
    void reopen(PartitionId partition);
  }

  /** The sender of a fence. */
  public record FenceRequest(NodeId controller, int controllerEpoch) {}

  private final PartitionId id;
  private final String topicName;
  private final LoopContext context;
  private final ReplicaServices services;
  private final Owner owner;
  private final GroupCommitLog groupCommitLog;
  private final CompletenessReporter completeness;
  private final Replica replica;
  private final PartitionState partition;
  private final LeaderStateReporter leaderState;
  private final LogStartOffset start;
  private final ReplicaActivity activity;
  private final ReplicaAssurance assurance;
  private final PartitionLoad load = new PartitionLoad();

  /** Absent while the replica is idle. */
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

  /** To be called once, when other objects can find the host. */
  public void begin() {
    groupCommitLog.flushWhatIsNot();
  }

  public PartitionId id() {
    return id;
  }

  public String topicName() {
    return topicName;
  }

  /** The replica's folder within the data folder. */
  public String folder() {
    return groupCommitLog.folder();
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

  /** Who leads the partition, and how much of it is committed. */
  public PartitionState partition() {
    return partition;
  }

  public ReplicaServices services() {
    return services;
  }

  /** Markers that are in the log and not committed yet. */
  public PendingMarkers pendingMarkers() {
    return work().markers();
  }

  /** The client requests that wait here. */
  public PendingClientRequests clients() {
    return work().clients();
  }

  /** Whether an append waits to be committed. */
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

  /** Whether the replica is busy or idle. */
  public ReplicaActivity activity() {
    return activity;
  }

  public ReplicaAssurance assurance() {
    return assurance;
  }

  public PartitionLoad load() {
    return load;
  }

  /** Whether the log was empty when it was opened. */
  public boolean beganEmpty() {
    return beganEmpty;
  }

  /** Whether this replica is a learner: it copies the log and does not count yet. */
  public boolean isLearner() {
    return learners.contains(context.settings().self());
  }

  /** Whether the replica is closed, or the disk has failed under it. */
  public boolean isClosed() {
    return closed;
  }

  /** Why this replica may hold less than it has acknowledged; empty if it is complete. */
  public Optional<String> incomplete() {
    return replica.state().isIncomplete() ? Optional.of(completeness.reason()) : Optional.empty();
  }

  /**
   * The end (exclusive) of what a reader of committed transactions may see. It lies before the
   * first transaction that is open, or whose marker is not committed.
   */
  public long lastStable() {
    PartitionLog log = groupCommitLog.log();
    return Math.min(partition.highWatermark(), Math.max(log.startOffset(), log.firstUnstable()));
  }

  /**
   * Tells {@code done} whether this node leads the partition, and no other node led it in a later
   * epoch when this method was called.
   */
  @Override
  public void checkLeadership(Consumer<Boolean> done) {
    owner.checkLeadership(this, done);
  }

  /** Has the log scrubbed from {@code offset} on, where damage was found. */
  public void lookForDamage(long offset) {
    owner.lookForDamage(this, offset);
  }

  // ---- events ----

  /**
   * Applies the partition of a newer committed image. An epoch without a leader is adopted, too:
   * this may be a new replica on a node that had one before and has lost its promises, and a leader
   * of an old epoch may still be running.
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

  /** Applies the topic's settings, if they differ from those in force. */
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

  /** Records for which the disk has no space are dropped; the leader sends them again. */
  public void onMessage(NodeId from, ReplicaMessage message) {
    if (message instanceof ReplicaMessage.Append append
        && !partition.isInternal()
        && !context.diskSpace().acceptsReplication(append.records().sizeBytes())) {
      return;
    }
    if (closed
        || setsAsideCommittedRecords(message)
        || durability().holdsBack(message, replica.epoch(), () -> onMessage(from, message))) {
      return;
    }
    boolean wasComplete = !replica.state().isIncomplete();
    long acknowledged = work().stuckLeader().acknowledged();
    on(new ReplicaEvent.Received(from, message));
    if (message instanceof ReplicaMessage.Began) {
      start.onFollowerBegan(from);
    }
    if (work().stuckLeader().acknowledged() > acknowledged) {
      services.onFollowerProgress(from);
    }
    if (wasComplete && replica.state().isIncomplete()) {
      completeness.becameIncomplete();
    }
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

  /** A batch was appended to the log as leader; {@code end} is its end (exclusive). */
  public void onAppended(long end) {
    on(new ReplicaEvent.Appended(end));
  }

  /** The log's first batch begins at {@code batchStart} now. */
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
    on(new ReplicaEvent.Flushed(generation, end));
    if (flushed) {
      start.onFlushed();
    }
  }

  @Override
  public void onFlushFailed(DiskException why) {
    fail(why);
  }

  /** The log was idle for long, and is flushed. */
  void onResting() {
    durability().on(new DurabilityEvent.Idle());
    durability().storeEnd();
    replica.rest(history());
  }

  /** The state is durable. */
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
   * Called about every 50 ms while the host is busy, about every second while it is idle, and more
   * seldom after some seconds of that.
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
    if (partition.leads() && leaderState.isDue(nowMs)) {
      work().effects().reportToController();
    }
    // A fence is answered when the state is durable, and the effects know to whom.
    if (!busy && !stepping && replica.state().equals(replica.durable()) && work().isDone()) {
      work = Optional.empty();
    }
  }

  // ---- the replica core ----

  /** Whether effects of an event are being carried out, so that an append has to wait. */
  public boolean isStepping() {
    return stepping;
  }

  private void on(ReplicaEvent event) {
    if (closed) {
      // Work on the disk that was under way when the replica closed. Its files may be gone.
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

  /** What {@code event} leads to comes before the events that wait. */
  void onNext(ReplicaEvent event) {
    work().events().addFirst(event);
  }

  // ---- failures and the end ----

  /**
   * The disk failed in work on this replica's files. If the files are damaged, they are scrubbed
   * and repaired, and the work is done later; if the disk is full, the node stops.
   */
  public void diskFailed(DiskException why) {
    if (why.passes()) {
      throw context.failed(id, why);
    }
    if (why.isCorrupt()) {
      lookForDamage(history().start());
      return;
    }
    fail(why);
  }

  /**
   * The log could not be written or truncated. A full disk stops the node. A leader is not opened
   * again in this process: it would lead its epoch a second time, maybe with other records.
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
   * Takes this replica out of use until the process is started again, because the disk failed under
   * it. Its promises and acknowledgements were durable and remain true; what else its files hold is
   * unknown.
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
   * The log cannot be truncated or read where it is damaged. Closes it, and has it opened again:
   * recovery sets the damaged part aside, and the replica copies it from the leader.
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
   * Keeps the directory for the operator if the leader lacks committed records of this log. The
   * replica is then opened again, empty and incomplete. A learner is exempt: that is how a replica
   * returns after an unclean election.
   */
  private boolean setsAsideCommittedRecords(ReplicaMessage message) {
    Optional<String> violation =
        isLearner()
            ? Optional.empty()
            : CommittedRecordsGuard.violation(message, replica, durability().storedEnd());
    violation.ifPresent(reason -> {
      owner.onCommittedRecordsLost(this, reason);
      close(() -> {
        long wallMs = context.clock().plausibleWallMs();
        StrayFolders.trySetAside(context.disk(), folder(), wallMs, reason);
        owner.reopen(id);
      });
    });
    return violation.isPresent();
  }

  private void endLeadership() {
    clients().endLeaderChange();
    if (partition.leads()) {
      work().effects().onResigned(partition.ledEpoch());
    }
    clients().close();
  }

  /** Closes the replica and its log, then runs {@code then}. Waiting requests are answered. */
  public void close(Runnable then) {
    closed = true;
    endLeadership();
    log().evictableProducers().track(ProducerTracker.NONE);
    groupCommitLog.close(then);
  }

  /** As {@link #close}, for a replica whose log is to be deleted. */
  public void discard(Runnable then) {
    groupCommitLog.writeNoMore();
    close(then);
  }

  /** For people who look for a fault. */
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
