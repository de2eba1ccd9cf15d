package io.dure.net;

import io.dure.net.login.Logins;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings.ClientAuth;
import io.dure.net.tls.TlsTransport;
import io.dure.wire.Request;
import java.util.Optional;
import org.apache.kafka.common.network.TransportLayer;

/**
 * The security configuration of a listener.
 *
 * @param tls empty if connections are not encrypted
 * @param logins empty if clients do not authenticate with SASL
 * @param forBrokers whether the listener accepts inter-broker connections
 */
public record ListenerSecurity(Optional<Tls> tls, Optional<Logins> logins, boolean forBrokers) {

  /** Returns whether the listener has neither authentication nor encryption. */
  boolean isOpen() {
    return tls.isEmpty() && logins.isEmpty();
  }

  /** Returns whether the listener accepts unauthenticated clients. */
  public boolean allowsAnonymous() {
    return tls.filter(Tls::allowsPlaintext).isPresent()
        || (logins.isEmpty() && !requiresCertificate());
  }

  /** Returns whether the listener rejects every client without a trusted certificate. */
  public boolean requiresCertificate() {
    return tls.filter(it -> it.clientAuth() == ClientAuth.REQUIRED && !it.allowsPlaintext())
        .isPresent();
  }

  /**
   * Returns the client's principal from its certificate, in Kafka's notation, or empty if no
   * mapping rule matches the certificate.
   */
  Optional<String> principal(TransportLayer connection) {
    return tls.isPresent() && connection instanceof TlsTransport secure && !secure.isAnonymous()
        ? tls.get().principal(secure)
        : Optional.of(Request.ANONYMOUS);
  }

  /**
   * Returns the configuration for a connection without TLS, for use while {@code
   * ssl.allow.plaintext} admits all clients.
   */
  ListenerSecurity plaintext() {
    return new ListenerSecurity(tls, Optional.empty(), forBrokers);
  }
}
