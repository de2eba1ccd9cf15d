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
 * Reads Kafka's named listeners ({@code INTERNAL://:9092,EXTERNAL://:9093}): which there are, what
 * protects each, and which one brokers use. Listeners for controllers are not opened if there are
 * others, as every broker can be the controller.
 */
public final class KafkaListeners {
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final String CONTROLLERS = "controller.listener.names";

  /** Settings that say which listener brokers use; by its name, or by that or its protocol. */
  private static final List<String> BETWEEN_BROKERS =
      List.of("inter.broker.listener.name", "security.inter.broker.protocol");

  /** Kafka's names for what protects a listener. */
  public enum Protocol {
    PLAINTEXT(false, false),
    SSL(true, false),
    SASL_PLAINTEXT(false, true),
    SASL_SSL(true, true);

    private final boolean tls;
    private final boolean logins;

    Protocol(boolean tls, boolean logins) {
      this.tls = tls;
      this.logins = logins;
    }

    boolean hasTls() {
      return tls;
    }

    boolean hasLogins() {
      return logins;
    }
  }

  /** An address as it is given, and as it is read. */
  private record Address(String text, Endpoint endpoint) {}

  /**
   * @param text as it is given
   * @param advertised the address that clients are told; empty if none is given
   */
  record Listener(
      String name,
      Protocol protocol,
      String text,
      Endpoint address,
      Optional<Endpoint> advertised) {
    /** What the settings for this listener alone begin with. */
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
  private final List<Listener> leftOut = new ArrayList<>();

  KafkaListeners(Map<String, String> given) throws ConfigException {
    this.given = given;
    this.protocols = protocols(given.getOrDefault(PROTOCOLS, ""));
    this.controllers = Set.copyOf(items(given.getOrDefault(CONTROLLERS, "")));
    Map<String, Address> advertised = addresses(NodeKeys.ADVERTISED_LISTENERS);
    for (Map.Entry<String, Address> each : addresses(NodeKeys.LISTENERS).entrySet()) {
      String name = each.getKey();
      (controllers.contains(name) ? leftOut : listeners)
          .add(
              new Listener(
                  name,
                  protocolOf(name),
                  each.getValue().text(),
                  each.getValue().endpoint(),
                  Optional.ofNullable(advertised.remove(name)).map(Address::endpoint)));
    }
    if (listeners.isEmpty()) {
      listeners.add(leftOut.removeFirst());
    }
    advertised.keySet().removeAll(controllers);
    Optional<Endpoint> unnamed = Optional.ofNullable(advertised.remove("")).map(Address::endpoint);
    if (!advertised.isEmpty()) {
      throw refused(
          NodeKeys.ADVERTISED_LISTENERS.key(),
          "there is no listener " + String.join(", ", advertised.keySet()));
    }
    Listener main = betweenBrokers();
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

  /** The listeners to be opened; the first one is for brokers, too. */
  List<Listener> all() {
    return listeners;
  }

  /** Listeners for controllers that are not opened. */
  List<Listener> leftOut() {
    return leftOut;
  }

  // ---- names and addresses

  /**
   * The addresses by name, in order; one without a name is called PLAINTEXT, or nothing if told.
   */
  private Map<String, Address> addresses(Setting<Endpoint> setting) throws ConfigException {
    boolean told = setting.equals(NodeKeys.ADVERTISED_LISTENERS);
    String value = given.getOrDefault(setting.key(), setting.defaultValue());
    var addresses = new LinkedHashMap<String, Address>();
    for (String item : value.split(",", -1)) {
      if (item.isBlank()) {
        continue;
      }
      int colon = item.indexOf("://");
      String name = colon < 0 ? "" : item.substring(0, colon).strip().toUpperCase(Locale.ROOT);
      if (name.isEmpty() && !told) {
        name = Protocol.PLAINTEXT.name();
      }
      Endpoint address = setting.read(colon < 0 ? item : item.substring(colon + 3));
      if (told) {
        address = advertised(name, item, address);
      }
      if (addresses.put(name, new Address(item.strip(), address)) != null) {
        throw refused(
            setting.key(),
            "it has two addresses of one name; name them, and say in %s what protects each"
                .formatted(PROTOCOLS));
      }
    }
    if (addresses.isEmpty() && !told) {
      throw refused(setting.key(), "at least one listener is required");
    }
    return addresses;
  }

  /** As in Kafka, an empty host is this machine's name, and a wildcard is not an address. */
  private Endpoint advertised(String name, String item, Endpoint address) throws ConfigException {
    if (item.strip().matches("(.*://)?:\\d+")) {
      return new Endpoint(AdvertisedAddress.machineName(), address.port());
    }
    if (AdvertisedAddress.isWildcard(address) && !controllers.contains(name)) {
      throw refused(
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
    throw refused(
        NodeKeys.LISTENERS.key(),
        "%s does not say what %s is; write PLAINTEXT://HOST:PORT or SSL://HOST:PORT"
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
            "%s=%s is refused: it takes NAME:PROTOCOL, with commas; a protocol is PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL"
                .formatted(PROTOCOLS, map));
      }
      protocols.put(item.substring(0, colon).strip(), protocol.get());
    }
    return protocols;
  }

  private static List<String> items(String value) {
    return SettingValues.items(value.toUpperCase(Locale.ROOT));
  }

  // ---- brokers

  /** The listener that brokers use: as told, else PLAINTEXT as in Kafka, else the first one. */
  private Listener betweenBrokers() throws ConfigException {
    Optional<Listener> chosen = Optional.empty();
    for (String key : BETWEEN_BROKERS) {
      String wanted = given.getOrDefault(key, "").strip().toUpperCase(Locale.ROOT);
      if (wanted.isEmpty()) {
        continue;
      }
      Listener found = find(wanted).orElseThrow(() -> refused(key, noSuch(wanted)));
      if (chosen.isPresent() && !chosen.get().equals(found)) {
        throw refused(
            key, BETWEEN_BROKERS.getFirst() + " names another one; leave one of them out");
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

  private String noSuch(String wanted) {
    return "there is no listener %s; write listeners=%s://HOST:PORT or, where the command line names the address, --listen %s://HOST:PORT"
        .formatted(wanted, wanted, wanted);
  }

  /** Controllers use the listener of brokers, which has to protect them as well as asked for. */
  private void checkControllers(Listener main) throws ConfigException {
    for (Listener each : leftOut) {
      boolean lessSafe =
          (each.protocol().hasTls() && !main.protocol().hasTls())
              || (each.protocol().hasLogins() && main.protocol() == Protocol.PLAINTEXT);
      if (lessSafe) {
        throw refused(
            NodeKeys.LISTENERS.key(),
            "controllers are to use %s, but they use the listener of brokers here, %s, which is %s; protect that one, and name it with %s"
                .formatted(
                    each.protocol(), main.name(), main.protocol(), BETWEEN_BROKERS.getFirst()));
      }
    }
  }

  private ConfigException refused(String key, String reason) {
    return new ConfigException("%s=%s is refused: %s".formatted(key, given.get(key), reason));
  }
}
