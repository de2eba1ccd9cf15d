package io.dure.net;

import io.dure.net.login.Logins;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsSettings.ClientAuth;
import io.dure.net.tls.TlsTransport;
import io.dure.wire.Request;
import java.util.Optional;
import org.apache.kafka.common.network.TransportLayer;

/**
 * How the connections to one listener are secured.
 *
 * @param tls empty if they are not encrypted
 * @param logins empty if clients do not log in
 * @param forBrokers whether other brokers connect to it, and not only clients
 */
public record ListenerSecurity(Optional<Tls> tls, Optional<Logins> logins, boolean forBrokers) {

  /** Whether everybody who reaches the listener is let in, and nothing is encrypted. */
  boolean isOpen() {
    return tls.isEmpty() && logins.isEmpty();
  }

  /** Whether a client is let in that proves by nothing who it is. */
  public boolean admitsStrangers() {
    boolean asksForCertificates =
        tls.filter(each -> each.clientAuth() == ClientAuth.REQUIRED).isPresent();
    return tls.filter(Tls::allowsPlaintext).isPresent()
        || (logins.isEmpty() && !asksForCertificates);
  }

  /**
   * Who the client is by its certificate, in Kafka's notation; empty if the settings have no name
   * for that certificate.
   */
  Optional<String> principal(TransportLayer connection) {
    return tls.isPresent() && connection instanceof TlsTransport secure && !secure.isAnonymous()
        ? tls.get().principal(secure)
        : Optional.of(Request.ANONYMOUS);
  }

  /**
   * The security of a connection without TLS, while {@code ssl.allow.plaintext} lets everybody in.
   */
  ListenerSecurity plaintext() {
    return new ListenerSecurity(tls, Optional.empty(), forBrokers);
  }
}
