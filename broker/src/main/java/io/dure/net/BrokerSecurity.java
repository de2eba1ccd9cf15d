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
 * How brokers prove to each other that they belong to the cluster. Whoever is taken for a broker
 * learns and may change everything.
 *
 * @param listener the listener to which brokers connect
 * @param rights empty if no authorizer is configured
 */
public record BrokerSecurity(ListenerSecurity listener, Optional<BrokerRights> rights) {
  /** Empty if connections between brokers are not encrypted. */
  public Optional<Tls> tls() {
    return listener.tls();
  }

  /** As whom brokers log in; empty if their certificates suffice, or nothing is asked for. */
  public Optional<BrokerAccount> account() {
    return listener.logins().flatMap(Logins::brokers);
  }

  /** Whether this broker has anything to prove it with, where that is asked for. */
  public boolean canProve() {
    return listener.logins().isEmpty() || account().isPresent() || tls().isPresent();
  }

  /**
   * Returns why the other end of a connection is not taken for a broker, with what to do; empty if
   * it is.
   *
   * @param session empty if it has not logged in
   * @param host its address
   */
  Optional<String> objection(TransportLayer connection, Optional<Session> session, String host) {
    List<Proof> proofs = proofs(connection, session);
    if (rights.isEmpty()) {
      return proofs.stream().anyMatch(Proof::isUsual)
          ? Optional.empty()
          : Optional.of(unproven(session));
    }
    if (proofs.isEmpty()) {
      return Optional.of(unproven(session));
    }
    return proofs.stream().anyMatch(proof -> isAllowed(proof, host))
        ? Optional.empty()
        : Optional.of(
            "%s says hello as a broker and may not; if it is one, add it to super.users on every broker"
                .formatted(proofs.getFirst().principal()));
  }

  /**
   * Returns a watch for the certificate of a connection that was accepted as a broker's; empty if
   * it has logged in and has no trusted certificate.
   */
  Optional<TrustWatch> watch(TlsTransport connection, Optional<Session> session) {
    return tls()
        .filter(tls -> session.isEmpty() || tls.trusted(connection).isPresent())
        .map(tls -> new TrustWatch(tls, connection));
  }

  private boolean isAllowed(Proof proof, String host) {
    return switch (rights.orElseThrow().mayBeBroker(proof.principal(), host)) {
      case YES -> true;
      case NO -> false;
      case UNSAID -> proof.isUsual() && proof.isOfBroker();
    };
  }

  /**
   * Who the other end has proven to be.
   *
   * @param isUsual brokers prove it in this way, so that it suffices without access lists
   * @param isOfBroker clients are not known to use this identity. With an authorizer, clients have
   *     certificates of the same CA, and {@code allow.everyone.if.no.acl.found} must not make them
   *     brokers.
   */
  private record Proof(String principal, boolean isUsual, boolean isOfBroker) {
    Proof(String principal, boolean isUsual) {
      this(principal, isUsual, isUsual);
    }
  }

  private List<Proof> proofs(TransportLayer connection, Optional<Session> session) {
    List<Proof> proofs = new ArrayList<>();
    session.ifPresent(each -> proofs.add(new Proof(each.principal(), isBrokers(each.user()))));
    if (connection instanceof TlsTransport secure) {
      // Where brokers log in, the authority of their certificates may serve others, too.
      tls()
          .flatMap(certificates -> certificates.trusted(secure))
          .ifPresent(name ->
              proofs.add(
                  new Proof(name, account().isEmpty(), tls().get().hasBrokerSubject(secure))));
    } else if (listener.isOpen() || tls().filter(Tls::allowsPlaintext).isPresent()) {
      proofs.add(new Proof(Request.ANONYMOUS, true));
    }
    return proofs;
  }

  private boolean isBrokers(String user) {
    return account().filter(account -> account.user().equals(user)).isPresent();
  }

  private String unproven(Optional<Session> session) {
    if (session.isPresent()) {
      return "%s says hello as a broker, but is not the user of the brokers; give every broker the same username in its sasl.jaas.config"
          .formatted(session.get().principal());
    }
    return account().isPresent()
        ? "it says hello as a broker without a login; give that broker the same username and"
            + " password as this one in its sasl.jaas.config"
        : "it says hello as a broker without a certificate that ssl.truststore.… here trusts;"
            + " give that broker one with ssl.keystore.…";
  }
}
