package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.Setting;
import io.dure.config.file.SettingValues;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Parses Kafka's named listeners ({@code INTERNAL://:9092,EXTERNAL://:9093}), their security
 * protocols, and the choice of the inter-broker listener. Controller listeners are not opened if
 * there are other listeners, because any broker can be the controller.
 */
public final class KafkaListeners {
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final String CONTROLLERS = "controller.listener.names";

  /** The settings that select the inter-broker listener, by name or by protocol. */
  private static final List<String> INTER_BROKER_KEYS =
      List.of("inter.broker.listener.name", "security.inter.broker.protocol");

  /** Kafka's security protocols. */
  public enum Protocol {
    PLAINTEXT(false, false),
    SSL(true, false),
    SASL_PLAINTEXT(false, true),
    SASL_SSL(true, true);

    private final boolean tls;
    private final boolean sasl;

    Protocol(boolean tls, boolean sasl) {
      this.tls = tls;
      this.sasl = sasl;
    }

    boolean hasTls() {
      return tls;
    }

    boolean hasSasl() {
      return sasl;
    }
  }

  /** An address as configured and as parsed. */
  private record Address(String text, Endpoint endpoint) {}

  /**
   * @param text the listener as configured
   * @param advertised the address advertised to clients, if configured
   */
  record Listener(
      String name,
      Protocol protocol,
      String text,
      Endpoint address,
      Optional<Endpoint> advertised) {
    /** Returns the prefix of the settings that are specific to this listener. */
    String prefix() {
      return "listener.name." + name.toLowerCase(Locale.ROOT) + ".";
    }

    @Override
    public String toString() {
      return text;
    }
  }

  private final Map<String, String> given;
  private final Map<String, Protocol> protocols;
  private final Set<String> controllers;
  private final List<Listener> listeners = new ArrayList<>();
  private final List<Listener> unopened = new ArrayList<>();

  KafkaListeners(Map<String, String> given) throws ConfigException {
    this.given = given;
    this.protocols = protocols(given.getOrDefault(PROTOCOLS, ""));
    this.controllers = Set.copyOf(items(given.getOrDefault(CONTROLLERS, "")));
    Map<String, Address> advertised = addresses(NodeKeys.ADVERTISED_LISTENERS);
    for (Map.Entry<String, Address> each : addresses(NodeKeys.LISTENERS).entrySet()) {
      String name = each.getKey();
      (controllers.contains(name) ? unopened : listeners)
          .add(
              new Listener(
                  name,
                  protocolOf(name),
                  each.getValue().text(),
                  each.getValue().endpoint(),
                  Optional.ofNullable(advertised.remove(name)).map(Address::endpoint)));
    }
    if (listeners.isEmpty()) {
      listeners.add(unopened.removeFirst());
    }
    advertised.keySet().removeAll(controllers);
    Optional<Endpoint> unnamed = Optional.ofNullable(advertised.remove("")).map(Address::endpoint);
    if (!advertised.isEmpty()) {
      throw invalid(
          NodeKeys.ADVERTISED_LISTENERS.key(),
          "no listener is named " + String.join(", ", advertised.keySet()));
    }
    Listener main = interBrokerListener();
    listeners.remove(main);
    listeners.addFirst(
        new Listener(
            main.name(),
            main.protocol(),
            main.text(),
            main.address(),
            main.advertised().or(() -> unnamed)));
    checkControllers(main);
  }

  /** Returns the listeners to open. The first is also the inter-broker listener. */
  List<Listener> all() {
    return listeners;
  }

  /** Returns the controller listeners that are not opened. */
  List<Listener> unopened() {
    return unopened;
  }

  // ---- names and addresses

  /**
   * Returns the addresses by listener name, in order. An unnamed listener is called PLAINTEXT; an
   * unnamed advertised address has an empty name.
   */
  private Map<String, Address> addresses(Setting<Endpoint> setting) throws ConfigException {
    boolean isAdvertised = setting.equals(NodeKeys.ADVERTISED_LISTENERS);
    String value = given.getOrDefault(setting.key(), setting.defaultValue());
    var addresses = new LinkedHashMap<String, Address>();
    for (String item : value.split(",", -1)) {
      if (item.isBlank()) {
        continue;
      }
      int colon = item.indexOf("://");
      String name = colon < 0 ? "" : item.substring(0, colon).strip().toUpperCase(Locale.ROOT);
      if (name.isEmpty() && !isAdvertised) {
        name = Protocol.PLAINTEXT.name();
      }
      Endpoint address = setting.read(colon < 0 ? item : item.substring(colon + 3));
      if (isAdvertised) {
        address = advertised(name, item, address);
      }
      if (addresses.put(name, new Address(item.strip(), address)) != null) {
        throw invalid(
            setting.key(),
            ("two addresses have the same listener name; give each a unique name and map it to"
                    + " a security protocol in %s")
                .formatted(PROTOCOLS));
      }
    }
    if (addresses.isEmpty() && !isAdvertised) {
      throw invalid(setting.key(), "at least one listener is required");
    }
    return addresses;
  }

  /**
   * Resolves an advertised address. As in Kafka, an empty host means the local host name, and a
   * wildcard is rejected.
   */
  private Endpoint advertised(String name, String item, Endpoint address) throws ConfigException {
    if (item.strip().matches("(.*://)?:\\d+")) {
      return new Endpoint(AdvertisedAddress.hostName(), address.port());
    }
    if (AdvertisedAddress.isWildcard(address) && !controllers.contains(name)) {
      throw invalid(
          NodeKeys.ADVERTISED_LISTENERS.key(),
          "clients cannot connect to %s; advertise a host name or an address of this machine"
              .formatted(address.host()));
    }
    return address;
  }

  Protocol protocolOf(String listener) throws ConfigException {
    Optional<Protocol> protocol =
        Optional.ofNullable(protocols.get(listener)).or(() -> protocol(listener));
    if (protocol.isPresent()) {
      return protocol.get();
    }
    if (controllers.contains(listener)) {
      return Protocol.PLAINTEXT; // as in Kafka
    }
    throw invalid(
        NodeKeys.LISTENERS.key(),
        ("%s has no security protocol for listener %s; add one, or use PLAINTEXT://HOST:PORT"
                + " or SSL://HOST:PORT")
            .formatted(PROTOCOLS, listener));
  }

  private static Optional<Protocol> protocol(String name) {
    for (Protocol protocol : Protocol.values()) {
      if (protocol.name().equals(name)) {
        return Optional.of(protocol);
      }
    }
    return Optional.empty();
  }

  private static Map<String, Protocol> protocols(String map) throws ConfigException {
    var protocols = new HashMap<String, Protocol>();
    for (String item : items(map)) {
      int colon = item.lastIndexOf(':');
      Optional<Protocol> protocol = protocol(item.substring(colon + 1).strip());
      if (colon < 1 || protocol.isEmpty()) {
        throw new ConfigException(
            ("%s=%s is invalid: expected a comma-separated list of NAME:PROTOCOL, where"
                    + " PROTOCOL is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL")
                .formatted(PROTOCOLS, map));
      }
      protocols.put(item.substring(0, colon).strip(), protocol.get());
    }
    return protocols;
  }

  private static List<String> items(String value) {
    return SettingValues.items(value.toUpperCase(Locale.ROOT));
  }

  // ---- inter-broker listener

  /**
   * Returns the inter-broker listener: the configured one, or else PLAINTEXT as in Kafka, or else
   * the first.
   */
  private Listener interBrokerListener() throws ConfigException {
    Optional<Listener> chosen = Optional.empty();
    for (String key : INTER_BROKER_KEYS) {
      String wanted = given.getOrDefault(key, "").strip().toUpperCase(Locale.ROOT);
      if (wanted.isEmpty()) {
        continue;
      }
      Listener found = find(wanted).orElseThrow(() -> invalid(key, unknownListenerMessage(wanted)));
      if (chosen.isPresent() && !chosen.get().equals(found)) {
        throw invalid(
            key,
            INTER_BROKER_KEYS.getFirst()
                + " selects a different listener; set only one of the two");
      }
      chosen = Optional.of(found);
    }
    return chosen.or(() -> find(Protocol.PLAINTEXT.name())).orElse(listeners.getFirst());
  }

  private Optional<Listener> find(String nameOrProtocol) {
    return listeners.stream()
        .filter(listener -> listener.name().equals(nameOrProtocol))
        .findFirst()
        .or(() ->
            listeners.stream()
                .filter(listener -> listener.protocol().name().equals(nameOrProtocol))
                .findFirst());
  }

  private String unknownListenerMessage(String wanted) {
    return ("no listener is named %s; set listeners=%s://HOST:PORT or, if the address is on the"
            + " command line, use --listen %s://HOST:PORT")
        .formatted(wanted, wanted, wanted);
  }

  /**
   * Checks that the inter-broker listener, which controllers use, is at least as secure as the
   * controller listeners.
   */
  private void checkControllers(Listener main) throws ConfigException {
    for (Listener each : unopened) {
      boolean lessSafe =
          (each.protocol().hasTls() && !main.protocol().hasTls())
              || (each.protocol().hasSasl() && main.protocol() == Protocol.PLAINTEXT);
      if (lessSafe) {
        throw invalid(
            NodeKeys.LISTENERS.key(),
            ("the controller listener requires %s, but controllers use the inter-broker"
                    + " listener %s, which uses %s; secure that listener, or select a secure one with"
                    + " %s")
                .formatted(
                    each.protocol(), main.name(), main.protocol(), INTER_BROKER_KEYS.getFirst()));
      }
    }
  }

  private ConfigException invalid(String key, String reason) {
    return new ConfigException("%s=%s is invalid: %s".formatted(key, given.get(key), reason));
  }
}
