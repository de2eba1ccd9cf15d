package io.dure.config;

import static io.dure.config.ValueType.LIST;
import static io.dure.config.ValueType.int32;

import io.dure.text.LinearPattern;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The settings of a subscription to client metrics (KIP-714). */
public final class ClientMetricsKeys {
  public static final Section KEYS = new Section("Client metrics subscriptions");

  private static final int MAX_REGEX_CHARS = 256;

  /** The properties by which a subscription can select clients. */
  public static final List<String> MATCHED =
      List.of(
          "client_id",
          "client_instance_id",
          "client_software_name",
          "client_software_version",
          "client_source_address",
          "client_source_port");

  public static final Setting<Integer> INTERVAL_MS =
      KEYS.clientMetrics("interval.ms", int32(100, 3_600_000), "300000")
          .text("The interval at which clients push their metrics.");
  public static final Setting<List<String>> METRICS =
      KEYS.clientMetrics("metrics", LIST, "")
          .text(
              "The prefixes of the metrics to collect, or * for all. An empty list"
                  + " disables the subscription.");
  public static final Setting<List<String>> MATCH =
      KEYS.clientMetrics("match", LIST, "")
          .text("The clients to select, as name=regular expression. An empty list matches all.");

  private ClientMetricsKeys() {}

  /** Returns why the settings are invalid for a subscription, or empty if they are valid. */
  public static Optional<String> rejection(Map<String, String> own) {
    for (Map.Entry<String, String> config : own.entrySet()) {
      Optional<Setting<?>> key = Settings.find(Scope.CLIENT_METRICS, config.getKey());
      if (key.isEmpty()) {
        return Optional.of("Unknown client metrics configuration: " + config.getKey());
      }
      Optional<String> rejection = key.get().rejection(config.getValue());
      boolean outOfRange = rejection.filter(text -> text.contains("Value must be")).isPresent();
      if (outOfRange && config.getKey().equals(INTERVAL_MS.key())) {
        rejection =
            Optional.of(
                "Invalid value %s for interval.ms, interval must be between 100 and 3600000 (1 hour)"
                    .formatted(config.getValue()));
      }
      if (rejection.isEmpty() && config.getKey().equals(MATCH.key())) {
        rejection = matchRejection(config.getValue());
      }
      if (rejection.isPresent()) {
        return rejection;
      }
    }
    return Optional.empty();
  }

  private static Optional<String> matchRejection(String value) {
    for (String item : ValueType.items(value)) {
      int equals = item.indexOf('=');
      if (equals < 0) {
        return Optional.of("Illegal client matching pattern: " + item);
      }
      String name = item.substring(0, equals).strip();
      if (!MATCHED.contains(name)) {
        return Optional.of(
            "Illegal client matching pattern: "
                + name
                + " is not one of "
                + String.join(", ", MATCHED));
      }
      String regex = item.substring(equals + 1).strip();
      Optional<String> fault = LinearPattern.validationError(regex, MAX_REGEX_CHARS);
      if (fault.isPresent()) {
        return Optional.of("Illegal client matching pattern: " + item + " " + fault.get());
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the pattern for each {@link #MATCHED} property in {@code value}, which must be valid.
   */
  public static Map<String, LinearPattern> matches(List<String> value) {
    Map<String, LinearPattern> matches = new TreeMap<>();
    for (String item : value) {
      int equals = item.indexOf('=');
      matches.put(
          item.substring(0, equals).strip(), LinearPattern.of(item.substring(equals + 1).strip()));
    }
    return matches;
  }
}
