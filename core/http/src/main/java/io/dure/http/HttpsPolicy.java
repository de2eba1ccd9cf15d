package io.dure.http;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Applies the TLS settings of the broker's port to an HTTP port: its certificate, protocols and
 * cipher suites, and {@code ssl.client.auth}.
 *
 * <p>The handshake only requests a client certificate, because health probes have none. Where one
 * is required, {@link HttpListener#lacksCertificate} checks it for each request.
 */
final class HttpsPolicy extends HttpsConfigurator {
  private final ConsoleSettings.Tls tls;

  HttpsPolicy(ConsoleSettings.Tls tls) {
    super(tls.context().get());
    this.tls = tls;
  }

  @Override
  public void configure(HttpsParameters parameters) {
    SSLParameters ssl = tls.parameters().get();
    ssl.setWantClientAuth(tls.clientCertificate() != ConsoleSettings.ClientCertificate.IGNORED);
    parameters.setSSLParameters(ssl);
  }

  /** Returns the client's certificate chain; empty if it presented none. */
  static List<X509Certificate> clientCertificates(HttpExchange exchange) {
    if (!(exchange instanceof HttpsExchange encrypted)) {
      return List.of();
    }
    try {
      return Arrays.stream(encrypted.getSSLSession().getPeerCertificates())
          .filter(X509Certificate.class::isInstance)
          .map(X509Certificate.class::cast)
          .toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of();
    }
  }
}
