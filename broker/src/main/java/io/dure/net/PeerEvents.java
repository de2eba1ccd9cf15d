package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.runtime.peer.PeerMessage;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Receives the events of the connections to peers. Called on the event loops; must not block. */
public interface PeerEvents {
  /** A peer has said hello, on a connection that it or this broker opened. */
  void met(PeerHello peer);

  /**
   * This broker's connection to the peer is open: messages sent from now on arrive unless it
   * breaks. Called again when messages were dropped because too many were queued.
   */
  void connected(NodeId peer);

  /**
   * The peer's process has ended: its connection broke, and then its port refused a connection or
   * another process answered there.
   */
  void gone(NodeId peer);

  /**
   * A message has arrived. The messages of one connection come in the order in which they were
   * sent.
   */
  void message(NodeId from, PeerMessage message);

  /**
   * Returns why a peer must be refused, beyond what the two hellos show by themselves. The text
   * names both brokers.
   */
  Optional<String> objection(PeerHello peer);

  /**
   * Returns a process of the peer that the metadata log knows and the peer's data folder does not:
   * the peer has returned with an older or an empty data folder.
   */
  Optional<UUID> missingProcess(PeerHello peer);

  /**
   * A peer knows a process of this broker that its data folder does not. Called before {@link
   * #connected}.
   */
  void onMissingProcess(UUID process);

  /** Responds to a new node at {@code host} that shows a join token, once and on any thread. */
  void join(String token, String host, Consumer<JoinRequest.Answer> done);

  /**
   * A broker that this one has connected to belongs to another cluster, or refuses this broker.
   * Repeated with each attempt, except for a broker of another protocol version.
   *
   * @param reason names both brokers and what the operator can do
   */
  void refused(String reason);

  /**
   * The peer at the address is running, but the TLS handshake, the login or the check of this
   * broker's principal has failed. Repeated with each attempt.
   *
   * @param reason the cause and the remedy
   */
  void rejected(Endpoint address, String reason);

  /**
   * A connection to the address was closed at once, without a response. A peer with another
   * security protocol does that, and so does a proxy in front of a stopped peer.
   */
  void hungUp(Endpoint address);

  /** The peer at the address has accepted this broker's credentials and responded to its hello. */
  void accepted(Endpoint address);
}
