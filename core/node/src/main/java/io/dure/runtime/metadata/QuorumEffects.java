package io.dure.runtime.metadata;

import io.dure.base.Check;
import io.dure.base.DiskException;
import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.base.Rng;
import io.dure.controller.api.ControllerEvent;
import io.dure.log.format.BatchSpan;
import io.dure.quorum.Quorum;
import io.dure.quorum.QuorumEffect;
import io.dure.quorum.QuorumEvent;
import io.dure.quorum.QuorumState;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.runtime.host.DeviceLoads;
import io.dure.runtime.host.GroupCommitLog;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.peer.PeerMessage;
import java.util.Set;
import java.util.UUID;

/**
 * Executes the effects returned by the metadata quorum core: appends to and truncates the metadata
 * log, sends messages, applies committed records, and starts and stops the controller. Accessed
 * only from the metadata loop.
 */
final class QuorumEffects {
  private final MetadataHost host;
  private final LoopContext context;
  private final Rng rng;
  private final Quorum quorum;
  private final GroupCommitLog groupCommitLog;
  private final ControllerHost controller;
  private final CommitApplier applier;
  private final MetadataSnapshotter snapshotter;
  private final Runnable resumeSending;
  private int ledEpoch = -1;
  private long highWatermark;

  QuorumEffects(
      MetadataHost host,
      LoopContext context,
      Rng rng,
      GroupCommitLog groupCommitLog,
      MetadataSnapshotter snapshotter,
      CommitApplier applier) {
    this.host = host;
    this.context = context;
    this.rng = rng;
    this.quorum = host.quorum();
    this.groupCommitLog = groupCommitLog;
    this.controller = host.controller();
    this.snapshotter = snapshotter;
    this.applier = applier;
    this.resumeSending = host::onRecordsLoaded;
    this.highWatermark = groupCommitLog.log().startOffset();
  }

  /** Returns the epoch in which this node leads the metadata log, or -1 if it is not the leader. */
  int ledEpoch() {
    return ledEpoch;
  }

  /** Returns the end offset (exclusive) of the records that this node knows to be committed. */
  long highWatermark() {
    return highWatermark;
  }

  void run(QuorumEffect effect) {
    switch (effect) {
      case QuorumEffect.Send e ->
          context.sender().send(e.to(), new PeerMessage.Quorum(e.message()));
      case QuorumEffect.Persist e -> persist(e.state());
      case QuorumEffect.OfReplica e -> run(e.effect());
      case QuorumEffect.PeerResponded e -> host.processes().onPeerHeard(e.node());
      case QuorumEffect.WaitsForVoters e ->
          ElectionWaitLog.waiting(ElectionWaitLog.CONTROLLER, e.missing(), e.remainingMs());
      case QuorumEffect.WaitExpired e ->
          ElectionWaitLog.expired(ElectionWaitLog.CONTROLLER, e.missing());
      case QuorumEffect.LeaderChanged e -> host.onLeader(e.epoch(), e.leader());
    }
  }

  private void persist(QuorumState state) {
    Runnable done = () -> host.onPersisted(state);
    if (state.joinedEpoch() >= 0 && state.joinedEpoch() == state.epoch()) {
      host.committed().onJoining();
      long held = groupCommitLog.durability().onJoining();
      context.states().persist(state, held, context.loop(), done);
    } else {
      context.states().persist(state, context.loop(), done);
    }
  }

  private void run(ReplicaEffect effect) {
    switch (effect) {
      case ReplicaEffect.Truncate e -> {
        groupCommitLog.truncateTo(e.end());
        controller.onTruncated(e.end());
      }
      case ReplicaEffect.Reset e -> {
        groupCommitLog.resetTo(e.start(), e.producers());
        controller.onTruncated(0);
      }
      case ReplicaEffect.Append e -> groupCommitLog.append(e.records());
      case ReplicaEffect.Send e -> {
        if (e.message() instanceof ReplicaMessage.ResetLog resetLog) {
          snapshotter.send(e.to(), resetLog.epoch());
        }
        send(e.to(), e.message());
      }
      case ReplicaEffect.SendRecords e -> host.onNext(new QuorumEvent.ForReplica(sendRecords(e)));
      case ReplicaEffect.Committed e -> onCommitted(e.highWatermark());
      case ReplicaEffect.BecameLeader e -> {
        ledEpoch = e.epoch();
        host.followers().clear();
      }
      case ReplicaEffect.Opened e -> applier.whenApplied(() -> startController(e.epoch()));
      case ReplicaEffect.Resigned _ -> {
        ledEpoch = -1;
        groupCommitLog.dropRecentRecords();
        controller.depose();
      }
      case ReplicaEffect.InSync _ -> {}
      case ReplicaEffect.Persist _, ReplicaEffect.RespondToFence _ ->
          Check.that(false, "this effect must be handled inside the quorum");
    }
  }

  /**
   * Sends records. Corrupt records are not sent; the core retries until a snapshot has replaced
   * them.
   */
  private ReplicaEvent.Sent sendRecords(ReplicaEffect.SendRecords wanted) {
    DeviceLoads loads = groupCommitLog.loads();
    if (wanted.from() < wanted.highWatermark()
        && !loads.isInMemory(wanted.from(), GroupCommitLog.PUSH_BYTES, true)) {
      loads.afterLoad(resumeSending);
      return ReplicaEvent.Sent.nothing(wanted);
    }
    BatchSpan records;
    try {
      records =
          groupCommitLog
              .readForPush(wanted.from(), quorum.replica().history().end(), true)
              .orElseThrow();
    } catch (DiskException e) {
      if (!e.isCorrupt()) {
        throw e;
      }
      host.scrubber().onCorruptRead(e);
      return ReplicaEvent.Sent.nothing(wanted);
    }
    send(wanted.to(), new ReplicaMessage.Append(wanted.epoch(), records, wanted.highWatermark()));
    return ReplicaEvent.Sent.of(wanted, records);
  }

  private void send(NodeId to, ReplicaMessage message) {
    context.sender().send(to, new PeerMessage.Replication(PartitionId.METADATA, message));
  }

  private void onCommitted(long end) {
    highWatermark = Math.max(highWatermark, end); // a snapshot may cover more
    applier.onCommitted(end);
  }

  private void startController(int epoch) {
    if (epoch != ledEpoch) {
      return; // resigned while the committed records were being applied
    }
    long imageEnd = host.published().image().endOffset();
    Check.that(
        imageEnd == groupCommitLog.log().endOffset(),
        "the image ends at %d, but the log ends at %d when the epoch opens",
        imageEnd,
        groupCommitLog.log().endOffset());
    controller.activate(
        epoch, host.published().image(), quorum.voters(), new UUID(rng.nextLong(), rng.nextLong()));
    quorum
        .awaitedVoters()
        .ifPresent(awaited ->
            controller.submit(
                new ControllerEvent.QuorumWaited(Set.copyOf(awaited.voters()), awaited.sinceMs())));
    host.processes().reportGone(quorum.timeoutFactor());
  }
}
