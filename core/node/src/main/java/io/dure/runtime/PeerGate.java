package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.peer.Outbox;
import io.dure.runtime.peer.PeerLiveness;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.stall.Withdrawal;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/**
 * Passes all traffic between a node and its peers, and drops it while the node is withdrawn. When
 * either side returns from a withdrawal, both proceed as after a broken connection. Thread-safe.
 */
final class PeerGate implements Outbox {
  private final NodeId self;
  private final Outbox outbox;
  private final Loop metadataLoop;
  private final PeerLiveness liveness;
  private final Supplier<PeerEventRouter> router;
  private final Withdrawal withdrawal;

  /** The peers that have completed a handshake and are not known to have exited. */
  private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();

  private final Set<NodeId> withdrawnPeers = ConcurrentHashMap.newKeySet();

  /** The withdrawals whose last announcement has not been sent yet. */
  private final AtomicInteger closures = new AtomicInteger();

  /**
   * Creates the gate.
   *
   * @param voters returns the voters of the metadata quorum without waiting for a loop
   */
  PeerGate(
      NodeId self,
      NodeEnvironment environment,
      PeerLiveness liveness,
      Supplier<PeerEventRouter> router,
      Supplier<List<NodeId>> voters) {
    this.self = self;
    this.outbox = environment.outbox();
    this.metadataLoop = environment.loops().getFirst();
    this.liveness = liveness;
    this.router = router;
    this.withdrawal =
        new Withdrawal(environment.activity(), environment.loops().size(), new Cluster(voters));
  }

  Withdrawal withdrawal() {
    return withdrawal;
  }

  private boolean isOpen() {
    return closures.get() == 0;
  }

  @Override
  public void send(NodeId to, List<PeerMessage> messages) {
    if (isOpen()) {
      outbox.send(to, messages);
    }
  }

  @Override
  public void sendToReplicas(int loop, NodeId to, List<PeerMessage> messages) {
    if (isOpen()) {
      outbox.sendToReplicas(loop, to, messages);
    }
  }

  @Override
  public boolean isConnected(NodeId to) {
    return outbox.isConnected(to);
  }

  @Override
  public long waitingBytes(NodeId to) {
    return outbox.waitingBytes(to);
  }

  void onFrame(NodeId from, List<PeerMessage> messages) {
    boolean isForReplicas = false;
    for (PeerMessage message : messages) {
      if (message.isForReplica()) {
        isForReplicas = true;
      } else {
        onControlMessage(from, message);
      }
    }
    // The announcement of a withdrawal can overtake these, so they do not mean that it has ended.
    if (isForReplicas && !withdrawnPeers.contains(from)) {
      liveness.onHeard(from);
      if (isOpen() || from.equals(self)) {
        router.get().onReplicaMessages(from, messages);
      }
    }
  }

  private void onControlMessage(NodeId from, PeerMessage message) {
    if (message instanceof PeerMessage.Stall(boolean withdrawn) && withdrawn) {
      if (withdrawnPeers.add(from)) {
        liveness.onGone(from);
        router.get().onPeerWithdrawn(from);
      }
      return;
    }
    liveness.onHeard(from);
    if (withdrawnPeers.remove(from) && connected.contains(from)) {
      router.get().onPeerConnected(from);
    }
    if (message instanceof PeerMessage.Stall) {
      liveness.onSlow(from);
    } else if (isOpen() || from.equals(self)) {
      router.get().onControlMessage(from, message);
    }
  }

  void onPeerConnected(NodeId peer) {
    connected.add(peer);
    router.get().onPeerConnected(peer);
  }

  void onPeerGone(NodeId peer) {
    connected.remove(peer);
    withdrawnPeers.remove(peer);
    liveness.onGone(peer);
    router.get().onPeerGone(peer);
  }

  private final class Cluster implements Withdrawal.Host {
    private final Supplier<List<NodeId>> voters;

    Cluster(Supplier<List<NodeId>> voters) {
      this.voters = voters;
    }

    /**
     * If the peers are slow too, the cause is shared storage or overload, and no other leader would
     * do better. Two healthy peers are required because partitions on two brokers need both.
     */
    @Override
    public boolean isDispensable(long lateMs) {
      List<NodeId> all = voters.get();
      long healthy =
          all.stream()
              .filter(node -> !node.equals(self) && liveness.isHealthy(node, lateMs))
              .count();
      return healthy >= Math.max(2, all.size() / 2 + 1);
    }

    @Override
    public void announce(PeerMessage.Stall message) {
      metadataLoop.execute(() -> connected.forEach(peer -> outbox.send(peer, List.of(message))));
    }

    @Override
    public void onWithdrawn() {
      closures.incrementAndGet();
    }

    /** A peer that has missed all announcements needs one to learn that its messages were lost. */
    @Override
    public void onReturned() {
      announce(new PeerMessage.Stall(true));
      metadataLoop.execute(() -> {
        closures.decrementAndGet();
        connected.forEach(router.get()::onPeerConnected);
      });
    }
  }
}
