package io.dure.config;

import static io.dure.config.ValueType.PASSWORD;
import static io.dure.config.ValueType.int32;
import static io.dure.config.ValueType.int64;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings of a listener with SASL ({@code SASL_SSL://} or {@code SASL_PLAINTEXT://}). */
public final class SaslKeys {
  public static final Section KEYS = new Section("SASL");

  private static final List<String> ALL =
      List.of("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");
  private static final ValueType<List<String>> MECHANISMS =
      new ValueType<>(ValueType.Code.LIST, String.join(", ", ALL), SaslKeys::readMechanisms);
  private static final ValueType<Optional<String>> BROKER_MECHANISM =
      new ValueType<>(
          ValueType.Code.STRING,
          "PLAIN, SCRAM-SHA-256, SCRAM-SHA-512",
          text -> text.isBlank() ? Optional.empty() : Optional.of(readBrokerMechanism(text)));

  public static final Setting<List<String>> ENABLED_MECHANISMS =
      KEYS.node("sasl.enabled.mechanisms", MECHANISMS, "SCRAM-SHA-512,SCRAM-SHA-256")
          .text("The mechanisms that clients may use.");
  public static final Setting<Optional<String>> MECHANISM_BETWEEN_BROKERS =
      KEYS.node("sasl.mechanism.inter.broker.protocol", BROKER_MECHANISM)
          .text(
              "The mechanism between brokers. Defaults to the first with a username in its"
                  + " sasl.jaas.config, or else certificates.");
  public static final Setting<String> JAAS =
      KEYS.node("sasl.jaas.config", PASSWORD)
          .text(
              "The JAAS configuration of a mechanism in Kafka's format, set as"
                  + " `listener.name.NAME.MECHANISM.sasl.jaas.config`. `username` and `password`"
                  + " are the credentials of the brokers. For PLAIN, `user_NAME=\"PASSWORD\"`"
                  + " defines a client user.");
  public static final Setting<Long> MAX_SESSION_MS =
      KEYS.node("connections.max.reauth.ms", int64(0, Long.MAX_VALUE / 2).in("ms"), 0)
          .text("The time after which a connection must authenticate again. 0 means never.");
  public static final Setting<Integer> MAX_RECEIVE_BYTES =
      KEYS.node("sasl.server.max.receive.size", int32(1_024, 16 << 20).in("bytes"), 512 << 10)
          .text("The maximum size of a request before authentication.");
  public static final Setting<Integer> FAILURE_DELAY_MS =
      KEYS.node("connection.failed.authentication.delay.ms", int32(0, 60_000).in("ms"), 100)
          .text("The delay of the response to a failed authentication.");

  private SaslKeys() {}

  /** Returns the name of a mechanism that brokers can use to authenticate to each other. */
  public static String readBrokerMechanism(String value) throws InvalidValue {
    String mechanism = readMechanism(value);
    if (mechanism.equals("OAUTHBEARER")) {
      throw new InvalidValue(
          "brokers cannot authenticate with tokens; use passwords or certificates");
    }
    return mechanism;
  }

  private static List<String> readMechanisms(String value) throws InvalidValue {
    var mechanisms = new ArrayList<String>();
    for (String item : value.split(",", -1)) {
      if (!item.isBlank()) {
        mechanisms.add(readMechanism(item));
      }
    }
    if (mechanisms.isEmpty()) {
      throw new InvalidValue("at least one mechanism is required");
    }
    return mechanisms;
  }

  private static String readMechanism(String value) throws InvalidValue {
    String name = value.strip().toUpperCase(Locale.ROOT);
    if (name.equals("GSSAPI")) {
      throw new InvalidValue("Kerberos is not supported");
    }
    if (!ALL.contains(name)) {
      throw new InvalidValue(name + " is not a known mechanism");
    }
    return name;
  }
}
