package org.apache.kafka.common.test;

import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;

/** The client listener, with the TLS or SASL configuration from a test's settings. */
public final class ExternalListener implements BrokerListeners {
  private static final String NAME = "EXTERNAL";
  private static final String PROTOCOLS = "listener.security.protocol.map";

  private final Map<String, String> settings;
  private final String protocol;

  private ExternalListener(Map<String, String> settings, String protocol) {
    this.settings = settings;
    this.protocol = protocol;
  }

  /** Returns the configured listener, or an open one if the settings specify no protocol. */
  public static BrokerListeners of(Map<String, String> settings) {
    return Arrays.stream(settings.getOrDefault(PROTOCOLS, "").split(","))
        .filter(each -> each.startsWith(NAME + ":"))
        .map(each -> each.substring(NAME.length() + 1))
        .<BrokerListeners>map(protocol -> new ExternalListener(settings, protocol))
        .findFirst()
        .orElse(OPEN);
  }

  @Override
  public Map<String, String> settings(int port) {
    var own = new TreeMap<String, String>();
    own.put("listeners", NAME + "://localhost:" + port);
    own.put(PROTOCOLS, NAME + ":" + protocol);
    own.put("inter.broker.listener.name", NAME);
    settings.forEach((key, value) -> {
      if (key.startsWith("listener.name.external.")) {
        own.put(key, value);
      }
    });
    return own;
  }

  @Override
  public Map<String, Object> administrator() {
    Map<String, Object> client = new TreeMap<>();
    client.put("security.protocol", protocol);
    settings.forEach((key, value) -> {
      if (key.startsWith("ssl.truststore.")) {
        client.put(key, value);
      } else if (key.equals("listener.name.external.plain.sasl.jaas.config")) {
        client.put("sasl.mechanism", "PLAIN");
        client.put("sasl.jaas.config", value);
      }
    });
    return client;
  }
}
