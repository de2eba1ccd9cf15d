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
 * Opens connections to brokers for hand-written requests, with TLS and a login where the settings
 * of the command's Kafka clients say so.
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
   * @param client settings of a Kafka client, as text
   */
  public static ClientSockets of(Map<String, String> client) {
    if (!client.getOrDefault("security.protocol", "PLAINTEXT").strip().endsWith("SSL")) {
      return new ClientSockets(Optional.empty(), "", SaslLogin.of(client));
    }
    return withCertificates(
        client,
        (factory, ssl) ->
            new ClientSockets(
                Optional.of(factory.sslContext().getSocketFactory()),
                String.valueOf(ssl.get(SslConfigs.SSL_ENDPOINT_IDENTIFICATION_ALGORITHM_CONFIG)),
                SaslLogin.of(client)));
  }

  /**
   * Applies a function to Kafka's reader of key stores and trust stores, and to the parsed
   * settings.
   */
  static <T> T withCertificates(
      Map<String, String> client, BiFunction<DefaultSslEngineFactory, Map<String, Object>, T> use) {
    var keys = new ConfigDef();
    SslConfigs.addClientSslSupport(keys);
    try (var factory = new DefaultSslEngineFactory()) {
      Map<String, Object> ssl = new HashMap<>(keys.parse(client));
      ssl.put("ssl.client.auth", "none"); // a setting of servers, which the factory asks for
      factory.configure(ssl);
      return use.apply(factory, ssl);
    } catch (KafkaException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      throw new CommandException(
          "the certificates that --command-config names cannot be used: " + cause.getMessage());
    }
  }

  public boolean isTls() {
    return tls.isPresent();
  }

  boolean logsIn() {
    return login.isPresent();
  }

  /**
   * Logs in on a connection, if the settings say so. Before, brokers tell no more than versions.
   */
  void logIn(Socket socket) throws IOException {
    if (login.isPresent()) {
      login.get().perform(socket);
    }
  }

  /** Connects without TLS, whatever the settings say. */
  static Socket connectPlain(InetSocketAddress target, int answerMs) throws IOException {
    var socket = new Socket();
    try {
      socket.connect(target, CONNECT_MS);
      socket.setSoTimeout(answerMs);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Returns when the first certificate that the other side has shown ends, in milliseconds since
   * 1970; empty without TLS.
   */
  static Optional<Long> certificateEndsMs(Socket socket) {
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

  /** Returns {@code plain} after the TLS handshake, if there is TLS. */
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
