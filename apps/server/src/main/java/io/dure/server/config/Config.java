package io.dure.server.config;

import io.dure.broker.StartupSettings;
import io.dure.config.ConfigException;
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
 * The startup settings of this broker. Every value is validated, and keys that have no effect are
 * reported or rejected. Immutable.
 */
public final class Config {
  private final Map<String, String> given;
  private final Map<String, Object> values;
  private final Map<String, String> topicDefaults;
  private final List<String> notices;
  private final List<ListenerConfig> listeners;
  private final Optional<VoterConfig> voters;
  private final Sizing sizing;

  /** A Kafka setting that expresses a millisecond setting in a larger unit. */
  private record LargerUnit(String inMs, long unitMs) {}

  private static final Map<String, LargerUnit> LARGER_UNITS = largerUnits();

  private static Map<String, LargerUnit> largerUnits() {
    var largerUnits =
        new LinkedHashMap<String, LargerUnit>(); // smaller units first, as they take precedence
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
      List<String> notices,
      List<ListenerConfig> listeners,
      Optional<VoterConfig> voters,
      Sizing sizing) {
    this.sizing = sizing;
    this.voters = voters;
    this.listeners = List.copyOf(listeners);
    this.topicDefaults = Map.copyOf(topicDefaults);
    this.given = Map.copyOf(given);
    this.values = Map.copyOf(values);
    this.notices = List.copyOf(notices);
  }

  /** Validates all settings and throws on the first invalid one. */
  public static Config of(Map<String, String> written) throws ConfigException {
    return of(written, Sizing.Machine.ofThisProcess());
  }

  static Config of(Map<String, String> written, Sizing.Machine machine) throws ConfigException {
    List<String> notices = new ArrayList<>();
    ShareStartupSettings.check(written);
    Map<String, String> asGiven =
        VoterSettings.prepare(LimitedSettings.limit(written, notices::add));
    var values = new HashMap<String, Object>();
    var kafka = new KafkaListeners(asGiven);
    var read = new HashSet<String>();
    List<ListenerConfig> listeners = new ArrayList<>();
    for (KafkaListeners.Listener listener : kafka.all()) {
      listeners.add(ListenerSettings.read(asGiven, listener, read));
      Setting<Integer> rate = NetworkKeys.CONNECTION_RATE.forListener(listener.name());
      values.put(rate.key(), rate.read(asGiven));
      read.add(rate.key());
    }
    Optional<VoterConfig> voters = VoterSettings.read(asGiven, kafka, read);
    var given = new HashMap<>(asGiven);
    given.computeIfPresent(NodeKeys.LISTENERS.key(), (_, _) -> text(kafka.all()));
    listeners.getFirst().tls().ifPresent(tls -> given.putAll(tls.ssl()));
    var rest = new HashMap<>(asGiven);
    rest.keySet().removeAll(read);
    kafka.unopened().forEach(each -> rest.keySet().removeIf(key -> key.startsWith(each.prefix())));
    values.put(NodeKeys.LISTENERS.key(), listeners.getFirst().address());
    listeners
        .getFirst()
        .advertised()
        .ifPresent(address -> values.put(NodeKeys.ADVERTISED_LISTENERS.key(), address));
    for (Setting<?> setting : Settings.STARTUP) {
      if (isListenerSetting(setting)) {
        continue;
      }
      String value = given.get(setting.key());
      if (hasEffect(setting, given)) {
        rest.remove(setting.key());
      }
      if (value != null || !setting.defaultValue().isEmpty()) {
        values.put(setting.key(), setting.read(given));
      }
    }
    Sizing sizing = Sizing.choose(machine, given);
    values.put(NetworkKeys.LOOPS.key(), sizing.loops());
    given.replace(NetworkKeys.LOOPS.key(), Integer.toString(sizing.loops()));
    values.put(NodeKeys.LOG_DIRS.key(), DataLocation.read(given));
    rest.remove(NodeKeys.LISTENERS.key());
    rest.remove(NodeKeys.ADVERTISED_LISTENERS.key());
    GroupStartupSettings.raiseDefaults(given, values);
    rest.keySet().removeAll(LARGER_UNITS.keySet());
    Settings.TOPIC_DEFAULTS.stream()
        .filter(setting -> hasEffect(setting, given))
        .forEach(setting -> rest.remove(setting.key()));
    if (!asGiven.containsKey(NodeKeys.LISTENERS.key())) {
      AdvertisedAddress.unreachableByDefault(listeners.getFirst()).ifPresent(notices::add);
    }
    if (voters.isEmpty() && !kafka.unopened().isEmpty()) {
      notices.add(
          "not opening these listeners, because controllers use the inter-broker listener: "
              + text(kafka.unopened()));
    }
    if (!rest.isEmpty()) {
      var unused = new UnusedSettings(rest, kafka.all());
      unused.lines().forEach(line -> notices.add("ignoring settings that have no effect: " + line));
    }
    var config =
        new Config(given, values, topicDefaults(given), notices, listeners, voters, sizing);
    config.checkConsistency();
    return config;
  }

  /** Returns whether {@link ListenerSettings} reads this setting separately for each listener. */
  private static boolean isListenerSetting(Setting<?> setting) {
    return setting.equals(NodeKeys.LISTENERS)
        || setting.equals(NodeKeys.ADVERTISED_LISTENERS)
        || TlsKeys.KEYS.settings().contains(setting)
        || SaslKeys.KEYS.settings().contains(setting)
        || OAuthKeys.KEYS.settings().contains(setting);
  }

  /**
   * Returns false for a setting without effect, which includes an ACL setting if no authorizer is
   * configured.
   */
  private static boolean hasEffect(Setting<?> setting, Map<String, String> given) {
    boolean isAclSetting =
        setting.equals(SecurityKeys.SUPER_USERS) || setting.equals(SecurityKeys.ALLOW_EVERYONE);
    return setting.noEffect().isEmpty()
        && (!isAclSetting || !given.getOrDefault(SecurityKeys.AUTHORIZER.key(), "").isBlank());
  }

  /** Returns the default value on this machine. */
  static String defaultOf(Setting<?> setting) {
    return setting.equals(NetworkKeys.LOOPS)
        ? Integer.toString(Sizing.Machine.ofThisProcess().defaultLoops())
        : setting.defaultValue();
  }

  private static String text(List<KafkaListeners.Listener> listeners) {
    return listeners.stream()
        .map(KafkaListeners.Listener::toString)
        .collect(Collectors.joining(","));
  }

  private static Map<String, String> topicDefaults(Map<String, String> given)
      throws ConfigException {
    var defaults = new HashMap<String, String>();
    for (Setting<?> key : Settings.TOPIC_DEFAULTS) {
      Optional<String> value = valueInMs(given, key.key());
      if (value.isPresent()) {
        Optional<String> rejection = key.rejection(value.get());
        if (rejection.isPresent()) {
          throw new ConfigException(rejection.get());
        }
        defaults.put(key.key(), value.get());
      }
    }
    return defaults;
  }

  /**
   * Returns the value in milliseconds. As in Kafka, milliseconds take precedence over minutes, and
   * minutes over hours.
   */
  private static Optional<String> valueInMs(Map<String, String> given, String key)
      throws ConfigException {
    if (given.containsKey(key)) {
      return Optional.of(given.get(key));
    }
    for (Map.Entry<String, LargerUnit> larger : LARGER_UNITS.entrySet()) {
      String value = given.get(larger.getKey());
      if (value != null && larger.getValue().inMs().equals(key)) {
        long number = parseInt(larger.getKey(), value);
        return Optional.of(Long.toString(number < 0 ? -1 : number * larger.getValue().unitMs()));
      }
    }
    return Optional.empty();
  }

  private static long parseInt(String key, String value) throws ConfigException {
    try {
      return Integer.parseInt(value.strip());
    } catch (NumberFormatException e) {
      throw new ConfigException(
          "%s=%s is invalid: expected an integer of at most %d"
              .formatted(key, value, Integer.MAX_VALUE));
    }
  }

  private void checkConsistency() throws ConfigException {
    GroupStartupSettings.check(this);
    Optional<String> lockout =
        NetworkKeys.lockout(
            get(NetworkKeys.MAX_CONNECTIONS_PER_IP),
            getOrDefault(NetworkKeys.MAX_CONNECTIONS_OVERRIDES));
    if (lockout.isPresent()) {
      throw new ConfigException(lockout.get());
    }
    if (isGiven(NodeKeys.CLUSTER) && isGiven(NodeKeys.JOIN)) {
      throw new ConfigException(
          "--cluster and --join are mutually exclusive: use --cluster to create a cluster, or"
              + " --join to join one");
    }
  }

  /** Returns the configured settings with this prefix, including unknown ones and passwords. */
  public Map<String, String> withPrefix(String prefix) {
    var settings = new HashMap<>(given);
    settings.keySet().removeIf(key -> !key.startsWith(prefix));
    return settings;
  }

  public boolean isGiven(Setting<?> setting) {
    return given.containsKey(setting.key());
  }

  /** Returns the configured value or the default. Throws if the setting has neither. */
  @SuppressWarnings("unchecked") // the value was parsed by this setting's reader
  public <T> T get(Setting<T> setting) {
    return (T)
        Objects.requireNonNull(values.get(setting.key()), () -> "no value for " + setting.key());
  }

  /** Like {@link #get}, but also for a setting whose default is the empty string. */
  public <T> T getOrDefault(Setting<T> setting) {
    return values.containsKey(setting.key()) ? get(setting) : setting.parsedDefault();
  }

  public List<String> list(Setting<List<String>> setting) {
    return isGiven(setting) ? get(setting) : List.of();
  }

  /** Returns the authorizer, or empty if ACLs are disabled. */
  public Optional<Authorizer> authorizer() {
    return SecurityKeys.AUTHORIZER.get(given)
        ? Optional.of(
            new Authorizer(SecurityKeys.SUPER_USERS.get(given), get(SecurityKeys.ALLOW_EVERYONE)))
        : Optional.empty();
  }

  /** Returns the settings of the controller, the handlers and the coordinators. */
  public StartupSettings startupSettings() {
    return new StartupSettings(
        this::getOrDefault, this::isGiven, this::textOf, topicDefaults, authorizer());
  }

  /** Returns the threads and caches for this machine. */
  public Sizing sizing() {
    return sizing;
  }

  /** Returns the listeners to open. The first is also the inter-broker listener. */
  public List<ListenerConfig> listeners() {
    return listeners;
  }

  /**
   * Returns Kafka's voter list, or empty if it is not set or if --cluster or --join is specified.
   */
  public Optional<VoterConfig> voters() {
    return voters;
  }

  /** Returns the setting {@code cluster.id}, or CLUSTER_ID of Kafka's images. */
  public Optional<String> clusterId() throws ConfigException {
    return VoterSettings.clusterId(given);
  }

  /** Returns the configured or default value as text, or an empty string for a password. */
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

  /**
   * Returns the configured defaults for topic settings, keyed by the name of the broker setting.
   */
  public Map<String, String> topicDefaults() {
    return topicDefaults;
  }

  /** Returns the warnings to log at startup about settings that have no effect. */
  public List<String> notices() {
    return notices;
  }
}
