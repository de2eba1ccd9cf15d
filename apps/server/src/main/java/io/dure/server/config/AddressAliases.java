package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.ValueType;
import java.util.Map;
import java.util.Optional;

/**
 * Applies {@code host.name}, {@code port}, {@code advertised.host.name} and {@code
 * advertised.port}. As in Kafka before 3.0, {@code listeners} and {@code advertised.listeners} take
 * precedence over them.
 */
final class AddressAliases {
  private static final String LISTENERS = NodeKeys.LISTENERS.key();
  private static final String ADVERTISED = NodeKeys.ADVERTISED_LISTENERS.key();

  private AddressAliases() {}

  /**
   * Replaces the aliases that have an effect, and adds the default listener if no listener is
   * configured.
   */
  static void apply(Map<String, String> settings, Map<String, String> defaults)
      throws ConfigException {
    if (!settings.containsKey(LISTENERS)) {
      Optional<String> host = take(settings, "host.name");
      Optional<String> port = take(settings, "port");
      if (host.isPresent() || port.isPresent()) {
        Endpoint usual = main(defaults);
        settings.put(LISTENERS, address(host.orElse(usual.host()), "port", port, usual));
      } else if (defaults.containsKey(LISTENERS)) {
        settings.put(LISTENERS, defaults.get(LISTENERS));
      }
    }
    if (settings.getOrDefault(ADVERTISED, "").isEmpty()) {
      Optional<String> host = take(settings, "advertised.host.name");
      Optional<String> port = take(settings, "advertised.port");
      if (host.isPresent() || port.isPresent()) {
        Endpoint own = main(settings);
        String ownHost = AdvertisedAddress.isWildcard(own) ? "" : own.host();
        settings.put(ADVERTISED, address(host.orElse(ownHost), "advertised.port", port, own));
      }
    }
  }

  private static Endpoint main(Map<String, String> settings) throws ConfigException {
    return new KafkaListeners(VoterSettings.prepare(settings)).all().getFirst().address();
  }

  private static Optional<String> take(Map<String, String> settings, String key) {
    return Optional.ofNullable(settings.remove(key)).filter(value -> !value.isEmpty());
  }

  private static String address(String host, String portKey, Optional<String> port, Endpoint usual)
      throws ConfigException {
    int number =
        port.isPresent() ? ValueType.int32(0, 65_535).read(portKey, port.get()) : usual.port();
    return new Endpoint(host, number).toString();
  }
}
