package io.dure.net.peer;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Receives events from peer connections. Called on the event loops; must not block. */
public interface PeerEvents {
  /** Called when a peer has sent a hello, on an incoming or outgoing connection. */
  void onPeerHello(PeerHello peer);

  /**
   * Called when this broker's control connection to the peer is open. Subsequent messages are
   * delivered unless the connection breaks. Called again after messages were dropped because a
   * queue was full or a replication connection broke.
   */
  void connected(NodeId peer);

  /**
   * Called when the peer's process has exited: its connection broke, and then its port refused a
   * connection or a different process responded.
   */
  void onPeerExited(NodeId peer);

  /**
   * Called with the messages of one frame. Frames on a connection are delivered in the order in
   * which they were sent.
   */
  void messages(NodeId from, List<PeerMessage> messages);

  /**
   * Returns the reason to reject a peer, beyond what the two hellos alone reveal. The text
   * identifies both brokers.
   */
  Optional<String> rejection(PeerHello peer);

  /**
   * Returns a process of the peer that is recorded in the metadata log but not in the peer's data
   * directory, which means that the peer has restarted with an older or empty data directory.
   */
  Optional<UUID> missingProcess(PeerHello peer);

  /**
   * Called when a peer reports a process of this broker that is not recorded in this broker's data
   * directory. Called before {@link #connected}.
   */
  void onMissingProcess(UUID process);

  /**
   * Handles a join token presented by a new broker at {@code host}. The callback is invoked once,
   * on any thread.
   */
  void join(String token, String host, Consumer<JoinRequest.Response> done);

  /**
   * Called when a broker that this broker has connected to belongs to another cluster or rejects
   * this broker. Called on every attempt, except for a broker with a different protocol version.
   *
   * @param peer empty if the broker has not identified itself
   * @param reason identifies both brokers and what the operator can do
   */
  void onHelloRejected(Optional<PeerHello> peer, String reason);

  /** Called when this broker has rejected the hello of a broker that has connected to it. */
  void onIncomingRejected(PeerHello peer);

  /**
   * Called when the peer at the address is running, but the TLS handshake, SASL authentication or
   * authorization of this broker's principal has failed. Called on every attempt.
   *
   * @param reason the cause and how to fix it
   */
  void onAuthenticationFailed(Endpoint address, String reason);

  /**
   * Called when a connection to the address was closed immediately without a response. This happens
   * with a peer that uses a different security protocol, or with a proxy in front of a stopped
   * peer.
   */
  void onClosedImmediately(Endpoint address);

  /**
   * Called when the peer at the address has accepted this broker's credentials and responded to its
   * hello.
   */
  void accepted(Endpoint address);
}
