package io.dure.server;

import static io.dure.server.Setting.number;
import static io.dure.server.Setting.secret;

import io.dure.net.login.LoginSettings;
import io.dure.net.login.Mechanism;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of logins by SASL. They have an effect with {@code listeners=SASL_SSL://HOST:PORT}
 * or {@code SASL_PLAINTEXT://} only, and are refused without it.
 */
final class LoginServerSettings {
  private static final String WITH_PASSWORD = "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512";
  private static final String JAAS_KEY = "sasl.jaas.config";

  /** Kafka's setting for connections to controllers, which are those between brokers here. */
  private static final String CONTROLLER_MECHANISM = "sasl.mechanism.controller.protocol";

  private static final String TOKEN_HANDLER = "oauthbearer.sasl.server.callback.handler.class";
  private static final String TOKEN_HANDLER_OF_KAFKA = ".OAuthBearerValidatorCallbackHandler";

  static final Setting<List<Mechanism>> ENABLED_MECHANISMS =
      new Setting<>(
          "sasl.enabled.mechanisms",
          Setting.Type.LIST,
          "",
          WITH_PASSWORD + ", OAUTHBEARER",
          "SCRAM-SHA-512,SCRAM-SHA-256",
          "How clients may log in.",
          LoginServerSettings::readMechanisms);
  static final Setting<Optional<Mechanism>> MECHANISM_BETWEEN_BROKERS =
      new Setting<>(
          "sasl.mechanism.inter.broker.protocol",
          Setting.Type.STRING,
          "",
          WITH_PASSWORD,
          "",
          "How brokers log in at each other. Not given: by the first mechanism with a username in"
              + " its sasl.jaas.config, or else by their certificates.",
          value -> value.isBlank() ? Optional.empty() : Optional.of(readMechanismOfBrokers(value)));
  static final Setting<String> JAAS =
      secret(
          JAAS_KEY,
          "Users and passwords of one mechanism, as"
              + " `listener.name.NAME.MECHANISM.sasl.jaas.config` in Kafka's notation: `username`"
              + " and `password` of the brokers themselves, and for PLAIN `user_NAME=\"PASSWORD\"`"
              + " of clients.");
  static final Setting<Long> MAX_SESSION_MS =
      number(
          "connections.max.reauth.ms",
          "ms",
          0L,
          Long.MAX_VALUE / 2,
          0L,
          "After this time clients have to log in again, on the same connection; 0: never.");
  static final Setting<Integer> MAX_RECEIVE_BYTES =
      number(
          "sasl.server.max.receive.size",
          "bytes",
          1_024,
          16 << 20,
          512 << 10,
          "The largest request before the login.");
  static final Setting<Integer> FAILURE_DELAY_MS =
      number(
          "connection.failed.authentication.delay.ms",
          "ms",
          0,
          60_000,
          100,
          "A failed login is answered after this time.");

  /** All of them are Kafka's own. */
  static final List<Setting<?>> OF_KAFKA =
      List.of(
          ENABLED_MECHANISMS,
          MECHANISM_BETWEEN_BROKERS,
          JAAS,
          MAX_SESSION_MS,
          MAX_RECEIVE_BYTES,
          FAILURE_DELAY_MS);

  private LoginServerSettings() {}

  static LoginSettings read(ListenerSettings settings) throws ConfigException {
    Map<Mechanism, String> jaas = new EnumMap<>(Mechanism.class);
    List<Mechanism> mechanisms = settings.get(ENABLED_MECHANISMS);
    for (Mechanism mechanism : mechanisms) {
      settings
          .text(mechanism.saslName().toLowerCase(Locale.ROOT) + "." + JAAS_KEY)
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
    Optional<Mechanism> betweenBrokers = settings.get(MECHANISM_BETWEEN_BROKERS);
    Optional<String> ofControllers = settings.text(CONTROLLER_MECHANISM);
    if (betweenBrokers.isEmpty() && ofControllers.isPresent()) {
      betweenBrokers = Optional.of(readMechanismOfBrokers(ofControllers.get()));
    }
    boolean withTokens = mechanisms.contains(Mechanism.OAUTHBEARER);
    if (withTokens) {
      checkTokenHandler(settings);
    }
    return new LoginSettings(
        mechanisms,
        jaas,
        withTokens ? TokenServerSettings.read(settings) : Map.of(),
        betweenBrokers,
        maxSessionMs(settings, mechanisms),
        settings.get(MAX_RECEIVE_BYTES),
        settings.get(FAILURE_DELAY_MS));
  }

  /** A listener has one session lifetime: the shortest that any of its mechanisms has. */
  private static long maxSessionMs(ListenerSettings settings, List<Mechanism> mechanisms)
      throws ConfigException {
    List<Long> limits = new ArrayList<>();
    for (Mechanism mechanism : mechanisms) {
      Optional<String> given = settings.text(mechanism, MAX_SESSION_MS.key());
      limits.add(MAX_SESSION_MS.read(given.orElse(MAX_SESSION_MS.defaultValue())));
    }
    return limits.stream().filter(ms -> ms > 0).min(Long::compare).orElse(0L);
  }

  /**
   * Kafka needs this class to be named, as it would accept tokens without a signature otherwise.
   */
  private static void checkTokenHandler(ListenerSettings settings) throws ConfigException {
    Optional<String> handler = settings.text(TOKEN_HANDLER);
    if (handler.isPresent() && !handler.get().strip().endsWith(TOKEN_HANDLER_OF_KAFKA)) {
      throw new ConfigException(
          "%s=%s is refused: classes of one's own are not loaded"
              .formatted(TOKEN_HANDLER, handler.get()));
    }
  }

  private static Mechanism readMechanismOfBrokers(String value) throws ConfigException {
    Mechanism mechanism = readMechanism(value);
    if (mechanism == Mechanism.OAUTHBEARER) {
      throw new ConfigException("brokers have no tokens; let them use passwords or certificates");
    }
    return mechanism;
  }

  private static List<Mechanism> readMechanisms(String value) throws ConfigException {
    var mechanisms = new ArrayList<Mechanism>();
    for (String item : value.split(",", -1)) {
      if (!item.isBlank()) {
        mechanisms.add(readMechanism(item));
      }
    }
    if (mechanisms.isEmpty()) {
      throw new ConfigException("nobody could log in");
    }
    return mechanisms;
  }

  private static Mechanism readMechanism(String value) throws ConfigException {
    String name = value.strip().toUpperCase(Locale.ROOT);
    if (name.equals("GSSAPI")) {
      throw new ConfigException("Kerberos is not supported");
    }
    return Mechanism.find(name).orElseThrow(() -> new ConfigException(name + " is unknown"));
  }
}
