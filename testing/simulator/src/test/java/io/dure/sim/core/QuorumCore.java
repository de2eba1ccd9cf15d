package io.dure.sim.core;

import io.dure.base.Incarnation;
import io.dure.base.NodeId;
import io.dure.quorum.Quorum;
import io.dure.quorum.QuorumEffect;
import io.dure.quorum.QuorumEvent;
import io.dure.quorum.QuorumMessage;
import io.dure.quorum.QuorumSettings;
import io.dure.quorum.QuorumState;
import io.dure.quorum.VoterSets;
import io.dure.replication.Appointment;
import io.dure.replication.Replica;
import io.dure.replication.ReplicaEffect;
import io.dure.replication.ReplicaEvent;
import io.dure.replication.ReplicaMessage;
import io.dure.replication.ReplicaSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** A voter or a learner of the metadata quorum. */
final class QuorumCore implements NodeCore {
  private final SimNode node;
  private final Quorum quorum;

  QuorumCore(
      SimNode node,
      Object state,
      boolean shapeKnownDurable,
      List<NodeId> brokers,
      QuorumSettings settings,
      ReplicaSettings replicaSettings) {
    this.node = node;
    this.quorum =
        new Quorum(
            node.id(),
            recovered(),
            VoterValues::in,
            (QuorumState) state,
            node.log().history(),
            shapeKnownDurable ? node.log().end() : -1,
            !state.equals(QuorumState.INITIAL),
            settings.withUncleanRestartWaitMs(settings.electionTimeoutMs()),
            replicaSettings);
    quorum.replica().verifiedThrough(node.log().history().lastEpoch());
    quorum.step(new QuorumEvent.BrokersChanged(Set.copyOf(brokers)));
  }

  /**
   * Restores the voter sets: from a snapshot for records before the start of the log, then from the
   * log.
   */
  private VoterSets recovered() {
    SimLog log = node.log();
    VoterSets voters = new VoterSets(node.world().votersAt(log.start()), log.start());
    for (long offset = log.start(); offset < log.end(); offset++) {
      if (VoterValues.isVoterChange(log.valueAt(offset))) {
        voters.appended(new VoterSets.Change(offset, VoterValues.voters(log.valueAt(offset))));
      }
    }
    return voters;
  }

  /**
   * Returns true if a restart from the durable log would recover the voters that this process
   * knows.
   */
  boolean areVotersDurable() {
    SimLog.Content durable = node.log().durable();
    List<NodeId> voters = node.world().votersAt(durable.start());
    for (long offset = durable.start(); offset < durable.end(); offset++) {
      if (VoterValues.isVoterChange(durable.values()[(int) offset])) {
        voters = VoterValues.voters(durable.values()[(int) offset]);
      }
    }
    return Set.copyOf(voters).equals(Set.copyOf(quorum.voters()));
  }

  /** Adds or removes voters, if this node leads and the core allows the change. */
  void changeVoters(Set<NodeId> some) {
    var next = new ArrayList<>(quorum.voters());
    for (NodeId one : some) {
      if (!next.remove(one)) {
        next.add(one);
      }
    }
    if (!next.isEmpty() && quorum.canChangeVotersTo(next) && node.world().mayVote(next)) {
      node.appendVoters(VoterValues.of(next, node.world().nextValue()));
    }
  }

  void votersAppended(VoterSets.Change change) {
    step(new QuorumEvent.VotersAppended(change));
  }

  /** Starts a controlled shutdown, in which the node hands over its leadership to another voter. */
  void stopping() {
    node.world().trace().log(node.id().toString(), () -> "starts a controlled shutdown");
    step(new QuorumEvent.Stopping());
  }

  Quorum quorum() {
    return quorum;
  }

  @Override
  public Replica replica() {
    return quorum.replica();
  }

  @Override
  public Appointment appointment() {
    List<NodeId> voters = quorum.voters();
    return new Appointment(
        quorum.epoch(), node.id(), Incarnation.NONE, voters, List.of(), voters.size() / 2 + 1);
  }

  @Override
  public void onLocal(ReplicaEvent event) {
    step(new QuorumEvent.ForReplica(event));
  }

  @Override
  public void onMessage(NodeId from, Object message) {
    switch (message) {
      case ReplicaMessage m -> {
        if (m instanceof ReplicaMessage.ResetLog resetLog) {
          step(
              new QuorumEvent.VotersKnown(
                  node.world().votersAt(resetLog.start()), resetLog.start()));
        }
        onLocal(new ReplicaEvent.Received(from, m));
      }
      case QuorumMessage m -> step(new QuorumEvent.Received(from, m));
      default -> throw new IllegalStateException("unknown " + message);
    }
  }

  @Override
  public Object incomplete(Object state) {
    return state.equals(QuorumState.INITIAL)
        ? emptyDiskState()
        : ((QuorumState) state).incomplete();
  }

  @Override
  public Object emptyDiskState() {
    return QuorumState.UNKNOWN;
  }

  @Override
  public boolean isIncomplete() {
    return replica().durable().isIncomplete();
  }

  @Override
  public void onPromisesLost() {
    step(new QuorumEvent.PromisesLost());
  }

  @Override
  public void onPersisted(Object state) {
    step(new QuorumEvent.Persisted((QuorumState) state));
  }

  @Override
  public void onPeerGone(NodeId peer) {
    step(new QuorumEvent.PeerGone(peer));
  }

  @Override
  public void onTick(long nowMs) {
    step(new QuorumEvent.Tick(nowMs));
  }

  /**
   * Runs the effects of one step. The replica's effects run together and last, so that the events
   * they cause follow all other effects.
   */
  private void step(QuorumEvent event) {
    var inner = new ArrayList<ReplicaEffect>();
    for (QuorumEffect effect : quorum.step(event)) {
      switch (effect) {
        case QuorumEffect.Send e -> node.send(e.to(), e.message());
        case QuorumEffect.Persist e -> node.persist(e.state());
        case QuorumEffect.OfReplica e -> inner.add(e.effect());
        case QuorumEffect.LeaderChanged e ->
            node.world().trace().log(node.id().toString(), () -> "   " + e);
        case QuorumEffect.PeerResponded _,
            QuorumEffect.WaitsForVoters _,
            QuorumEffect.WaitExpired _ -> {}
      }
    }
    node.run(inner);
  }
}
