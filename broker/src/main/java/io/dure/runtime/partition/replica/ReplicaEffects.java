package io.dure.runtime.partition.replica;

import io.dure.base.Assurance;
import io.dure.base.PartitionId;
import io.dure.durability.DurabilityEvent;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaState;
import io.dure.replication.Role;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.partition.replica.ReplicaHost.FenceRequest;
import io.dure.runtime.peer.PeerMessage;
import java.util.Optional;

/**
 * Executes the effects returned by the core of one replica: appends to and truncates its log, sends
 * records to followers, and notifies listeners of commits and leadership changes. Accessed only
 * from the partition's event loop.
 */
final class ReplicaEffects {
  private final PartitionId id;
  private final ReplicaHost host;
  private final LoopContext context;
  private final ReplicaServices services;
  private final ReplicaHost.Owner owner;
  private final GroupCommitLog groupCommitLog;
  private final PartitionState partition;
  private final LeaderStateReporter leaderState;
  private final FollowerSender followers;
  private Optional<FenceRequest> newestFence = Optional.empty();
  private boolean isPacingTickScheduled;

  ReplicaEffects(
      ReplicaHost host,
      ReplicaServices services,
      ReplicaHost.Owner owner,
      LeaderStateReporter leaderState) {
    this.id = host.id();
    this.host = host;
    this.context = services.context();
    this.owner = owner;
    this.services = services;
    this.groupCommitLog = host.groupCommitLog();
    this.partition = host.partition();
    this.leaderState = leaderState;
    this.followers = new FollowerSender(id, context, services, groupCommitLog, host::requestScrub);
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
      }
      case ReplicaEffect.Reset e -> groupCommitLog.resetTo(e.start(), e.producers());
      case ReplicaEffect.Append e -> {
        groupCommitLog.append(e.records());
        host.load().recordWrite(e.records().sizeBytes());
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
          host.onNext(followers.records(e, host.replica().history().end(), partition.image()));
      case ReplicaEffect.RespondToFence e ->
          newestFence.ifPresent(request -> owner.onFenced(request, fenceResponse(e)));
      case ReplicaEffect.Committed e -> onCommitted(e.highWatermark());
      case ReplicaEffect.BecameLeader e -> {
        partition.onLeads(e.epoch());
        owner.onLeads(host);
        groupCommitLog.log().purgeGuard().onBecomeLeader();
        host.start().onLeads();
      }
      case ReplicaEffect.Opened e -> {
        partition.onOpened();
        host.start().onOpened();
        reportToController();
        owner.onOpened(host, e.epoch());
        host.clients().commitWatchers().wakeAll();
      }
      case ReplicaEffect.Resigned e -> onResigned(e.epoch());
      case ReplicaEffect.InSync e -> {
        leaderState.keepingUp(e.replicas());
        reportToController();
      }
    }
  }

  /** Schedules an early tick for paced records, which would otherwise wait for the next append. */
  void tickIfPaced() {
    if (!isPacingTickScheduled && host.replica().hasPacedRecords()) {
      isPacingTickScheduled = true;
      context.loop().schedule(Replica.PACING_MS, this::onPacingTick);
    }
  }

  private void onPacingTick() {
    isPacingTickScheduled = false;
    host.on(new ReplicaEvent.Tick(context.clock().nowMs()));
  }

  private void persist(ReplicaState state) {
    Runnable done = () -> host.onPersisted(state);
    if (state.joinedEpoch() == state.epoch()) {
      long held = groupCommitLog.durability().onJoining();
      context.states().persist(id, state, held, context.loop(), done);
    } else {
      context.states().persist(id, state, context.loop(), done);
      // Joining the epoch requires this flush, which can overlap with the election.
      groupCommitLog.durability().on(new DurabilityEvent.FlushDue());
    }
  }

  private PeerMessage.FencedAt fenceResponse(ReplicaEffect.RespondToFence fenced) {
    Assurance assurance =
        host.assurance()
            .onFenceResponse(id, host.replica(), services.metadata(), context.clock().nowMs());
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
    if (host.replica().role() instanceof Role.Leading(var leadership)) {
      groupCommitLog.dropRecentRecords(Math.min(highWatermark, leadership.sentEnd()));
    }
    groupCommitLog.log().producers().committedTo(highWatermark);
    // Notify the partition's coordinator of a marker before responding to the node that sent it,
    // because that node may query the coordinator immediately.
    host.pendingMarkers()
        .committed(
            highWatermark, (marker, offset) -> owner.onMarkerCommitted(host, marker, offset));
    host.clients().committed(highWatermark, host.lastStable());
    host.start().onCommitted();
  }

  /** Called when this replica no longer leads {@code epoch}. */
  void onResigned(int epoch) {
    partition.onResigned();
    leaderState.resigned();
    groupCommitLog.dropRecentRecords();
    host.pendingMarkers().clear();
    host.start().onResigned();
    host.clients().resigned();
    owner.onResigned(host, epoch);
  }

  /** Reports to the controller any leader state that the committed image does not reflect yet. */
  void reportToController() {
    leaderState.report(partition.image(), partition.ledEpoch(), partition.isOpened());
  }
}
