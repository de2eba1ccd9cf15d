package io.dure.runtime.metadata;

import io.dure.base.NodeId;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.ClusterImage;
import io.dure.model.DiskReport;
import io.dure.runtime.host.LoopContext;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Tracks the processes of other brokers as observed by this node, and reports to the local
 * controller, while it is active, which are alive, have exited or have a full disk. Accessed only
 * from the metadata loop.
 */
final class BrokerProcesses {
  /**
   * A metadata leader that had been silent for this long when another node took over is considered
   * dead, because that silence caused the election.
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

  /** Records the process ID sent by a node. Later messages count as heartbeats of that process. */
  void onAlive(NodeId from, UUID process) {
    gone.remove(from);
    if (!process.equals(processes.put(from, process)) && isReplaced(from, process)) {
      controller.submit(new ControllerEvent.BrokerGone(from));
    }
  }

  /**
   * Returns true if a different process is registered for the node. That process must have exited.
   */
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

  /** Called when the quorum has received a message from the node. */
  void onPeerHeard(NodeId node) {
    UUID process = processes.get(node);
    if (process != null) {
      controller.submit(
          new ControllerEvent.BrokerContacted(node, process, context.clock().nowMs()));
    }
  }

  /** Reports the disk of this broker, and those of the others as of their last heartbeats. */
  void reportDisks() {
    Set<NodeId> full = new HashSet<>(processes.keySet());
    full.removeIf(node -> !context.peerLiveness().diskIsLow(node));
    if (context.diskSpace().isLow()) {
      full.add(context.settings().self());
    }
    Map<NodeId, DiskReport> reports = new HashMap<>();
    Stream.concat(processes.keySet().stream(), Stream.of(context.settings().self()))
        .forEach(node -> context.diskOf(node).ifPresent(it -> reports.put(node, it)));
    controller.submit(new ControllerEvent.DisksReported(full, reports));
  }

  void onLeader(NodeId leader) {
    if (!leader.equals(context.settings().self())) {
      lastOtherLeader = Optional.of(leader);
    }
  }

  /**
   * Reports the brokers known to be dead to a newly active controller, so that it need not wait for
   * their timeouts. The most important of these is the previous leader.
   *
   * @param timeoutFactor the factor by which the quorum currently extends its timeouts
   */
  void reportGone(int timeoutFactor) {
    reportDisks(); // before the first elections are decided
    gone.forEach(node -> controller.submit(new ControllerEvent.BrokerGone(node)));
    processes.forEach((node, process) -> {
      if (!gone.contains(node) && isReplaced(node, process)) {
        controller.submit(new ControllerEvent.BrokerGone(node));
      }
    });
    lastOtherLeader
        .filter(node -> !gone.contains(node))
        .filter(node -> context.peerLiveness().silenceMs(node) > VOTED_OUT_MS * timeoutFactor)
        .ifPresent(node -> controller.submit(new ControllerEvent.BrokerGone(node)));
  }
}
