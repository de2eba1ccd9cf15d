package io.dure.server.config;

import io.dure.base.Endpoint;
import io.dure.base.NodeId;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.SaslKeys;
import io.dure.server.config.VoterConfig.Role;
import io.dure.server.config.VoterConfig.Voter;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Reads Kafka's controller quorum settings into a {@link VoterConfig}. They apply unless {@code
 * --cluster} or {@code --join} is specified.
 */
public final class VoterSettings {
  public static final String VOTERS = "controller.quorum.voters";
  public static final String BOOTSTRAP_SERVERS = "controller.quorum.bootstrap.servers";
  static final String ROLES = "process.roles";
  static final String CLUSTER_ID = "cluster.id";
  private static final String LISTENER_NAMES = "controller.listener.names";
  private static final String MECHANISM = "sasl.mechanism.controller.protocol";

  private static final List<String> INTER_BROKER_LISTENER =
      List.of("inter.broker.listener.name", "security.inter.broker.protocol");

  private static final int MAX_CLUSTER_ID_CHARS = 1_000;

  private VoterSettings() {}

  /**
   * Adapts the settings of a node that has only controller listeners. Other nodes connect to it at
   * its voter address, and its settings for the inter-broker listener do not apply.
   */
  static Map<String, String> prepare(Map<String, String> given) throws ConfigException {
    if (!roles(given).equals(Set.of(Role.CONTROLLER)) || !hasOnlyControllerListeners(given)) {
      return given;
    }
    var adapted = new HashMap<>(given);
    INTER_BROKER_LISTENER.forEach(adapted::remove);
    if (given.containsKey(MECHANISM)) {
      adapted.remove(SaslKeys.MECHANISM_BETWEEN_BROKERS.key());
    }
    String self = given.getOrDefault(NodeKeys.NODE_ID.key(), "").strip();
    for (Voter voter : voters(given, VOTERS)) {
      if (voter.id().filter(id -> self.equals(Integer.toString(id.value()))).isPresent()
          && !voter.address().host().equals("0.0.0.0")) {
        adapted.putIfAbsent(NodeKeys.ADVERTISED_LISTENERS.key(), voter.address().toString());
      }
    }
    return adapted;
  }

  private static boolean hasOnlyControllerListeners(Map<String, String> given) {
    List<String> listeners = names(given, NodeKeys.LISTENERS.key());
    List<String> controllers = names(given, LISTENER_NAMES);
    return !listeners.isEmpty()
        && listeners.stream()
            .allMatch(each -> controllers.stream().anyMatch(name -> each.startsWith(name + "://")));
  }

  /**
   * Returns the quorum that the settings describe, if any.
   *
   * @param used receives the keys that have an effect
   */
  static Optional<VoterConfig> read(
      Map<String, String> given, KafkaListeners listeners, Set<String> used)
      throws ConfigException {
    used.add(CLUSTER_ID);
    if (given.containsKey(NodeKeys.CLUSTER.key()) || given.containsKey(NodeKeys.JOIN.key())) {
      return Optional.empty();
    }
    String key = items(given, VOTERS).isEmpty() ? BOOTSTRAP_SERVERS : VOTERS;
    List<Voter> voters = voters(given, key);
    Set<Role> roles = roles(given);
    if (voters.isEmpty()) {
      return Optional.empty();
    }
    used.addAll(List.of(VOTERS, BOOTSTRAP_SERVERS, ROLES, LISTENER_NAMES));
    Optional<String> name = names(given, LISTENER_NAMES).stream().findFirst();
    Optional<ControllerListenerSettings> listener = Optional.empty();
    if (name.isPresent()) {
      listener = Optional.of(controllerListener(given, listeners, name.get(), used));
    }
    return Optional.of(new VoterConfig(key, voters, roles, listener));
  }

  /** Returns the configured cluster ID, which must be the same on all nodes of a cluster. */
  static Optional<String> clusterId(Map<String, String> given) throws ConfigException {
    String id = given.getOrDefault(CLUSTER_ID, "").strip();
    if (id.length() > MAX_CLUSTER_ID_CHARS) {
      throw new ConfigException(
          "%s is longer than %d characters".formatted(CLUSTER_ID, MAX_CLUSTER_ID_CHARS));
    }
    return Optional.of(id).filter(text -> !text.isEmpty());
  }

  private static ControllerListenerSettings controllerListener(
      Map<String, String> given, KafkaListeners listeners, String name, Set<String> used)
      throws ConfigException {
    Optional<KafkaListeners.Listener> own =
        Stream.concat(listeners.unopened().stream(), listeners.all().stream())
            .filter(each -> each.name().equals(name))
            .findFirst();
    var listener =
        new ControllerListenerSettings(
            name,
            listeners.protocolOf(name),
            own.map(KafkaListeners.Listener::address),
            own.flatMap(KafkaListeners.Listener::advertised),
            given);
    used.addAll(listener.keys());
    return listener;
  }

  private static List<Voter> voters(Map<String, String> given, String key) throws ConfigException {
    List<Voter> voters = new ArrayList<>();
    for (String entry : items(given, key)) {
      try {
        Voter voter = voter(entry);
        if (voter.id().isPresent() != key.equals(VOTERS)) {
          throw new ConfigException(
              "expected " + (key.equals(VOTERS) ? "ID@HOST:PORT" : "HOST:PORT"));
        }
        if (voters.stream().anyMatch(voter::conflictsWith)) {
          throw new ConfigException("duplicate ID or address");
        }
        voters.add(voter);
      } catch (ConfigException e) {
        throw new ConfigException("%s: invalid entry %s: %s".formatted(key, entry, e.getMessage()));
      }
    }
    return voters;
  }

  private static Voter voter(String entry) throws ConfigException {
    int at = entry.indexOf('@');
    Endpoint address = Addresses.read(entry.substring(at + 1).replaceFirst("^\\w+://", ""));
    return at < 0
        ? new Voter(Optional.empty(), address)
        : new Voter(
            Optional.of(new NodeId(NodeKeys.NODE_ID.read(entry.substring(0, at)))), address);
  }

  private static Set<Role> roles(Map<String, String> given) throws ConfigException {
    Set<Role> roles = EnumSet.noneOf(Role.class);
    for (String role : names(given, ROLES)) {
      try {
        roles.add(Role.valueOf(role));
      } catch (IllegalArgumentException e) {
        throw new ConfigException(
            "%s=%s is invalid: the valid roles are broker and controller"
                .formatted(ROLES, given.get(ROLES)));
      }
    }
    return roles;
  }

  private static List<String> names(Map<String, String> given, String key) {
    return items(given, key).stream().map(item -> item.toUpperCase(Locale.ROOT)).toList();
  }

  private static List<String> items(Map<String, String> given, String key) {
    return Stream.of(given.getOrDefault(key, "").split(",", -1))
        .map(String::strip)
        .filter(item -> !item.isEmpty())
        .toList();
  }
}
