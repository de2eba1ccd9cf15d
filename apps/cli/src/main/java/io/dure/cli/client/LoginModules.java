package io.dure.cli.client;

import io.dure.client.KafkaExchange;
import io.dure.client.SaslLogin;
import java.io.IOException;
import java.util.HashMap;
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
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerRefreshingLogin;
import org.apache.kafka.common.security.oauthbearer.internals.OAuthBearerSaslClientCallbackHandler;

/**
 * Obtains the credentials for raw requests from Kafka's login modules, so that they are the same as
 * those of the command's Kafka clients, also with Kerberos, a JAAS file or a token file.
 */
final class LoginModules {
  private final Map<String, Object> settings;
  private final String mechanism;

  private LoginModules(Map<String, Object> settings) {
    this.settings = settings;
    this.mechanism = String.valueOf(settings.get(SaslConfigs.SASL_MECHANISM));
  }

  /**
   * @param client the Kafka client settings, as strings
   * @return empty if the settings do not use SASL
   */
  static Optional<LoginModules> of(Map<String, String> client) {
    if (!client.getOrDefault("security.protocol", "").strip().startsWith("SASL_")) {
      return Optional.empty();
    }
    Map<String, Object> complete = new HashMap<>(client);
    complete.putIfAbsent("bootstrap.servers", "127.0.0.1:9092"); // required but unused
    return Optional.of(new LoginModules(new HashMap<>(new AdminClientConfig(complete).values())));
  }

  /** Authenticates the connection. Fails with the broker's reason if authentication is rejected. */
  void authenticate(KafkaExchange connection) throws IOException {
    boolean isBearer = mechanism.equals("OAUTHBEARER");
    try {
      JaasContext context = JaasContext.loadClientContext(settings);
      LoginManager login =
          LoginManager.acquireLoginManager(
              context,
              mechanism,
              isBearer ? OAuthBearerRefreshingLogin.class : DefaultLogin.class,
              settings);
      AuthenticateCallbackHandler credentials =
          isBearer ? new OAuthBearerSaslClientCallbackHandler() : new SaslClientCallbackHandler();
      credentials.configure(settings, mechanism, context.configurationEntries());
      // Kafka's callback handlers read the user name and password from the current subject.
      Subject.callAs(login.subject(), () -> authenticate(connection, login, credentials));
    } catch (LoginException | KafkaException | IllegalArgumentException e) {
      throw new SaslException("invalid SASL settings in --command-config: " + e.getMessage(), e);
    } catch (CompletionException e) {
      if (e.getCause() instanceof SaslLogin.Failure failure
          && failure.reason() == SaslLogin.Reason.MECHANISM) {
        throw new SaslException(
            "the enabled SASL mechanisms are %s, but the client uses %s"
                .formatted(failure.getMessage(), mechanism));
      }
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }

  private boolean authenticate(
      KafkaExchange connection, LoginManager login, AuthenticateCallbackHandler credentials)
      throws IOException {
    String[] mechanisms = {mechanism};
    String host = connection.socket().getInetAddress().getHostName();
    SaslClient client =
        Sasl.createSaslClient(mechanisms, null, login.serviceName(), host, Map.of(), credentials);
    if (client == null) {
      throw new SaslException("SASL mechanism " + mechanism + " is not supported by this client");
    }
    connection.authenticate(SaslLogin.of(client));
    return true;
  }
}
