package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import io.dure.client.ClientTls;
import io.dure.client.KafkaExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.apache.kafka.common.KafkaException;

/**
 * Opens broker connections for raw requests, using the same TLS and SASL settings as the command's
 * Kafka clients.
 */
public final class ClientSockets {
  static final String CLIENT_ID = "dure-cli";

  private final Optional<ClientTls> tls;
  private final Optional<LoginModules> login;
  private final String clientId;

  private ClientSockets(Optional<ClientTls> tls, Optional<LoginModules> login, String clientId) {
    this.clientId = clientId;
    this.tls = tls;
    this.login = login;
  }

  /**
   * @param client the Kafka client settings, as strings
   */
  public static ClientSockets of(Map<String, String> client) {
    boolean isTls = client.getOrDefault("security.protocol", "").strip().endsWith("SSL");
    return new ClientSockets(
        isTls ? Optional.of(loadTls(client, "--command-config")) : Optional.empty(),
        LoginModules.of(client),
        client.getOrDefault("client.id", CLIENT_ID));
  }

  /**
   * @param origin the option that specified the settings, for error messages
   */
  static ClientTls loadTls(Map<String, String> client, String origin) {
    try {
      return ClientTls.load(client);
    } catch (KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CommandException(
          "cannot load the certificates specified in %s: %s"
              .formatted(origin, FailureText.message(cause)));
    }
  }

  public boolean isTls() {
    return tls.isPresent();
  }

  boolean usesSasl() {
    return login.isPresent();
  }

  /** Connects, performs the TLS handshake, and authenticates, as far as the settings require. */
  public KafkaExchange open(InetSocketAddress target, int timeoutMs) throws IOException {
    Socket plain = KafkaExchange.connect(target, timeoutMs);
    try {
      var connection = new KafkaExchange(secure(plain, target), clientId);
      connection.identify();
      if (login.isPresent()) {
        login.get().authenticate(connection);
      }
      return connection;
    } catch (IOException | RuntimeException e) {
      plain.close();
      throw e;
    }
  }

  /**
   * Returns the earliest expiration time of the peer's certificates, in milliseconds since the
   * epoch, or empty without TLS.
   */
  static Optional<Long> certificateExpiryMs(Socket socket) {
    if (!(socket instanceof SSLSocket secure)) {
      return Optional.empty();
    }
    try {
      return Stream.of(secure.getSession().getPeerCertificates())
          .filter(X509Certificate.class::isInstance)
          .map(each -> ((X509Certificate) each).getNotAfter().toInstant().toEpochMilli())
          .min(Long::compare);
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }

  /**
   * Performs the TLS handshake on {@code plain}, or returns it unchanged if TLS is not configured.
   */
  Socket secure(Socket plain, InetSocketAddress target) throws IOException {
    if (tls.isEmpty()) {
      return plain;
    }
    var socket =
        (SSLSocket)
            tls.get()
                .factory()
                .sslContext()
                .getSocketFactory()
                .createSocket(plain, target.getHostString(), target.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(tls.get().identification());
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }
}
