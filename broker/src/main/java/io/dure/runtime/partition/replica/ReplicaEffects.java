package io.dure.runtime.partition.replica;

import io.dure.base.Assurance;
import io.dure.base.PartitionId;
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
 * Carries out the effects that the core of one replica returns: writes and truncates its log, sends
 * records to followers, and tells those concerned that records are committed or that the leadership
 * has changed. Accessed only from the partition's event loop.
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
    this.followers = new FollowerSender(id, context, services, groupCommitLog, host::lookForDamage);
  }

  /** A fence request has arrived; the next answer to a fence goes to its sender. */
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
        host.load().took(e.records().sizeBytes());
      }
      case ReplicaEffect.Persist e -> persist(e.state());
      case ReplicaEffect.Send e -> {
        if (e.message() instanceof ReplicaMessage.ResetLog resetLog) {
          followers.restart(e.to(), resetLog);
        } else {
          followers.message(e.to(), e.message());
        }
      }
      case ReplicaEffect.SendRecords e -> {
        long sentTo = followers.records(e, host.replica().history().end(), partition.image());
        host.onNext(new ReplicaEvent.Sent(e.to(), e.epoch(), sentTo));
      }
      case ReplicaEffect.AnswerFence e ->
          newestFence.ifPresent(request -> owner.onFenced(request, answer(e)));
      case ReplicaEffect.Committed e -> onCommitted(e.highWatermark());
      case ReplicaEffect.Leads e -> {
        partition.onLeads(e.epoch());
        owner.onLeads(host);
        groupCommitLog.log().purgeGuard().onLeads();
        host.start().onLeads();
      }
      case ReplicaEffect.Opened e -> {
        partition.onOpened();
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

  private void persist(ReplicaState state) {
    Runnable done = () -> host.onPersisted(state);
    if (state.joinedEpoch() == state.epoch()) {
      long held = groupCommitLog.durability().onJoining();
      context.states().persist(id, state, held, context.loop(), done);
    } else {
      context.states().persist(id, state, context.loop(), done);
    }
  }

  private PeerMessage.FencedAt answer(ReplicaEffect.AnswerFence fenced) {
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
    // The coordinator on this partition hears of a marker before the node that sent the marker is
    // answered, because that node may ask the coordinator at once.
    host.pendingMarkers()
        .committed(
            highWatermark, (marker, offset) -> owner.onMarkerCommitted(host, marker, offset));
    host.clients().committed(highWatermark, host.lastStable());
    host.start().onCommitted();
  }

  /** This replica does not lead {@code epoch} any more. */
  void onResigned(int epoch) {
    partition.onResigned();
    leaderState.resigned();
    groupCommitLog.dropRecentRecords();
    host.pendingMarkers().clear();
    host.start().onResigned();
    host.clients().resigned();
    owner.onResigned(host, epoch);
  }

  /** Tells the controller what the committed image does not say yet of this leader. */
  void reportToController() {
    leaderState.report(partition.image(), partition.ledEpoch(), partition.isOpened());
  }
}
