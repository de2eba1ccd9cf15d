package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.SaslKeys;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The settings of the first listener in {@code controller.listener.names}. Voters use them to
 * accept connections, and all nodes use them to connect to voters.
 *
 * @param address empty if {@code listeners} does not include this listener
 * @param given all settings of the node
 */
public record ControllerListenerSettings(
    String name,
    KafkaListeners.Protocol protocol,
    Optional<Endpoint> address,
    Optional<Endpoint> advertised,
    Map<String, String> given) {
  private static final String MECHANISM = "sasl.mechanism.controller.protocol";

  public ControllerListenerSettings {
    given = Map.copyOf(given);
  }

  /** Returns the keys that affect this listener. */
  Set<String> keys() {
    Set<String> keys = new HashSet<>();
    given.keySet().stream().filter(key -> key.startsWith(prefix())).forEach(keys::add);
    if (protocol.hasSasl()) {
      keys.add(MECHANISM);
      keys.add(SaslKeys.ENABLED_MECHANISMS.key());
    }
    return keys;
  }

  private String prefix() {
    return "listener.name." + name.toLowerCase(Locale.ROOT) + ".";
  }

  /**
   * Reads the TLS and SASL settings. They are read on demand, because a member of an existing
   * cluster starts even if they are invalid.
   *
   * @param at the address of the returned listener
   */
  public ListenerConfig read(Endpoint at) throws ConfigException {
    var settings = new HashMap<>(given);
    String mechanism = given.get(MECHANISM);
    if (mechanism != null) {
      settings.put(prefix() + SaslKeys.MECHANISM_BETWEEN_BROKERS.key(), mechanism);
      settings.putIfAbsent(prefix() + SaslKeys.ENABLED_MECHANISMS.key(), mechanism);
    }
    return ListenerSettings.read(
        settings,
        new KafkaListeners.Listener(name, protocol, name + "://" + at, at, advertised),
        new HashSet<>());
  }

  /**
   * Rejects an inter-broker listener that is less secure than this one. It carries the metadata
   * log, which Kafka sends over the controller listener.
   */
  public void checkAgainst(ListenerConfig interBroker) throws ConfigException {
    boolean open = interBroker.tls().isEmpty() && interBroker.logins().isEmpty();
    if ((protocol.hasTls() && interBroker.tls().isEmpty()) || (protocol.hasSasl() && open)) {
      throw new ConfigException(
          "the controller listener %s uses %s, but the metadata is replicated over the inter-broker listener %s, which uses %s; secure that listener as well"
              .formatted(name, protocol, interBroker.name(), interBroker.protocol()));
    }
  }

  /** Omits the settings, which include passwords. */
  @Override
  public String toString() {
    return name + ":" + protocol;
  }
}
