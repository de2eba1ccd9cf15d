package io.dure.server;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.metadata.ClusterImage;
import io.dure.net.PeerEvents;
import io.dure.runtime.Node;
import io.dure.runtime.host.PeerComparedClock;
import io.dure.runtime.peer.PeerMessage;
import io.dure.server.bootstrap.Admission;
import io.dure.server.bootstrap.NodeIdentity;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes the events of the peer connections on to the {@link Node}. Connections exist before the
 * node does: what happened until then is repeated to it. Safe for all threads.
 */
final class PeerEventForwarder implements PeerEvents {
  private final NodeIdentity identity;
  private final PeerComparedClock clock;
  private final Listener listener;
  private final JoinHandler onJoin;

  private final Set<NodeId> connected = ConcurrentHashMap.newKeySet();

  /** Processes of this broker that peers know and its data folder does not. */
  private final Set<UUID> missingProcesses = ConcurrentHashMap.newKeySet();

  /** The node once it has read its data directory. It checks the hellos of peers from then on. */
  private volatile Optional<Node> opened = Optional.empty();

  /** The node once it has started. */
  private volatile Optional<Node> node = Optional.empty();

  /** See {@link PeerEvents#join}. */
  interface JoinHandler {
    void join(String token, String host, Consumer<JoinRequest.Answer> done);
  }

  /** Receives the events of handshakes, on an event loop. */
  interface Listener {
    /** Gets the hello of a peer, whichever side has connected. */
    void onMet(PeerHello peer);

    /** A peer knows a process of this broker that did not use this data directory. */
    void onOutdated();

    /** A peer has accepted this broker's hello. Follows {@link #onOutdated}, if any. */
    void onConnected(NodeId peer);

    /** Gets the reason why a peer does not belong to this broker's cluster. */
    void onRefused(String reason);

    /** See {@link PeerEvents#rejected}. */
    void onRejected(Endpoint address, String reason);

    /** See {@link PeerEvents#hungUp}. */
    void onHungUp(Endpoint address);

    /** See {@link PeerEvents#accepted}. */
    void onAccepted(Endpoint address);
  }

  /**
   * @param onJoin answers a new node that shows a join token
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

  /** Starts the node, and passes events to it from now on. */
  void start(Node started) {
    // An only voter elects itself in its first step, unless it knows that it is incomplete.
    missingProcesses.forEach(started::livedOn);
    started.start();
    node = Optional.of(started);
    missingProcesses.forEach(started::livedOn);
    connected.forEach(started::peerConnected);
  }

  /** The peers that this broker has a connection to. */
  Set<NodeId> connected() {
    return connected;
  }

  @Override
  public void met(PeerHello peer) {
    clock.onPeerTime(peer.node(), peer.wallMs());
    listener.onMet(peer);
  }

  @Override
  public void connected(NodeId peer) {
    connected.add(peer);
    node.ifPresent(here -> here.peerConnected(peer));
    listener.onConnected(peer);
  }

  @Override
  public void gone(NodeId peer) {
    connected.remove(peer);
    clock.onPeerGone(peer);
    node.ifPresent(here -> here.peerGone(peer));
  }

  @Override
  public void message(NodeId from, PeerMessage message) {
    node.ifPresent(here -> here.onPeerMessage(from, message));
  }

  @Override
  public Optional<String> objection(PeerHello peer) {
    ClusterImage image = opened.map(Node::image).orElse(ClusterImage.EMPTY);
    return Admission.objection(identity.meta(), image, clock.wallMs(), peer);
  }

  @Override
  public Optional<UUID> missingProcess(PeerHello peer) {
    // A broker of an earlier release does not name the processes that its data folder has seen.
    return peer.dataFolderHistory().processes().isEmpty()
        ? Optional.empty()
        : opened.flatMap(here -> here.missingLife(peer.node(), peer.dataFolderHistory()));
  }

  @Override
  public void onMissingProcess(UUID process) {
    node.ifPresentOrElse(here -> here.livedOn(process), () -> missingProcesses.add(process));
    listener.onOutdated();
  }

  @Override
  public void join(String token, String host, Consumer<JoinRequest.Answer> done) {
    onJoin.join(token, host, done);
  }

  @Override
  public void refused(String reason) {
    listener.onRefused(reason);
  }

  @Override
  public void rejected(Endpoint address, String reason) {
    listener.onRejected(address, reason);
  }

  @Override
  public void hungUp(Endpoint address) {
    listener.onHungUp(address);
  }

  @Override
  public void accepted(Endpoint address) {
    listener.onAccepted(address);
  }
}
