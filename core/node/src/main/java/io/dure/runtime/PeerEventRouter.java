package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.base.PartitionId;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.loop.Loop;
import io.dure.runtime.metadata.ControllerEventMapper;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.partition.ByLoop;
import io.dure.runtime.partition.LoopReplicas;
import io.dure.runtime.partition.PartitionRouter;
import io.dure.runtime.partition.ReplicaRequestHandlers;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.peer.RequestHandlers;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Routes peer messages and connection changes to the relevant event loops, and responds to peer
 * requests. Callable from any thread.
 */
final class PeerEventRouter {
  private final LoopContext metadataContext;
  private final MetadataHost metadata;
  private final List<LoopReplicas> replicasByLoop;
  private final BrokerLifecycle brokerLifecycle;
  private final ControllerRpcClient controllerRpcClient;
  private final BrokerRpcClient brokerRpcClient;
  private final RequestHandlers controllerHandlers = new RequestHandlers();
  private final RequestHandlers brokerHandlers = new RequestHandlers();
  private volatile boolean closed;

  PeerEventRouter(
      LoopContext metadataContext,
      MetadataHost metadata,
      List<LoopReplicas> replicasByLoop,
      BrokerLifecycle brokerLifecycle,
      ControllerRpcClient controllerRpcClient,
      BrokerRpcClient brokerRpcClient) {
    this.metadataContext = metadataContext;
    this.metadata = metadata;
    this.replicasByLoop = replicasByLoop;
    this.brokerLifecycle = brokerLifecycle;
    this.controllerRpcClient = controllerRpcClient;
    this.brokerRpcClient = brokerRpcClient;
    new ReplicaRequestHandlers(brokerHandlers, this::onOwner).registerAll(metadataContext.states());
  }

  RequestHandlers controllerHandlers() {
    return controllerHandlers;
  }

  RequestHandlers brokerHandlers() {
    return brokerHandlers;
  }

  /** Drops all subsequent events. */
  void close() {
    closed = true;
  }

  /** Passes a frame's messages for replicas to their loops, and ignores any others. */
  void onReplicaMessages(NodeId from, List<PeerMessage> messages) {
    var byLoop = new ByLoop<PeerMessage>(replicasByLoop);
    for (PeerMessage message : messages) {
      if (message instanceof PeerMessage.LogStart it) {
        byLoop.add(it.partition(), it);
      } else if (message instanceof PeerMessage.Replication it && it.isForReplica()) {
        byLoop.add(it.partition(), it);
      }
    }
    byLoop.forEach((owner, share) -> onLoop(owner.loop(), () -> owner.onMessages(from, share)));
  }

  void onControlMessage(NodeId from, PeerMessage message) {
    switch (message) {
      case PeerMessage.Replication m ->
          onMetadataLoop(() -> metadata.onReplication(from, m.message()));
      case PeerMessage.Quorum m -> onMetadataLoop(() -> metadata.onQuorum(from, m));
      case PeerMessage.Snapshot m -> onMetadataLoop(() -> metadata.onSnapshot(from, m));
      case PeerMessage.Fence m -> onFence(from, m);
      case PeerMessage.ToController m ->
          onMetadataLoop(() -> metadata.controller().submit(ControllerEventMapper.event(from, m)));
      case PeerMessage.Register m -> onMetadataLoop(() -> brokerLifecycle.onRegister(from, m));
      case PeerMessage.ControllerRequest m -> onMetadataLoop(() -> onControllerRequest(from, m));
      case PeerMessage.ControllerResponse m ->
          onMetadataLoop(() -> controllerRpcClient.onResponse(from, m));
      case PeerMessage.BrokerRequest m ->
          onMetadataLoop(() -> onBrokerRequest(from, m, response -> send(from, response)));
      case PeerMessage.BrokerResponse m ->
          onMetadataLoop(() -> brokerRpcClient.onResponse(from, m));
      case PeerMessage.Relayed m -> onMetadataLoop(() -> onRelayed(from, m));
      case PeerMessage.Heartbeat m -> {
        metadataContext.peerLiveness().onHeartbeat(from, m);
        onMetadataLoop(() -> metadata.onHeartbeat(from, m));
      }
      case PeerMessage.Ping m ->
          onMetadataLoop(
              () -> metadataContext.sender().send(from, new PeerMessage.Pong(m.sentMs())));
      case PeerMessage.Pong m -> onMetadataLoop(() -> metadata.onPong(from, m));
      case PeerMessage.Stall _, PeerMessage.LogStart _ -> {} // handled by the gate
    }
  }

  void onPeerConnected(NodeId peer) {
    onMetadataLoop(() -> {
      brokerLifecycle.onPeerConnected(peer);
      metadata.onPeerConnected(peer);
      controllerRpcClient.onPeerReset(peer);
      brokerRpcClient.onPeerReset(peer);
      brokerLifecycle.register();
    });
    for (LoopReplicas replicas : replicasByLoop) {
      onLoop(replicas.loop(), () -> replicas.onPeerConnected(peer));
    }
  }

  void onPeerGone(NodeId peer) {
    onPeerLost(
        peer,
        () -> {
          brokerLifecycle.onPeerGone(peer);
          metadata.onPeerGone(peer);
        });
  }

  /** Heartbeats to the peer continue, because it returns at once if they stop. */
  void onPeerWithdrawn(NodeId peer) {
    onPeerLost(peer, () -> metadata.onPeerWithdrawn(peer));
  }

  private void onPeerLost(NodeId peer, Runnable first) {
    onMetadataLoop(() -> {
      first.run();
      controllerRpcClient.onPeerReset(peer);
      brokerRpcClient.onPeerReset(peer);
    });
    for (LoopReplicas replicas : replicasByLoop) {
      onLoop(replicas.loop(), replicas::onPeerGone);
    }
  }

  private void onOwner(PartitionId partition, Consumer<LoopReplicas> task) {
    LoopReplicas owner =
        replicasByLoop.get(PartitionRouter.loopOf(partition, replicasByLoop.size()));
    onLoop(owner.loop(), () -> task.accept(owner));
  }

  void onMetadataLoop(Runnable task) {
    onLoop(metadataContext.loop(), task);
  }

  private void onLoop(Loop loop, Runnable task) {
    loop.run(() -> {
      if (!closed) {
        task.run();
      }
    });
  }

  /** Routes each fenced partition to the loop that owns it. */
  private void onFence(NodeId from, PeerMessage.Fence fence) {
    var byLoop = new ByLoop<PeerMessage.FenceOf>(replicasByLoop);
    fence.partitions().forEach(each -> byLoop.add(each.partition(), each));
    byLoop.forEach((owner, share) ->
        onLoop(owner.loop(), () -> owner.onFence(from, fence.controllerEpoch(), share)));
  }

  /**
   * Handles a controller request. The response is empty if this node is not the active controller.
   */
  private void onControllerRequest(NodeId from, PeerMessage.ControllerRequest request) {
    if (!metadata.controller().isActive()) {
      metadataContext
          .sender()
          .send(from, new PeerMessage.ControllerResponse(request.id(), Optional.empty()));
      return;
    }
    controllerHandlers.handleEncoded(
        request.request(),
        response ->
            onMetadataLoop(() ->
                metadataContext
                    .sender()
                    .send(from, new PeerMessage.ControllerResponse(request.id(), response))));
  }

  /** Passes a message on to its destination, or handles it if that is this node. */
  private void onRelayed(NodeId previousHop, PeerMessage.Relayed relayed) {
    if (!relayed.to().equals(metadataContext.settings().self())) {
      send(relayed.to(), relayed);
      return;
    }
    switch (relayed) {
      case PeerMessage.RelayedRequest(NodeId from, NodeId self, var request) ->
          onBrokerRequest(
              from,
              request,
              response -> send(previousHop, new PeerMessage.RelayedResponse(self, from, response)));
      case PeerMessage.RelayedResponse(NodeId from, NodeId _, var response) ->
          brokerRpcClient.onResponse(from, response);
    }
  }

  private void onBrokerRequest(
      NodeId from,
      PeerMessage.BrokerRequest request,
      Consumer<PeerMessage.BrokerResponse> respond) {
    if (!brokerRpcClient.acceptIfInOrder(from, request)) {
      return;
    }
    brokerHandlers.handleEncoded(
        request.request(),
        response ->
            onMetadataLoop(
                () -> respond.accept(new PeerMessage.BrokerResponse(request.id(), response))));
  }

  private void send(NodeId to, PeerMessage message) {
    metadataContext.sender().send(to, message);
  }
}
