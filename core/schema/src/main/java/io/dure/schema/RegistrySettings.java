package io.dure.schema;

import io.dure.client.ClientTls;
import io.dure.text.ErrorText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.KafkaException;

/**
 * The settings for a schema registry, with the names that Confluent's serializers use.
 *
 * @param urls comma-separated URLs of one registry, which are tried in order
 * @param userInfo {@code USER:PASSWORD} for basic authentication, unless a URL contains its own
 * @param unsupported the names of the registry settings that are not applied
 */
public record RegistrySettings(
    String urls, Optional<String> userInfo, Optional<ClientTls> tls, List<String> unsupported) {
  public static final String PREFIX = "schema.registry.";
  public static final String URL = PREFIX + "url";

  /** In a generated client file, the value of {@link #URL} that denotes the built-in registry. */
  public static final String BUILT_IN_URL = PREFIX + "builtin.url";

  private static final String CREDENTIALS_SOURCE = "basic.auth.credentials.source";

  /**
   * Reads the registry settings among a client's or a broker's settings, and loads the stores.
   *
   * @throws IllegalArgumentException with a message for the user if a store cannot be loaded
   */
  public static RegistrySettings of(Map<String, String> all) {
    // The prefix is optional for these settings, and a prefixed one takes precedence.
    var own = new TreeMap<>(all);
    own.keySet().removeIf(key -> !key.matches("(basic\\.auth|bearer\\.auth|proxy)\\..*"));
    all.forEach((key, value) -> {
      if (key.startsWith(PREFIX)) {
        own.put(key.substring(PREFIX.length()), value);
      }
    });
    own.entrySet()
        .removeIf(it -> it.getValue().isEmpty() && !it.getKey().equals(ClientTls.IDENTIFICATION));
    String urls = Optional.ofNullable(own.remove("url")).orElse("");
    own.remove(BUILT_IN_URL.substring(PREFIX.length()));
    Optional<String> userInfo = Optional.ofNullable(own.remove("basic.auth.user.info"));
    if (own.getOrDefault(CREDENTIALS_SOURCE, "").matches("(?i)URL|USER_INFO")) {
      own.remove(CREDENTIALS_SOURCE); // both are always used
    }
    var tls = new TreeMap<>(own);
    tls.keySet()
        .removeIf(
            key -> !key.matches(ClientTls.STORE_KEYS) && !key.equals(ClientTls.IDENTIFICATION));
    own.keySet().removeAll(tls.keySet());
    return new RegistrySettings(
        urls,
        userInfo,
        tls.isEmpty() || !urls.contains("https:") ? Optional.empty() : Optional.of(load(tls)),
        own.keySet().stream()
            .map(key -> all.containsKey(PREFIX + key) ? PREFIX + key : key)
            .toList());
  }

  private static ClientTls load(Map<String, String> tls) {
    try {
      return ClientTls.load(tls);
    } catch (KafkaException e) {
      String cause = e.getCause() == null ? "" : ": " + ErrorText.of(e.getCause());
      throw new IllegalArgumentException(
          "cannot load the stores in %sssl.*: %s%s".formatted(PREFIX, e.getMessage(), cause), e);
    }
  }

  /** Names the settings that are not applied, if there are any. */
  public Optional<String> warning() {
    return unsupported.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "these registry settings are not supported: " + String.join(", ", unsupported));
  }

  /** Omits the values, because they include passwords. */
  @Override
  public String toString() {
    return "RegistrySettings";
  }
}
