package io.dure.net;

import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.wire.JoinRequest;
import io.dure.wire.PeerHello;
import io.dure.wire.ResponseFrame;
import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Establishes what is at the other end of an incoming connection: a client with a certificate, a
 * broker, or a process that wants to join the cluster. Confined to the connection's event loop.
 */
final class RemoteEnd {
  private final Accepted accepted;
  private final InboundConnections inbound;
  private final InetAddress address;
  private final TransportLayer transport;
  private final SendQueue unsent;
  private final Optional<ConnectionLogin> login;

  /** Present if the peer is identified by its certificate. */
  private Optional<TrustWatch> trust = Optional.empty();

  private boolean joining;
  private boolean closed;

  RemoteEnd(
      Accepted accepted,
      InetAddress address,
      TransportLayer transport,
      SendQueue unsent,
      Optional<ConnectionLogin> login) {
    this.accepted = accepted;
    this.inbound = accepted.inbound();
    this.address = address;
    this.transport = transport;
    this.unsent = unsent;
    this.login = login;
  }

  /** Determines the client's principal from its certificate. SASL authentication replaces it. */
  void identify(Consumer<String> principal, Consumer<String> rejected) {
    ListenerSecurity security = accepted.security();
    if (transport instanceof TlsTransport secure && !secure.isAnonymous()) {
      trust = security.tls().map(tls -> new TrustWatch(tls, secure));
    }
    security
        .principal(transport)
        .ifPresentOrElse(
            principal,
            () ->
                rejected.accept(
                    "no rule in ssl.principal.mapping.rules matches the client certificate;"
                        + " add DEFAULT as the last rule"));
  }

  /** Returns whether the certificate is a broker's, and passes on its principal if so. */
  boolean certifyBroker(Consumer<String> principal) {
    if (!(transport instanceof TlsTransport secure) || rejection().isPresent()) {
      return false;
    }
    inbound.brokers().tls().flatMap(tls -> tls.trusted(secure)).ifPresent(principal);
    watchBrokerCertificate();
    return true;
  }

  /** Returns false if the peer's certificate is no longer trusted. */
  boolean isTrusted() {
    return trust.isEmpty() || trust.get().verify();
  }

  /** Returns whether a join request has been received. It is the last request on its connection. */
  boolean isJoining() {
    return joining;
  }

  /** Returns the reason the peer is not accepted as a broker, or empty if it is accepted. */
  Optional<String> rejection() {
    if (!accepted.security().forBrokers()) {
      return Optional.of(
          "the peer connected as a broker to a client listener; configure it to use the"
              + " listener specified by inter.broker.listener.name");
    }
    return inbound
        .brokers()
        .rejection(transport, login.flatMap(ConnectionLogin::session), address.getHostAddress());
  }

  /** Watches a broker's certificate, even if the handshake does not verify client certificates. */
  void watchBrokerCertificate() {
    if (trust.isEmpty() && transport instanceof TlsTransport secure) {
      trust = inbound.brokers().watch(secure, login.flatMap(ConnectionLogin::session));
    }
  }

  /** Keeps watching the certificate of a connection that has moved here from another loop. */
  void inherit(RemoteEnd former) {
    trust = former.trust;
  }

  void sendHelloResponse(int correlationId, PeerHello.Response response) {
    unsent.add(new ResponseFrame.Bytes(PeerHello.responseFrame(correlationId, response)));
    if (response instanceof PeerHello.Response.Rejection(String reason, var _)) {
      // A broker finds out in this way, repeatedly, that an address is its own.
      unsent.closeWhenSent(reason.equals(PeerHello.OWN_ADDRESS) ? "" : "rejected: " + reason);
    }
  }

  void onJoin(int correlationId, String token) {
    joining = true;
    Consumer<JoinRequest.Response> done =
        response ->
            accepted.sockets().loop().execute(() -> sendJoinResponse(correlationId, response));
    if (transport instanceof TlsTransport) {
      inbound.peers().onJoin(token, address.getHostAddress(), done);
    } else {
      done.accept(new JoinRequest.Response.Rejected("a join token was sent without TLS"));
    }
  }

  private void sendJoinResponse(int correlationId, JoinRequest.Response response) {
    switch (response) {
      case JoinRequest.Response.Accepted _ -> {}
      case JoinRequest.Response.Rejected(String reason) ->
          inbound.rejections().failedLogin(address, reason);
      case JoinRequest.Response.Undecided(String reason) ->
          inbound.rejections().failedLogin(address, reason);
    }
    if (!closed) {
      unsent.add(new ResponseFrame.Bytes(JoinRequest.responseFrame(correlationId, response)));
      unsent.closeWhenSent("");
    }
  }

  void close() {
    closed = true;
  }
}
