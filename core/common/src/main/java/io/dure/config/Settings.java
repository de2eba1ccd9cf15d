package io.dure.config;

import io.dure.base.Check;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The registry of all settings. A setting has Kafka's key if it has the same meaning as in Kafka.
 */
public final class Settings {
  public static final List<Section> SECTIONS =
      List.of(
          NodeKeys.KEYS,
          StorageKeys.KEYS,
          NetworkKeys.KEYS,
          CoordinatorKeys.KEYS,
          ShareKeys.KEYS,
          StreamsKeys.BROKER_KEYS,
          BalanceKeys.KEYS,
          BackupKeys.KEYS,
          SecurityKeys.KEYS,
          TlsKeys.KEYS,
          SaslKeys.KEYS,
          OAuthKeys.KEYS,
          TuningKeys.KEYS,
          TopicKeys.KEYS,
          GroupKeys.KEYS,
          ShareGroupKeys.KEYS,
          StreamsKeys.GROUP_KEYS,
          ClientMetricsKeys.KEYS);

  public static final List<Setting<?>> ALL =
      SECTIONS.stream().flatMap(section -> section.settings().stream()).toList();

  /**
   * The settings listed in the help. A broker also accepts all {@link #TOPIC_DEFAULTS} at startup.
   */
  public static final List<Setting<?>> STARTUP =
      ALL.stream().filter(Settings::isListedAtStartup).toList();

  /** The broker synonyms of topic settings. */
  public static final List<Setting<?>> TOPIC_DEFAULTS =
      TopicKeys.KEYS.settings().stream().filter(each -> each.scope() == Scope.BROKER).toList();

  private static final Map<Scope, Map<String, Setting<?>>> BY_KEY = index();

  private static final Pattern FOR_LISTENER =
      Pattern.compile("listener\\.name\\.([a-z0-9_-]{1,100})\\.(.+)");

  private Settings() {}

  private static boolean isListedAtStartup(Setting<?> setting) {
    return (setting.scope() == Scope.NODE || setting.scope() == Scope.BROKER)
        && !setting.is(Setting.Trait.RUNTIME_ONLY)
        && !setting.is(Setting.Trait.DERIVED);
  }

  private static Map<Scope, Map<String, Setting<?>>> index() {
    Map<Scope, Map<String, Setting<?>>> index = new EnumMap<>(Scope.class);
    for (Setting<?> setting : ALL) {
      var ofScope = index.computeIfAbsent(setting.scope(), _ -> new TreeMap<>());
      Check.that(
          ofScope.put(setting.key(), setting) == null, "%s is declared twice", setting.key());
    }
    return index;
  }

  /** Returns the settings of the scope, sorted by key, excluding internal settings. */
  public static List<Setting<?>> of(Scope scope) {
    return BY_KEY.getOrDefault(scope, Map.of()).values().stream()
        .filter(setting -> !setting.is(Setting.Trait.INTERNAL))
        .toList();
  }

  /** Returns the setting with this key, which may be the variant for a listener. */
  public static Optional<Setting<?>> find(Scope scope, String key) {
    Matcher prefixed = FOR_LISTENER.matcher(key);
    if (prefixed.matches()) {
      return declared(scope, prefixed.group(2))
          .filter(setting -> setting.is(Setting.Trait.PER_LISTENER))
          .map(setting -> setting.forListener(prefixed.group(1)));
    }
    return declared(scope, key);
  }

  private static Optional<Setting<?>> declared(Scope scope, String key) {
    return Optional.ofNullable(BY_KEY.getOrDefault(scope, Map.of()).get(key));
  }
}
