package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Feature;
import io.dure.metadata.ClusterImage;
import io.dure.metadata.FeatureMismatch;
import io.dure.net.peer.PeerEvents;
import io.dure.runtime.Node;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.peer.PeerMessage;
import io.dure.server.bootstrap.Admission;
import io.dure.server.bootstrap.NodeIdentity;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Forwards the events of peer connections to the {@link Node}. Connections can exist before the
 * node does, so earlier events are replayed when it starts. Thread-safe.
 */
final class PeerEventForwarder implements PeerEvents {
  private final NodeIdentity identity;
  private final PeerComparedClock clock;
  private final Listener listener;
  private final JoinHandler onJoin;

  private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();

  /** The running peers that do not support this release's level of {@code dure.version}. */
  private final Set<NodeId> earlierPeers = ConcurrentHashMap.newKeySet();

  /**
   * Incarnations of this broker that peers have seen but that are not recorded in its data
   * directory.
   */
  private final Set<UUID> missingProcesses = ConcurrentHashMap.newKeySet();

  /**
   * The node, once it has read its data directory. From then on it validates the hellos of peers.
   */
  private volatile Optional<Node> opened = Optional.empty();

  /** The node, once it has started. */
  private volatile Optional<Node> node = Optional.empty();

  /** See {@link PeerEvents#join}. */
  interface JoinHandler {
    void join(String token, String host, Consumer<JoinRequest.Response> done);
  }

  /** Receives handshake events on an event loop. */
  interface Listener {
    /** Called with the hello of a peer, regardless of which side opened the connection. */
    void onHello(PeerHello peer);

    /**
     * Called when a peer has seen an incarnation of this broker that did not use this data
     * directory.
     */
    void onOutdated();

    /**
     * Called when a peer has accepted this broker's hello, after any call to {@link #onOutdated}.
     */
    void onConnected(NodeId peer);

    /** Called with the reason why a peer does not belong to this broker's cluster. */
    void onMembershipRejected(Optional<PeerHello> peer, String reason);

    /** See {@link PeerEvents#onIncomingRejected}. */
    void onIncomingRejected(PeerHello peer);

    /** See {@link PeerEvents#onAuthenticationFailed}. */
    void onRejected(Endpoint address, String reason);

    /** See {@link PeerEvents#onClosedImmediately}. */
    void onHungUp(Endpoint address);

    /** See {@link PeerEvents#accepted}. */
    void onAccepted(Endpoint address);
  }

  /**
   * @param onJoin responds to a new node that presents a join token
   */
  PeerEventForwarder(
      NodeIdentity identity, PeerComparedClock clock, Listener listener, JoinHandler onJoin) {
    this.identity = identity;
    this.clock = clock;
    this.listener = listener;
    this.onJoin = onJoin;
  }

  void onOpened(Node unstarted) {
    opened = Optional.of(unstarted);
  }

  /** Starts the node and begins forwarding events to it. */
  void start(Node started) {
    // A sole voter elects itself in its first step, unless it knows that it is incomplete.
    missingProcesses.forEach(started::onProcessKnownToPeer);
    started.start();
    node = Optional.of(started);
    missingProcesses.forEach(started::onProcessKnownToPeer);
    connected.forEach(started::peerConnected);
  }

  /** Returns the peers that this broker is connected to. */
  Set<NodeId> connected() {
    return connected;
  }

  boolean hasEarlierPeer() {
    return !earlierPeers.isEmpty();
  }

  @Override
  public void onPeerHello(PeerHello peer) {
    Feature release = Feature.DURE_VERSION;
    if (FeatureMismatch.range(peer.features(), release.featureName()).has(release.max())) {
      earlierPeers.remove(peer.node());
    } else {
      earlierPeers.add(peer.node());
    }
    clock.onPeerTime(peer.node(), peer.wallMs());
    listener.onHello(peer);
  }

  @Override
  public void connected(NodeId peer) {
    connected.add(peer);
    node.ifPresent(here -> here.peerConnected(peer));
    listener.onConnected(peer);
  }

  @Override
  public void onPeerExited(NodeId peer) {
    connected.remove(peer);
    earlierPeers.remove(peer);
    clock.onPeerGone(peer);
    node.ifPresent(here -> here.peerGone(peer));
  }

  @Override
  public void messages(NodeId from, List<PeerMessage> messages) {
    node.ifPresent(here -> here.onPeerFrame(from, messages));
  }

  @Override
  public Optional<String> rejection(PeerHello peer) {
    ClusterImage image = opened.map(Node::image).orElse(ClusterImage.EMPTY);
    return Admission.rejection(identity.meta(), image, clock.wallMs(), peer);
  }

  @Override
  public Optional<UUID> missingProcess(PeerHello peer) {
    // A node that claims an ID has no history yet.
    return peer.dataDirectoryHistory().processes().isEmpty()
        ? Optional.empty()
        : opened.flatMap(here -> here.findMissingProcess(peer.node(), peer.dataDirectoryHistory()));
  }

  @Override
  public void onMissingProcess(UUID process) {
    node.ifPresentOrElse(
        here -> here.onProcessKnownToPeer(process), () -> missingProcesses.add(process));
    listener.onOutdated();
  }

  @Override
  public void join(String token, String host, Consumer<JoinRequest.Response> done) {
    onJoin.join(token, host, done);
  }

  @Override
  public void onHelloRejected(Optional<PeerHello> peer, String reason) {
    listener.onMembershipRejected(peer, reason);
  }

  @Override
  public void onIncomingRejected(PeerHello peer) {
    listener.onIncomingRejected(peer);
  }

  @Override
  public void onAuthenticationFailed(Endpoint address, String reason) {
    listener.onRejected(address, reason);
  }

  @Override
  public void onClosedImmediately(Endpoint address) {
    listener.onHungUp(address);
  }

  @Override
  public void accepted(Endpoint address) {
    listener.onAccepted(address);
  }
}
