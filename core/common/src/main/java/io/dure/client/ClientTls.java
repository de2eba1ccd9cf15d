package io.dure.client;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/**
 * The key store and the trust store of Kafka's {@code ssl.…} client settings. Thread-safe.
 *
 * @param identification the algorithm that verifies host names; empty if they are not verified
 */
public record ClientTls(DefaultSslEngineFactory factory, String identification) {
  /** The settings that define the stores, and their passwords. */
  public static final String STORE_KEYS =
      "ssl\\.((key|trust)store\\.(type|location|password)|truststore\\.certificates"
          + "|keystore\\.(key|certificate\\.chain)|key\\.password)";

  public static final String IDENTIFICATION = "ssl.endpoint.identification.algorithm";

  /**
   * Loads the stores that the settings contain or name. Other settings are ignored.
   *
   * @throws org.apache.kafka.common.KafkaException with a message that may quote a setting
   */
  public static ClientTls load(Map<String, String> settings) {
    Map<String, Object> ssl = new ConfigDef().withClientSslSupport().parse(normalize(settings));
    ssl.put("ssl.client.auth", "none"); // a server-side setting that the factory requires
    var factory = new DefaultSslEngineFactory();
    factory.configure(ssl);
    return new ClientTls(factory, String.valueOf(ssl.get(IDENTIFICATION)));
  }

  /** Returns all settings, without empty store settings and with the types that Kafka requires. */
  public static Map<String, String> normalize(Map<String, String> written) {
    var settings = new HashMap<>(written);
    settings.entrySet().removeIf(it -> it.getKey().matches(STORE_KEYS) && it.getValue().isEmpty());
    Map.of("ssl.truststore.", "certificates", "ssl.keystore.", "key")
        .forEach((store, inline) -> {
          settings.computeIfPresent(store + "type", (_, type) -> type.toUpperCase(Locale.ROOT));
          if (settings.containsKey(store + inline)) {
            settings.putIfAbsent(store + "type", "PEM");
          }
        });
    return settings;
  }
}
