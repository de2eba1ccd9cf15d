package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.OAuthKeys;
import io.dure.config.SaslKeys;
import io.dure.config.Setting;
import io.dure.net.login.LoginSettings;
import io.dure.net.login.Mechanism;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Reads the SASL settings of one listener. */
final class LoginServerSettings {
  /**
   * Kafka's mechanism setting for controller connections, which in Dure are inter-broker
   * connections.
   */
  private static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";

  private static final String TOKEN_HANDLER = "oauthbearer.sasl.server.callback.handler.class";
  private static final String KAFKA_TOKEN_HANDLER = ".OAuthBearerValidatorCallbackHandler";

  /**
   * Without these settings the broker would accept tokens from other issuers or for other
   * audiences.
   */
  private static final List<Setting<?>> REQUIRED_OAUTH_SETTINGS =
      List.of(OAuthKeys.KEYS_URL, OAuthKeys.ISSUER, OAuthKeys.AUDIENCE);

  private LoginServerSettings() {}

  static LoginSettings read(ListenerSettings settings) throws ConfigException {
    Map<Mechanism, String> jaas = new EnumMap<>(Mechanism.class);
    List<Mechanism> mechanisms =
        settings.get(SaslKeys.ENABLED_MECHANISMS).stream()
            .map(LoginServerSettings::mechanism)
            .toList();
    for (Mechanism mechanism : mechanisms) {
      settings
          .text(mechanism.saslName().toLowerCase(Locale.ROOT) + "." + SaslKeys.JAAS.key())
          .ifPresent(text -> jaas.put(mechanism, text));
    }
    Optional<String> jaasFile = settings.text(JaasFile.KEY);
    if (jaasFile.isPresent() && !jaas.keySet().containsAll(mechanisms)) {
      JaasFile.read(jaasFile.get(), settings.name())
          .forEach((mechanism, text) -> {
            if (mechanisms.contains(mechanism)) {
              jaas.putIfAbsent(mechanism, text);
            }
          });
    }
    Optional<String> betweenBrokers = settings.get(SaslKeys.MECHANISM_BETWEEN_BROKERS);
    Optional<String> controllerMechanism = settings.text(CONTROLLER_MECHANISM);
    if (betweenBrokers.isEmpty() && controllerMechanism.isPresent()) {
      betweenBrokers = Optional.of(SaslKeys.readBrokerMechanism(controllerMechanism.get()));
    }
    boolean withTokens = mechanisms.contains(Mechanism.OAUTHBEARER);
    if (withTokens) {
      checkTokenHandler(settings);
    }
    return new LoginSettings(
        mechanisms,
        jaas,
        withTokens ? readTokenSettings(settings) : Map.of(),
        betweenBrokers.map(LoginServerSettings::mechanism),
        maxSessionMs(settings, mechanisms),
        settings.get(SaslKeys.MAX_RECEIVE_BYTES),
        settings.get(SaslKeys.FAILURE_DELAY_MS));
  }

  /** Returns the session lifetime of the listener, which is the shortest among its mechanisms. */
  private static long maxSessionMs(ListenerSettings settings, List<Mechanism> mechanisms)
      throws ConfigException {
    List<Long> limits = new ArrayList<>();
    for (Mechanism mechanism : mechanisms) {
      Optional<String> given = settings.text(mechanism, SaslKeys.MAX_SESSION_MS.key());
      limits.add(
          SaslKeys.MAX_SESSION_MS.read(given.orElse(SaslKeys.MAX_SESSION_MS.defaultValue())));
    }
    return limits.stream().filter(ms -> ms > 0).min(Long::compare).orElse(0L);
  }

  /**
   * Accepts only Kafka's own validator class. Kafka needs this setting because it otherwise accepts
   * unsigned tokens.
   */
  private static void checkTokenHandler(ListenerSettings settings) throws ConfigException {
    Optional<String> handler = settings.text(TOKEN_HANDLER);
    if (handler.isPresent() && !handler.get().strip().endsWith(KAFKA_TOKEN_HANDLER)) {
      throw new ConfigException(
          "%s=%s is not supported: custom classes cannot be loaded"
              .formatted(TOKEN_HANDLER, handler.get()));
    }
  }

  private static Mechanism mechanism(String name) {
    return Mechanism.find(name).orElseThrow();
  }

  private static Map<String, String> readTokenSettings(ListenerSettings settings)
      throws ConfigException {
    var given = new HashMap<String, String>();
    for (Setting<?> setting : OAuthKeys.KEYS.settings()) {
      String value =
          settings.text(Mechanism.OAUTHBEARER, setting.key()).orElse(setting.defaultValue());
      if (value.isBlank() && REQUIRED_OAUTH_SETTINGS.contains(setting)) {
        throw new ConfigException(
            "sasl.enabled.mechanisms includes OAUTHBEARER, which requires %s: %s"
                .formatted(setting.key(), setting.text()));
      }
      setting.read(value);
      given.put(setting.key(), value);
    }
    return given;
  }
}
