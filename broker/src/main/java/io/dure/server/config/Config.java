package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.CoordinatorKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.config.OAuthKeys;
import io.dure.config.SaslKeys;
import io.dure.config.SecurityKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TlsKeys;
import io.dure.config.ValueType;
import io.dure.security.Authorizer;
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
public final class Config {
  private final Map<String, String> given;
  private final Map<String, Object> values;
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
      Map<String, Object> values,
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
  public static Config of(Map<String, String> written) throws ConfigException {
    List<String> notices = new ArrayList<>();
    Map<String, String> asGiven =
        VoterSettings.prepare(LimitedSettings.limit(written, notices::add));
    var values = new HashMap<String, Object>();
    var kafka = new KafkaListeners(asGiven);
    var read = new HashSet<String>();
    List<ListenerConfig> listeners = new ArrayList<>();
    for (KafkaListeners.Listener listener : kafka.all()) {
      listeners.add(ListenerSettings.read(asGiven, listener, read));
    }
    Optional<VoterConfig> voters = VoterSettings.read(asGiven, kafka, read);
    var given = new HashMap<>(asGiven);
    given.computeIfPresent(NodeKeys.LISTENERS.key(), (_, _) -> text(kafka.all()));
    listeners.getFirst().tls().ifPresent(tls -> given.putAll(tls.ssl()));
    var rest = new HashMap<>(asGiven);
    rest.keySet().removeAll(read);
    kafka.leftOut().forEach(each -> rest.keySet().removeIf(key -> key.startsWith(each.prefix())));
    values.put(NodeKeys.LISTENERS.key(), listeners.getFirst().address());
    listeners
        .getFirst()
        .advertised()
        .ifPresent(address -> values.put(NodeKeys.ADVERTISED_LISTENERS.key(), address));
    for (Setting<?> setting : Settings.STARTUP) {
      if (isOfListeners(setting)) {
        continue;
      }
      String value = given.get(setting.key());
      if (hasEffect(setting, given)) {
        rest.remove(setting.key());
      }
      if (value != null || !defaultOf(setting).isEmpty()) {
        values.put(setting.key(), setting.read(value == null ? defaultOf(setting) : value));
      }
    }
    values.put(NodeKeys.LOG_DIRS.key(), DataLocation.read(given));
    rest.remove(NodeKeys.LISTENERS.key());
    rest.remove(NodeKeys.ADVERTISED_LISTENERS.key());
    raiseDefaultHeartbeat(given, values);
    rest.keySet().removeAll(LARGER_UNITS.keySet());
    Settings.TOPIC_DEFAULTS.forEach(setting -> rest.remove(setting.key()));
    List<String> withoutEffect = List.of();
    if (!asGiven.containsKey(NodeKeys.LISTENERS.key())) {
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
    return setting.equals(NodeKeys.LISTENERS)
        || setting.equals(NodeKeys.ADVERTISED_LISTENERS)
        || TlsKeys.KEYS.settings().contains(setting)
        || SaslKeys.KEYS.settings().contains(setting)
        || OAuthKeys.KEYS.settings().contains(setting);
  }

  /** False for a setting of ACLs that is given without an authorizer. */
  private static boolean hasEffect(Setting<?> setting, Map<String, String> given) {
    boolean isOfAcls =
        setting.equals(SecurityKeys.SUPER_USERS) || setting.equals(SecurityKeys.ALLOW_EVERYONE);
    return !isOfAcls || !given.getOrDefault(SecurityKeys.AUTHORIZER.key(), "").isBlank();
  }

  /** The default on this machine. */
  static String defaultOf(Setting<?> setting) {
    return setting.equals(NetworkKeys.LOOPS)
        ? Integer.toString(Math.max(1, Runtime.getRuntime().availableProcessors() / 2))
        : setting.defaultValue();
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
  private static void raiseDefaultHeartbeat(Map<String, String> given, Map<String, Object> values) {
    if (!given.containsKey(CoordinatorKeys.CONSUMER_HEARTBEAT_MS.key())) {
      values.merge(
          CoordinatorKeys.CONSUMER_HEARTBEAT_MS.key(),
          values.get(CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS.key()),
          (usual, least) -> Math.max((int) usual, (int) least));
    }
  }

  private static Map<String, String> topicDefaults(Map<String, String> given)
      throws ConfigException {
    var defaults = new HashMap<String, String>();
    for (Setting<?> key : Settings.TOPIC_DEFAULTS) {
      Optional<String> value = valueInMs(given, key.key());
      if (value.isPresent()) {
        Optional<String> refusal = key.rejection(value.get());
        if (refusal.isPresent()) {
          throw new ConfigException(refusal.get());
        }
        defaults.put(key.key(), value.get());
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
    checkOrder(CoordinatorKeys.GROUP_MIN_SESSION_MS, CoordinatorKeys.GROUP_MAX_SESSION_MS);
    checkOrder(CoordinatorKeys.CONSUMER_MIN_SESSION_MS, CoordinatorKeys.CONSUMER_SESSION_MS);
    checkOrder(CoordinatorKeys.CONSUMER_SESSION_MS, CoordinatorKeys.CONSUMER_MAX_SESSION_MS);
    checkOrder(CoordinatorKeys.CONSUMER_MIN_HEARTBEAT_MS, CoordinatorKeys.CONSUMER_HEARTBEAT_MS);
    checkOrder(CoordinatorKeys.CONSUMER_HEARTBEAT_MS, CoordinatorKeys.CONSUMER_MAX_HEARTBEAT_MS);
    if (get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS) >= get(CoordinatorKeys.CONSUMER_SESSION_MS)) {
      throw new ConfigException(
          "group.consumer.heartbeat.interval.ms=%d is refused: it must be less than group.consumer.session.timeout.ms (%d)"
              .formatted(
                  get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS),
                  get(CoordinatorKeys.CONSUMER_SESSION_MS)));
    }
    if (isGiven(NodeKeys.CLUSTER) && isGiven(NodeKeys.JOIN)) {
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

  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.key());
  }

  /** Returns the value given, or the default. Throws if the setting has neither. */
  @SuppressWarnings("unchecked") // read by the setting's own reader
  public <T> T get(Setting<T> setting) {
    return (T)
        Objects.requireNonNull(values.get(setting.key()), () -> "no value for " + setting.key());
  }

  public List<String> list(Setting<List<String>> setting) {
    return isGiven(setting) ? get(setting) : List.of();
  }

  /** The rules for ACLs; empty if ACLs are disabled. */
  public Optional<Authorizer> authorizer() {
    return SecurityKeys.AUTHORIZER.get(given)
        ? Optional.of(
            new Authorizer(SecurityKeys.SUPER_USERS.get(given), get(SecurityKeys.ALLOW_EVERYONE)))
        : Optional.empty();
  }

  /** The listeners to be opened; the first one is for brokers, too. */
  public List<ListenerConfig> listeners() {
    return listeners;
  }

  /** Kafka's voter list; empty if there is none, or if --cluster or --join is given. */
  public Optional<VoterConfig> voters() {
    return voters;
  }

  /** The setting {@code cluster.id}, or CLUSTER_ID of Kafka's images. */
  public Optional<String> clusterId() throws ConfigException {
    return VoterSettings.clusterId(given);
  }

  /** The value as text: as given, or the default; nothing for a password. */
  public String textOf(Setting<?> setting) {
    if (setting.type().code() == ValueType.Code.PASSWORD) {
      return "";
    }
    if (setting.type().code() == ValueType.Code.BOOLEAN && values.containsKey(setting.key())) {
      return String.valueOf(values.get(setting.key()));
    }
    String standard =
        values.get(setting.key()) instanceof Integer number
            ? number.toString()
            : setting.defaultValue();
    return given.getOrDefault(setting.key(), standard);
  }

  /** The defaults of topic settings that were given, by the broker's key. */
  public Map<String, String> topicDefaults() {
    return topicDefaults;
  }

  /**
   * Keys that were given and have no effect: other settings of Kafka, and mistyped ones. Without
   * those whose value is Kafka's default.
   */
  public List<String> withoutEffect() {
    return withoutEffect;
  }

  /** Lines to log at the start about settings without effect. */
  public List<String> notices() {
    return notices;
  }
}
