package io.dure.net.login;

import java.security.GeneralSecurityException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.security.auth.login.AppConfigurationEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.SaslConfigs;
import org.apache.kafka.common.config.internals.BrokerSecurityConfigs;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the tokens (JWT) of logins by OAUTHBEARER with the keys of their issuer. The keys are
 * fetched at the start, again each hour, and when a token names an unknown one. While the issuer is
 * out of reach at the start, nobody can log in so, and the broker works all the same. Safe for all
 * threads.
 */
final class BearerTokens {
  private static final Logger log = LoggerFactory.getLogger(BearerTokens.class);
  private static final long RETRY_MS = 5_000;
  private static final String URL = SaslConfigs.SASL_OAUTHBEARER_JWKS_ENDPOINT_URL;

  /**
   * Where the library looks up which addresses its settings may name, in case others than the
   * operator write them. Here only the operator does.
   */
  private static final List<String> ALLOWED =
      List.of(
          BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_URLS_CONFIG,
          BrokerSecurityConfigs.ALLOWED_SASL_OAUTHBEARER_FILES_CONFIG);

  private volatile Optional<JwtVerifier> validator = Optional.empty();

  private BearerTokens() {}

  /**
   * @param settings Kafka's {@code sasl.oauthbearer.…}
   * @param jaas may have the trust store for the issuer's address
   * @throws GeneralSecurityException with a text for the operator
   */
  static BearerTokens of(Map<String, String> settings, Optional<Jaas> jaas)
      throws GeneralSecurityException {
    var keys = new ConfigDef();
    SaslConfigs.addClientSaslSupport(keys);
    Map<String, Object> parsed;
    try {
      parsed = new HashMap<>(keys.parse(settings));
    } catch (KafkaException e) {
      throw new GeneralSecurityException(e.getMessage(), e);
    }
    allow(settings.getOrDefault(URL, ""));
    var tokens = new BearerTokens();
    List<AppConfigurationEntry> options = List.of(jaas.orElse(Jaas.EMPTY).entry());
    Thread.ofPlatform().daemon().name("token-keys").start(() -> tokens.fetchKeys(parsed, options));
    return tokens;
  }

  private static void allow(String url) {
    for (String property : ALLOWED) {
      String before = System.getProperty(property, "");
      System.setProperty(property, before.isEmpty() ? url : before + "," + url);
    }
  }

  private void fetchKeys(Map<String, Object> settings, List<AppConfigurationEntry> options) {
    for (int attempt = 0; validator.isEmpty() && !Thread.interrupted(); attempt++) {
      try {
        validator = Optional.of(new JwtVerifier(settings, options));
        log.info("the keys for logins by OAUTHBEARER are there");
      } catch (RuntimeException e) {
        if (attempt % 12 == 0) {
          log.warn(
              "nobody can log in by OAUTHBEARER until {} gives its keys: {}",
              settings.get(URL),
              e.toString());
        }
        pause();
      }
    }
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_MS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Empty until the keys are there. */
  Optional<JwtVerifier> validator() {
    return validator;
  }
}
