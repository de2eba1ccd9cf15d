package io.dure.net;

import io.dure.net.login.BrokerAccount;
import io.dure.net.login.Logins;
import io.dure.net.login.Session;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsTransport;
import io.dure.net.tls.TrustWatch;
import io.dure.wire.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.network.TransportLayer;

/**
 * Inter-broker authentication. A peer that is accepted as a broker can read and modify all data.
 *
 * @param listener the listener to which brokers connect
 * @param permissions empty if no authorizer is configured
 */
public record BrokerSecurity(ListenerSecurity listener, Optional<BrokerAuthorizer> permissions) {
  /** Returns empty if inter-broker connections are not encrypted. */
  public Optional<Tls> tls() {
    return listener.tls();
  }

  /**
   * Returns the account that brokers authenticate with, or empty if certificates are sufficient or
   * authentication is not required.
   */
  public Optional<BrokerAccount> account() {
    return listener.logins().flatMap(Logins::brokers);
  }

  /**
   * Returns whether this broker has the credentials to authenticate, if authentication is required.
   */
  public boolean canAuthenticate() {
    return listener.logins().isEmpty() || account().isPresent() || tls().isPresent();
  }

  /**
   * Returns the reason the peer is not accepted as a broker and how to fix it, or empty if it is
   * accepted.
   *
   * @param session empty if the peer has not authenticated with SASL
   * @param host the peer's address
   */
  Optional<String> rejection(TransportLayer connection, Optional<Session> session, String host) {
    List<PeerIdentity> identities = identities(connection, session);
    if (permissions.isEmpty()) {
      return identities.stream().anyMatch(PeerIdentity::isInterBrokerMethod)
          ? Optional.empty()
          : Optional.of(notAuthenticatedMessage(session));
    }
    if (identities.isEmpty()) {
      return Optional.of(notAuthenticatedMessage(session));
    }
    return identities.stream().anyMatch(proof -> isAllowed(proof, host))
        ? Optional.empty()
        : Optional.of(
            ("%s connected as a broker but is not authorized; if it is a broker, add it to"
                    + " super.users on every broker")
                .formatted(identities.getFirst().principal()));
  }

  /**
   * Returns a watch on the certificate of an accepted inter-broker connection, or empty if the peer
   * authenticated with SASL and has no trusted certificate.
   */
  Optional<TrustWatch> watch(TlsTransport connection, Optional<Session> session) {
    return tls()
        .filter(tls -> session.isEmpty() || tls.trusted(connection).isPresent())
        .map(tls -> new TrustWatch(tls, connection));
  }

  private boolean isAllowed(PeerIdentity proof, String host) {
    return switch (permissions.orElseThrow().mayBeBroker(proof.principal(), host)) {
      case ALLOWED -> true;
      case DENIED -> false;
      case NO_ACL -> proof.isInterBrokerMethod() && proof.isBrokerOnly();
    };
  }

  /**
   * An authenticated identity of the peer.
   *
   * @param isInterBrokerMethod whether this is the method that brokers authenticate with, in which
   *     case it is sufficient without ACLs
   * @param isBrokerOnly whether clients are not known to use this identity. With an authorizer,
   *     clients have certificates from the same CA, and {@code allow.everyone.if.no.acl.found} must
   *     not allow them to act as brokers.
   */
  private record PeerIdentity(String principal, boolean isInterBrokerMethod, boolean isBrokerOnly) {
    PeerIdentity(String principal, boolean isInterBrokerMethod) {
      this(principal, isInterBrokerMethod, isInterBrokerMethod);
    }
  }

  private List<PeerIdentity> identities(TransportLayer connection, Optional<Session> session) {
    List<PeerIdentity> identities = new ArrayList<>();
    session.ifPresent(
        each -> identities.add(new PeerIdentity(each.principal(), isBrokerUser(each.user()))));
    if (connection instanceof TlsTransport secure) {
      // If brokers authenticate with SASL, their CA may also issue certificates to others.
      tls()
          .flatMap(certificates -> certificates.trusted(secure))
          .ifPresent(name ->
              identities.add(
                  new PeerIdentity(
                      name, account().isEmpty(), tls().get().hasBrokerSubject(secure))));
    } else if (listener.isOpen() || tls().filter(Tls::allowsPlaintext).isPresent()) {
      identities.add(new PeerIdentity(Request.ANONYMOUS, true));
    }
    return identities;
  }

  private boolean isBrokerUser(String user) {
    return account().filter(account -> account.user().equals(user)).isPresent();
  }

  private String notAuthenticatedMessage(Optional<Session> session) {
    if (session.isPresent()) {
      return ("%s connected as a broker but is not the inter-broker user; set the same username in"
              + " sasl.jaas.config on every broker")
          .formatted(session.get().principal());
    }
    return account().isPresent()
        ? "the peer connected as a broker without authenticating; set the same username and"
            + " password in sasl.jaas.config on both brokers"
        : "the peer connected as a broker without a certificate trusted by ssl.truststore.… on"
            + " this broker; configure a trusted certificate in ssl.keystore.… on that broker";
  }
}
