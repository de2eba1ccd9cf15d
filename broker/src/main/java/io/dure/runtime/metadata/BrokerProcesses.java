package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ClusterImage;
import io.dure.runtime.host.LoopContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The processes of other brokers as this node hears of them. Tells the controller on this node,
 * while it is active, which of them live and which have ended. Accessed only from the metadata
 * loop.
 */
final class BrokerProcesses {
  /**
   * A metadata leader that was silent for so long when another node took over is considered dead:
   * the others elected a new leader because of that silence.
   */
  private static final long VOTED_OUT_MS = 400;

  private final LoopContext context;
  private final ControllerHost controller;
  private final Supplier<ClusterImage> image;
  private final Map<NodeId, UUID> processes = new HashMap<>();
  private final Set<NodeId> gone = new HashSet<>();
  private Optional<NodeId> lastOtherLeader = Optional.empty();

  BrokerProcesses(LoopContext context, ControllerHost controller, Supplier<ClusterImage> image) {
    this.context = context;
    this.controller = controller;
    this.image = image;
  }

  /** A node has sent the id of its process. Later messages count as heartbeats of that process. */
  void onAlive(NodeId from, UUID process) {
    gone.remove(from);
    if (!process.equals(processes.put(from, process)) && isReplaced(from, process)) {
      controller.submit(new ControllerEvent.BrokerGone(from));
    }
  }

  /** Whether another process is registered for the node, which must have ended. */
  private boolean isReplaced(NodeId node, UUID process) {
    return image.get().broker(node).filter(broker -> !broker.process().equals(process)).isPresent();
  }

  void onPeerConnected(NodeId peer) {
    gone.remove(peer);
  }

  void onPeerGone(NodeId peer) {
    gone.add(peer);
    controller.submit(new ControllerEvent.BrokerGone(peer));
  }

  boolean isGone(NodeId node) {
    return gone.contains(node);
  }

  /** The quorum has received a message of the node. */
  void onPeerHeard(NodeId node) {
    UUID process = processes.get(node);
    if (process != null) {
      controller.submit(new ControllerEvent.BrokerHeard(node, process, context.clock().nowMs()));
    }
  }

  void onLeader(NodeId leader) {
    if (!leader.equals(context.settings().self())) {
      lastOtherLeader = Optional.of(leader);
    }
  }

  /**
   * Tells a controller that has just become active which brokers are known to be dead, so that it
   * need not wait until their silence is long enough. The most important one is the leader before
   * it.
   *
   * @param patience by how much the quorum extends its timeouts at present
   */
  void reportGone(int patience) {
    gone.forEach(node -> controller.submit(new ControllerEvent.BrokerGone(node)));
    processes.forEach((node, process) -> {
      if (!gone.contains(node) && isReplaced(node, process)) {
        controller.submit(new ControllerEvent.BrokerGone(node));
      }
    });
    lastOtherLeader
        .filter(node -> !gone.contains(node))
        .filter(node -> context.peerLiveness().silenceMs(node) > VOTED_OUT_MS * patience)
        .ifPresent(node -> controller.submit(new ControllerEvent.BrokerGone(node)));
  }
}
