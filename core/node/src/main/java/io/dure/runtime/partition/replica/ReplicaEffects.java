package io.dure.runtime.partition.replica;

import io.dure.base.Assurance;
import io.dure.base.DiskException;
import io.dure.base.PartitionId;
import io.dure.durability.DurabilityEvent;
import io.dure.log.format.TxnMarker;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import io.dure.replication.Role;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.PeerMessage;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the effects returned by the core of one replica: appends to and truncates its log, sends
 * records to followers, and notifies listeners of commits and leadership changes. Accessed only
 * from the partition's event loop.
 */
final class ReplicaEffects {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicaEffects.class);

  /** The replica's host. */
  interface Host {
    void on(ReplicaEvent event);

    boolean isClosed();

    /** Called when the records that a follower needs from this offset on are corrupt. */
    void onUnreadable(long offset);

    /** Called when the log has failed outside the handling of an event. */
    void onDiskFailure(DiskException cause);

    void report(Notice notice);
  }

  /** A change that concerns other components of the event loop. */
  sealed interface Notice {}

  record Leads() implements Notice {}

  record Opened(int epoch) implements Notice {}

  record Resigned(int epoch) implements Notice {}

  record Fenced(FenceRequest request, PeerMessage.FencedAt response) implements Notice {}

  record MarkerCommitted(TxnMarker marker, long offset) implements Notice {}

  private final PartitionId id;
  private final Host host;
  private final ReplicaParts parts;
  private final LoopContext context;
  private final GroupCommitLog groupCommitLog;
  private final PartitionState partition;
  private final PendingClientRequests clients;
  private final PendingMarkers markers;
  private final Consumer<ReplicaEvent> next;
  private final FollowerSender followers;
  private Optional<FenceRequest> newestFence = Optional.empty();
  private boolean isPacingTickScheduled;

  /**
   * @param next queues an event ahead of all other pending events
   */
  ReplicaEffects(
      ReplicaParts parts,
      PendingClientRequests clients,
      PendingMarkers markers,
      Consumer<ReplicaEvent> next,
      Host host) {
    this.partition = parts.partition();
    this.id = partition.image().id();
    this.host = host;
    this.parts = parts;
    this.context = parts.services().context();
    this.groupCommitLog = parts.groupCommitLog();
    this.clients = clients;
    this.markers = markers;
    this.next = next;
    this.followers =
        new FollowerSender(
            id,
            context,
            parts.services(),
            groupCommitLog,
            host::onUnreadable,
            host::onDiskFailure,
            this::tick);
  }

  /** Records a fence request, whose sender receives the next fence response. */
  void onFenceRequest(FenceRequest request) {
    newestFence = Optional.of(request);
  }

  void run(ReplicaEffect effect) {
    switch (effect) {
      case ReplicaEffect.Truncate e -> {
        groupCommitLog.truncateTo(e.end());
        groupCommitLog.log().producers().committedTo(partition.highWatermark());
        clients.truncated(e.end());
      }
      case ReplicaEffect.Reset e -> reset(e);
      case ReplicaEffect.Append e -> {
        groupCommitLog.append(e.records());
        parts.load().recordWrite(e.records().sizeBytes());
      }
      case ReplicaEffect.Persist e -> persist(e.state());
      case ReplicaEffect.Send e -> {
        if (e.message() instanceof ReplicaMessage.ResetLog resetLog) {
          followers.sendReset(e.to(), resetLog);
        } else {
          followers.message(e.to(), e.message());
        }
      }
      case ReplicaEffect.SendRecords e ->
          next.accept(followers.records(e, parts.replica().history().end(), partition.image()));
      case ReplicaEffect.RespondToFence e ->
          newestFence.ifPresent(request -> host.report(new Fenced(request, fenceResponse(e))));
      case ReplicaEffect.Committed e -> onCommitted(e.highWatermark());
      case ReplicaEffect.BecameLeader e -> {
        partition.onLeads(e.epoch());
        host.report(new Leads());
        groupCommitLog.log().purgeGuard().onBecomeLeader();
        parts.start().onLeads();
      }
      case ReplicaEffect.Opened e -> {
        partition.onOpened();
        parts.start().onOpened();
        reportToController();
        host.report(new Opened(e.epoch()));
        clients.commitWatchers().wakeAll();
      }
      case ReplicaEffect.Resigned e -> onResigned(e.epoch());
      case ReplicaEffect.InSync e -> {
        parts.leaderState().keepingUp(e.replicas());
        reportToController();
      }
    }
  }

  private void reset(ReplicaEffect.Reset reset) {
    long end = groupCommitLog.log().endOffset();
    groupCommitLog.resetTo(reset.start(), reset.producers());
    clients.rejectAppends(); // their records are gone
    if (parts.replica().leads() && !parts.start().isReadOnly()) {
      LOG.warn(
          "the log in {}, which ended at offset {}, lacks records that are in tiered storage;"
              + " it resumes after them, at offset {}",
          groupCommitLog.directory(),
          end,
          reset.start());
    }
  }

  /** Schedules an early tick for paced records, which would otherwise wait for the next append. */
  void tickIfPaced() {
    if (!isPacingTickScheduled && parts.replica().hasPacedRecords()) {
      isPacingTickScheduled = true;
      context.loop().schedule(Replica.PACING_MS, this::onPacingTick);
    }
  }

  private void onPacingTick() {
    isPacingTickScheduled = false;
    tick();
  }

  private void tick() {
    host.on(new ReplicaEvent.Tick(context.clock().nowMs()));
  }

  private void persist(ReplicaState state) {
    Runnable done = () -> onPersisted(state);
    if (state.joinedEpoch() == state.epoch()) {
      long held = groupCommitLog.durability().onJoining();
      context.states().persist(id, state, held, context.loop(), done);
    } else {
      context.states().persist(id, state, context.loop(), done);
      // Joining the epoch requires this flush, which can overlap with the election.
      groupCommitLog.durability().on(new DurabilityEvent.FlushDue());
    }
  }

  private void onPersisted(ReplicaState state) {
    boolean before = parts.replica().durable().isIncomplete();
    groupCommitLog.log().onEpochAdopted(state.epoch());
    host.on(new ReplicaEvent.Persisted(state));
    parts.start().onFlushed();
    if (!host.isClosed() && before && !parts.replica().durable().isIncomplete()) {
      groupCommitLog.log().markComplete();
      groupCommitLog.durability().on(new DurabilityEvent.Completed());
      parts.completeness().becameComplete();
    }
  }

  private PeerMessage.FencedAt fenceResponse(ReplicaEffect.RespondToFence fenced) {
    Assurance assurance =
        parts
            .assurance()
            .onFenceResponse(
                id, parts.replica(), parts.services().metadata(), context.clock().nowMs());
    return new PeerMessage.FencedAt(
        id,
        fenced.epoch(),
        fenced.joinedEpoch(),
        groupCommitLog.log().startOffset(),
        fenced.end(),
        assurance);
  }

  private void onCommitted(long highWatermark) {
    partition.onCommitted(highWatermark);
    if (parts.replica().role() instanceof Role.Leading(var leadership)) {
      groupCommitLog.dropRecentRecords(Math.min(highWatermark, leadership.sentEnd()));
    }
    groupCommitLog.log().producers().committedTo(highWatermark);
    // Notify the partition's coordinator of a marker before responding to the node that sent it,
    // because that node may query the coordinator immediately.
    markers.committed(
        highWatermark, (marker, offset) -> host.report(new MarkerCommitted(marker, offset)));
    clients.committed(highWatermark, partition.lastStable(groupCommitLog.log()));
    parts.start().onCommitted();
  }

  /** Called when this replica no longer leads {@code epoch}. */
  void onResigned(int epoch) {
    partition.onResigned();
    parts.leaderState().resigned();
    parts.services().onResigned(id);
    groupCommitLog.dropRecentRecords();
    markers.clear();
    parts.start().onResigned();
    clients.resigned();
    host.report(new Resigned(epoch));
  }

  void resendReportIfDue(long nowMs) {
    if (partition.leads() && parts.leaderState().pollResendDue(nowMs)) {
      reportToController();
    }
  }

  /** Reports to the controller any leader state that the committed image does not reflect yet. */
  private void reportToController() {
    parts.leaderState().report(partition.image(), partition.ledEpoch(), partition.isOpened());
  }
}
