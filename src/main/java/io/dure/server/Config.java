package io.dure.server;

import io.dure.metadata.BrokerKeys;
import io.dure.metadata.ConfigKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The settings that this broker was started with. Every value is checked; keys without effect are
 * reported or refused. Immutable.
 */
final class Config {
  private final Map<String, String> given;
  private final Map<Setting<?>, Object> values;
  private final Map<String, String> topicDefaults;
  private final List<String> withoutEffect;
  private final List<String> notices;
  private final List<ListenerConfig> listeners;
  private final Optional<VoterConfig> voters;

  /** A Kafka setting that gives, in a larger unit, the value of a setting in milliseconds. */
  private record LargerUnit(String inMs, long unitMs) {}

  private static final Map<String, LargerUnit> LARGER_UNITS = largerUnits();

  private static Map<String, LargerUnit> largerUnits() {
    var largerUnits = new LinkedHashMap<String, LargerUnit>(); // smaller units first: they win
    largerUnits.put("log.retention.minutes", new LargerUnit("log.retention.ms", 60_000));
    largerUnits.put("log.retention.hours", new LargerUnit("log.retention.ms", 3_600_000));
    largerUnits.put("log.roll.hours", new LargerUnit("log.roll.ms", 3_600_000));
    largerUnits.put("log.roll.jitter.hours", new LargerUnit("log.roll.jitter.ms", 3_600_000));
    return largerUnits;
  }

  private Config(
      Map<String, String> given,
      Map<Setting<?>, Object> values,
      Map<String, String> topicDefaults,
      List<String> withoutEffect,
      List<String> notices,
      List<ListenerConfig> listeners,
      Optional<VoterConfig> voters) {
    this.voters = voters;
    this.listeners = List.copyOf(listeners);
    this.topicDefaults = Map.copyOf(topicDefaults);
    this.given = Map.copyOf(given);
    this.values = Map.copyOf(values);
    this.withoutEffect = List.copyOf(withoutEffect);
    this.notices = List.copyOf(notices);
  }

  /** Checks all settings and throws at the first invalid one. */
  static Config of(Map<String, String> written) throws ConfigException {
    List<String> notices = new ArrayList<>();
    Map<String, String> asGiven =
        VoterSettings.prepare(LimitedSettings.limit(written, notices::add));
    var values = new HashMap<Setting<?>, Object>();
    var kafka = new KafkaListeners(asGiven);
    var read = new HashSet<String>();
    List<ListenerConfig> listeners = new ArrayList<>();
    for (KafkaListeners.Listener listener : kafka.all()) {
      listeners.add(ListenerSettings.read(asGiven, listener, read));
    }
    Optional<VoterConfig> voters = VoterSettings.read(asGiven, kafka, read);
    var given = new HashMap<>(asGiven);
    given.computeIfPresent(Settings.LISTENERS.key(), (_, _) -> text(kafka.all()));
    listeners.getFirst().tls().ifPresent(tls -> given.putAll(tls.ssl()));
    var rest = new HashMap<>(asGiven);
    rest.keySet().removeAll(read);
    kafka.leftOut().forEach(each -> rest.keySet().removeIf(key -> key.startsWith(each.prefix())));
    values.put(Settings.LISTENERS, listeners.getFirst().address());
    listeners
        .getFirst()
        .advertised()
        .ifPresent(address -> values.put(Settings.ADVERTISED_LISTENERS, address));
    for (Setting<?> setting : Settings.ALL) {
      if (isOfListeners(setting)) {
        continue;
      }
      String value = given.get(setting.key());
      if (AuthorizerServerSettings.hasEffect(setting, given)) {
        rest.remove(setting.key());
      }
      if (value != null || !setting.defaultValue().isEmpty()) {
        values.put(setting, setting.read(value == null ? setting.defaultValue() : value));
      }
    }
    rest.remove(Settings.LISTENERS.key());
    rest.remove(Settings.ADVERTISED_LISTENERS.key());
    raiseDefaultHeartbeat(given, values);
    rest.keySet().removeAll(LARGER_UNITS.keySet());
    rest.keySet().removeAll(BrokerKeys.topicDefaultsByKey().keySet());
    List<String> withoutEffect = List.of();
    if (!asGiven.containsKey(Settings.LISTENERS.key())) {
      AdvertisedAddress.unreachableByDefault(listeners.getFirst()).ifPresent(notices::add);
    }
    if (voters.isEmpty() && !kafka.leftOut().isEmpty()) {
      notices.add(
          "listeners not opened, as controllers use the one of brokers: " + text(kafka.leftOut()));
    }
    if (!rest.isEmpty()) {
      var unused = new UnusedSettings(rest, kafka.all());
      withoutEffect = unused.keys();
      unused.lines().forEach(line -> notices.add("settings without effect here: " + line));
    }
    var config =
        new Config(given, values, topicDefaults(given), withoutEffect, notices, listeners, voters);
    config.checkTogether();
    return config;
  }

  /** Settings that {@link ListenerSettings} reads, for each listener anew. */
  private static boolean isOfListeners(Setting<?> setting) {
    return setting.equals(Settings.LISTENERS)
        || setting.equals(Settings.ADVERTISED_LISTENERS)
        || TlsServerSettings.has(setting)
        || LoginServerSettings.OF_KAFKA.contains(setting)
        || TokenServerSettings.OF_KAFKA.contains(setting);
  }

  private static String text(List<KafkaListeners.Listener> listeners) {
    return listeners.stream()
        .map(KafkaListeners.Listener::toString)
        .collect(Collectors.joining(","));
  }

  /**
   * Raises the default heartbeat interval to the configured minimum. Kafka's default is higher than
   * ours, so files written for Kafka may have a minimum above ours.
   */
  private static void raiseDefaultHeartbeat(
      Map<String, String> given, Map<Setting<?>, Object> values) {
    if (!given.containsKey(GroupServerSettings.CONSUMER_HEARTBEAT_MS.key())) {
      values.merge(
          GroupServerSettings.CONSUMER_HEARTBEAT_MS,
          values.get(GroupServerSettings.CONSUMER_MIN_HEARTBEAT_MS),
          (usual, least) -> Math.max((int) usual, (int) least));
    }
  }

  private static Map<String, String> topicDefaults(Map<String, String> given)
      throws ConfigException {
    var defaults = new HashMap<String, String>();
    for (ConfigKey key : BrokerKeys.topicDefaultsByKey().values()) {
      Optional<String> value = valueInMs(given, key.name());
      if (value.isPresent()) {
        Optional<String> refusal = key.refusal(value.get());
        if (refusal.isPresent()) {
          throw new ConfigException(refusal.get());
        }
        defaults.put(key.name(), value.get());
      }
    }
    return defaults;
  }

  /**
   * Returns the value in milliseconds. As in Kafka, a setting in milliseconds wins over one in
   * minutes, and that over one in hours.
   */
  private static Optional<String> valueInMs(Map<String, String> given, String key)
      throws ConfigException {
    if (given.containsKey(key)) {
      return Optional.of(given.get(key));
    }
    for (Map.Entry<String, LargerUnit> larger : LARGER_UNITS.entrySet()) {
      String value = given.get(larger.getKey());
      if (value != null && larger.getValue().inMs().equals(key)) {
        long number = readWhole(larger.getKey(), value);
        return Optional.of(Long.toString(number < 0 ? -1 : number * larger.getValue().unitMs()));
      }
    }
    return Optional.empty();
  }

  private static long readWhole(String key, String value) throws ConfigException {
    try {
      return Integer.parseInt(value.strip());
    } catch (NumberFormatException e) {
      throw new ConfigException(
          "%s=%s is refused: not a whole number of at most %d"
              .formatted(key, value, Integer.MAX_VALUE));
    }
  }

  private void checkTogether() throws ConfigException {
    checkOrder(GroupServerSettings.GROUP_MIN_SESSION_MS, GroupServerSettings.GROUP_MAX_SESSION_MS);
    checkOrder(
        GroupServerSettings.CONSUMER_MIN_SESSION_MS, GroupServerSettings.CONSUMER_SESSION_MS);
    checkOrder(
        GroupServerSettings.CONSUMER_SESSION_MS, GroupServerSettings.CONSUMER_MAX_SESSION_MS);
    checkOrder(
        GroupServerSettings.CONSUMER_MIN_HEARTBEAT_MS, GroupServerSettings.CONSUMER_HEARTBEAT_MS);
    checkOrder(
        GroupServerSettings.CONSUMER_HEARTBEAT_MS, GroupServerSettings.CONSUMER_MAX_HEARTBEAT_MS);
    if (get(GroupServerSettings.CONSUMER_HEARTBEAT_MS)
        >= get(GroupServerSettings.CONSUMER_SESSION_MS)) {
      throw new ConfigException(
          "group.consumer.heartbeat.interval.ms=%d is refused: it must be less than group.consumer.session.timeout.ms (%d)"
              .formatted(
                  get(GroupServerSettings.CONSUMER_HEARTBEAT_MS),
                  get(GroupServerSettings.CONSUMER_SESSION_MS)));
    }
    if (isGiven(Settings.CLUSTER) && isGiven(Settings.JOIN)) {
      throw new ConfigException(
          "--cluster and --join exclude each other: a node founds a cluster or joins one");
    }
  }

  private void checkOrder(Setting<Integer> least, Setting<Integer> most) throws ConfigException {
    if (get(most) < get(least)) {
      throw new ConfigException(
          "%s=%d is refused: it must be at least %s (%d)"
              .formatted(most.key(), get(most), least.key(), get(least)));
    }
  }

  boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.key());
  }

  /** Returns the value given, or the default. Throws if the setting has neither. */
  @SuppressWarnings("unchecked") // read by the setting's own reader
  <T> T get(Setting<T> setting) {
    return (T) Objects.requireNonNull(values.get(setting), () -> "no value for " + setting.key());
  }

  List<String> list(Setting<List<String>> setting) {
    return isGiven(setting) ? get(setting) : List.of();
  }

  /** The listeners to be opened; the first one is for brokers, too. */
  List<ListenerConfig> listeners() {
    return listeners;
  }

  /** Kafka's voter list; empty if there is none, or if --cluster or --join is given. */
  Optional<VoterConfig> voters() {
    return voters;
  }

  /** The setting {@code cluster.id}, or CLUSTER_ID of Kafka's images. */
  Optional<String> clusterId() throws ConfigException {
    return VoterSettings.clusterId(given);
  }

  /** The value as text: as given, or the default; nothing for a password. */
  String textOf(Setting<?> setting) {
    if (setting.type() == Setting.Type.PASSWORD) {
      return "";
    }
    if (setting.type() == Setting.Type.BOOLEAN && values.containsKey(setting)) {
      return String.valueOf(values.get(setting));
    }
    String standard =
        values.get(setting) instanceof Integer number ? number.toString() : setting.defaultValue();
    return given.getOrDefault(setting.key(), standard);
  }

  /** The defaults of topic settings that were given, by the broker's key. */
  Map<String, String> topicDefaults() {
    return topicDefaults;
  }

  /**
   * Keys that were given and have no effect: other settings of Kafka, and mistyped ones. Without
   * those whose value is Kafka's default.
   */
  List<String> withoutEffect() {
    return withoutEffect;
  }

  /** Lines to log at the start about settings without effect. */
  List<String> notices() {
    return notices;
  }
}
