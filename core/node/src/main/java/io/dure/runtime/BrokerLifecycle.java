package io.dure.runtime;

import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.controller.api.ControllerEvent;
import io.dure.metadata.BrokerImage;
import io.dure.runtime.host.LoopContext;
import io.dure.runtime.metadata.MetadataHost;
import io.dure.runtime.peer.PeerMessage;
import io.dure.runtime.settings.NodeSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Registers this process with the controller until its broker is unfenced, and sends heartbeats to
 * all peers. Accessed only from the metadata loop, except for {@link #isServing}.
 *
 * <p>A node that has heard from no leader for two election timeouts registers again. Leaders
 * contact only members, so a node that was removed while paused would otherwise never learn of it.
 */
final class BrokerLifecycle {
  private static final long HEARTBEAT_MS = 200;
  private static final long REGISTER_MS = 200;

  /**
   * Other messages normally replace heartbeats, but one heartbeat is always sent per this many
   * periods. A peer trusts the last heartbeat it received, which may be a delayed one that reports
   * low disk space.
   */
  private static final int REPEAT_EVERY = 25;

  private final LoopContext context;
  private final MetadataHost metadata;

  /** The connected peers, and the last heartbeat to each. */
  private final Map<NodeId, PeerMessage.Heartbeat> connected = new HashMap<>();

  private int knownLeaderEpoch = -1;
  private long periods;
  private boolean closed;

  BrokerLifecycle(LoopContext context, MetadataHost metadata) {
    this.context = context;
    this.metadata = metadata;
  }

  void start() {
    sendHeartbeats();
    retryRegistration();
  }

  void close() {
    closed = true;
  }

  /**
   * Returns true if this process is registered and its broker is not fenced. Callable from any
   * thread.
   */
  boolean isServing() {
    return metadata.published().incarnation().isPresent()
        && metadata
            .published()
            .image()
            .broker(context.settings().self())
            .filter(BrokerImage::live)
            .isPresent();
  }

  /**
   * Sends a heartbeat, so that the first message on a new connection identifies the sending
   * process.
   */
  void onPeerConnected(NodeId peer) {
    sendHeartbeat(peer);
  }

  void onPeerGone(NodeId peer) {
    connected.remove(peer);
  }

  private void sendHeartbeat(NodeId peer) {
    var heartbeat =
        new PeerMessage.Heartbeat(
            context.settings().process(),
            context.diskSpace().isLow(),
            context.diskSpace().report(),
            metadata.isIncomplete());
    connected.put(peer, heartbeat);
    context.sender().send(peer, heartbeat);
  }

  private boolean isOutdated(PeerMessage.Heartbeat last) {
    return last.diskLow() != context.diskSpace().isLow()
        || last.incomplete() != metadata.isIncomplete()
        || context
            .diskSpace()
            .report()
            .flatMap(now -> last.disk().map(now::differsFrom))
            .orElse(false);
  }

  private void sendHeartbeats() {
    if (closed) {
      return;
    }
    // A delayed message can make a peer assume that the previous process of this node is still
    // running, in which case it ignores our heartbeats. The process ID is therefore repeated until
    // this node is unfenced.
    boolean unconfirmed = !isServing();
    context.diskSpace().refreshFreeSpace();
    boolean repeats = ++periods % REPEAT_EVERY == 0;
    connected.forEach((peer, last) -> {
      if (!context.sender().removeContacted(peer) || unconfirmed || repeats || isOutdated(last)) {
        sendHeartbeat(peer);
      }
    });
    context.loop().schedule(HEARTBEAT_MS, this::sendHeartbeats);
  }

  private void retryRegistration() {
    if (closed) {
      return;
    }
    if (metadata.hasLostContactWithLeader()) {
      // This node may have been removed from the cluster while it was paused or partitioned. The
      // metadata leader sends only to members and voters, so this node would never be notified.
      sendRegistration();
    } else {
      register();
    }
    context.loop().schedule(REGISTER_MS, this::retryRegistration);
  }

  /**
   * Registers on the first image of a new metadata leader. A controller is now active, so
   * registration need not wait for the next period.
   */
  void onImage() {
    int epoch = metadata.published().leaderEpoch();
    if (epoch != knownLeaderEpoch) {
      knownLeaderEpoch = epoch;
      register();
    }
  }

  /** Sends a registration, unless this process is registered. */
  void register() {
    if (metadata.published().incarnation().isEmpty()) {
      sendRegistration();
    }
  }

  private void sendRegistration() {
    NodeSettings settings = context.settings();
    var registration =
        new PeerMessage.Register(
            settings.self(),
            settings.process(),
            settings.endpoint(),
            settings.rack(),
            Feature.supported(),
            settings.controllerOnly(),
            /* recordedInDirectory= */ true);
    Optional<NodeId> leader = metadata.published().leader();
    if (leader.isPresent() && !metadata.hasLostContactWithLeader()) {
      context.sender().send(leader.get(), registration);
    } else {
      connected.keySet().forEach(peer -> context.sender().send(peer, registration));
    }
  }

  /**
   * Handles the registration of a node. A node that does not know the metadata leader sends its
   * registration to all reachable peers, and each peer forwards it once.
   */
  void onRegister(NodeId from, PeerMessage.Register register) {
    NodeSettings settings = context.settings();
    if (from.equals(register.node())) {
      // A forwarded registration may be delayed and belong to a process that has exited.
      metadata.onAlive(register.node(), register.process());
    }
    if (register.node().equals(settings.self()) && !register.process().equals(settings.process())) {
      return; // delayed registration of a previous process of this node
    }
    if (metadata.controller().isActive()) {
      metadata
          .controller()
          .submit(
              new ControllerEvent.RegistrationRequested(
                  register.node(),
                  register.process(),
                  register.endpoint(),
                  register.rack(),
                  register.features(),
                  register.controllerOnly(),
                  register.recordedInDirectory()));
    } else if (from.equals(register.node()) && !from.equals(settings.self())) {
      metadata
          .published()
          .leader()
          .filter(leader -> !leader.equals(settings.self()))
          .ifPresent(leader -> context.sender().send(leader, register));
    }
  }
}
