package io.dure.cli.client;

import io.dure.client.KafkaExchange;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.security.auth.Subject;
import javax.security.auth.login.LoginException;
import javax.security.sasl.Sasl;
import javax.security.sasl.SaslClient;
import javax.security.sasl.SaslException;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.security.JaasContext;
import org.apache.kafka.common.security.auth.AuthenticateCallbackHandler;
import org.apache.kafka.common.security.authenticator.DefaultLogin;
import org.apache.kafka.common.security.authenticator.LoginManager;
import org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler;
import org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;

/**
 * Authenticates connections for raw requests, using the settings and SASL mechanisms of Kafka's
 * clients.
 */
public final class SaslLogin {
  private static final int RESPONSE_MS = 3_000;

  /**
   * Brokers list all enabled mechanisms regardless of the requested one, but log a request for an
   * unsupported mechanism.
   */
  private static final String DEFAULT_MECHANISM = "SCRAM-SHA-512";

  private final Map<String, Object> settings;
  private final String mechanism;

  private SaslLogin(Map<String, Object> settings) {
    this.settings = settings;
    this.mechanism = String.valueOf(settings.get(SaslConfigs.SASL_MECHANISM));
  }

  /**
   * @param client the Kafka client settings, as strings
   * @return empty if the settings do not use SASL
   */
  static Optional<SaslLogin> of(Map<String, String> client) {
    if (!client.getOrDefault("security.protocol", "").strip().startsWith("SASL_")) {
      return Optional.empty();
    }
    Map<String, Object> complete = new HashMap<>(client);
    complete.putIfAbsent("bootstrap.servers", "127.0.0.1:9092"); // required but unused
    return Optional.of(new SaslLogin(new HashMap<>(new AdminClientConfig(complete).values())));
  }

  /** Returns the mechanisms enabled on a listener, or an empty list if it does not use SASL. */
  public static List<String> mechanisms(InetSocketAddress address, ClientSockets sockets)
      throws IOException {
    try (Socket plain = ClientSockets.connectPlain(address, RESPONSE_MS);
        Socket socket = sockets.secure(plain, address)) {
      return new KafkaExchange(socket, "").saslHandshake(DEFAULT_MECHANISM).mechanisms();
    }
  }

  private boolean isBearer() {
    return mechanism.equals(OAuthBearerLoginModule.OAUTHBEARER_MECHANISM);
  }

  /** Authenticates the connection. Fails with the broker's reason if authentication is rejected. */
  void perform(Socket socket) throws IOException {
    KafkaExchange.Handshake handshake = new KafkaExchange(socket, "").saslHandshake(mechanism);
    if (!handshake.isAccepted()) {
      throw new SaslException(
          handshake.mechanisms().isEmpty()
              ? "SASL is not enabled on this port"
              : "the enabled SASL mechanisms are %s, but the client uses %s"
                  .formatted(String.join(", ", handshake.mechanisms()), mechanism));
    }
    try {
      JaasContext context = JaasContext.loadClientContext(settings);
      LoginManager login =
          LoginManager.acquireLoginManager(
              context,
              mechanism,
              isBearer() ? OAuthBearerRefreshingLogin.class : DefaultLogin.class,
              settings);
      // Kafka's callback handlers read the user name and password from the current subject.
      Subject.callAs(
          login.subject(),
          () -> {
            authenticate(socket, context, login.serviceName());
            return true;
          });
    } catch (LoginException | KafkaException | IllegalArgumentException e) {
      throw new SaslException("invalid SASL settings in --command-config: " + e.getMessage(), e);
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  private void authenticate(Socket socket, JaasContext context, String service) throws IOException {
    AuthenticateCallbackHandler credentials =
        isBearer() ? new OAuthBearerSaslClientCallbackHandler() : new SaslClientCallbackHandler();
    credentials.configure(settings, mechanism, context.configurationEntries());
    String[] mechanisms = {mechanism};
    String host = socket.getInetAddress().getHostName();
    SaslClient client =
        Sasl.createSaslClient(mechanisms, null, service, host, Map.of(), credentials);
    if (client == null) {
      throw new SaslException("SASL mechanism " + mechanism + " is not supported by this client");
    }
    byte[] token = new byte[0];
    if (client.hasInitialResponse()) {
      token = client.evaluateChallenge(token);
    }
    while (token != null) {
      byte[] response = new KafkaExchange(socket, "").saslAuthenticate(token);
      token = client.isComplete() ? null : client.evaluateChallenge(response);
    }
    client.dispose();
  }
}
