package io.dure.cli.client;

import io.dure.cli.terminal.CommandException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SslConfigs;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * Opens broker connections for raw requests, using the same TLS and SASL settings as the command's
 * Kafka clients.
 */
public final class ClientSockets {
  private static final int CONNECT_MS = 1_500;

  private final Optional<SSLSocketFactory> tls;
  private final String identification;

  private final Optional<SaslLogin> login;

  private ClientSockets(
      Optional<SSLSocketFactory> tls, String identification, Optional<SaslLogin> login) {
    this.tls = tls;
    this.identification = identification;
    this.login = login;
  }

  /**
   * @param client the Kafka client settings, as strings
   */
  public static ClientSockets of(Map<String, String> client) {
    if (!client.getOrDefault("security.protocol", "PLAINTEXT").strip().endsWith("SSL")) {
      return new ClientSockets(Optional.empty(), "", SaslLogin.of(client));
    }
    return withCertificates(
        client,
        "--command-config",
        (factory, ssl) ->
            new ClientSockets(
                Optional.of(factory.sslContext().getSocketFactory()),
                String.valueOf(ssl.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG)),
                SaslLogin.of(client)));
  }

  /**
   * Applies a function to Kafka's SSL engine factory, which loads the key and trust stores, and to
   * the parsed settings.
   *
   * @param origin the option that specified the settings, for error messages
   */
  static <T> T withCertificates(
      Map<String, String> client,
      String origin,
      BiFunction<DefaultSslEngineFactory, Map<String, Object>, T> use) {
    var keys = new ConfigDef();
    SslConfigs.addClientSslSupport(keys);
    try (var factory = new DefaultSslEngineFactory()) {
      Map<String, Object> ssl = new HashMap<>(keys.parse(client));
      ssl.put("ssl.client.auth", "none"); // a server-side setting that the factory requires
      factory.configure(ssl);
      return use.apply(factory, ssl);
    } catch (KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CommandException(
          "cannot load the certificates specified in "
              + origin
              + ": "
              + FailureText.message(cause));
    }
  }

  public boolean isTls() {
    return tls.isPresent();
  }

  boolean usesSasl() {
    return login.isPresent();
  }

  /**
   * Authenticates a connection if SASL is configured. Before authentication, brokers report only
   * API versions.
   */
  void authenticate(Socket socket) throws IOException {
    if (login.isPresent()) {
      login.get().perform(socket);
    }
  }

  /** Connects without TLS, regardless of the settings. */
  static Socket connectPlain(InetSocketAddress target, int timeoutMs) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(target, CONNECT_MS);
      socket.setSoTimeout(timeoutMs);
      return socket;
    } catch (IOException e) {
      socket.close();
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
        (SSLSocket) tls.get().createSocket(plain, target.getHostString(), target.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm(identification);
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }
}
