package io.dure.server.config;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.file.SettingValues;
import io.dure.config.file.SettingsFile;
import io.dure.config.file.UserFiles;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Translates environment variables to settings ({@code dure start --env}): {@code DURE_…}, {@code
 * KAFKA_…} of the Apache, Confluent and wurstmeister images, and Bitnami's {@code KAFKA_CFG_…}.
 * {@link ImageVariables} and {@link BitnamiSecurity} read the variables that are not settings.
 */
public final class EnvironmentSettings {
  /**
   * The variable that specifies the file which the broker writes for a health check when it is
   * ready.
   */
  public static final String READY_FILE = "DURE_READY_FILE";

  /**
   * The variable that lists the addresses and networks from which connections through a published
   * port arrive.
   */
  public static final String LOCALHOST_CLIENTS = "DURE_LOCALHOST_CLIENTS";

  private static final String DURE_PREFIX = "DURE_";
  private static final String KAFKA = "KAFKA_";
  private static final String BITNAMI = "KAFKA_CFG_";
  private static final String LISTENER_PREFIX = "listener.name.";

  /** Variables used by the launcher and by Kafka's scripts. */
  private static final Set<String> NON_SETTINGS =
      Set.of(
          "DURE_AOT",
          "DURE_BOOTSTRAP",
          "DURE_HOME",
          "DURE_JAVA_HOME",
          "DURE_JOIN_TOKEN",
          "DURE_JVM_OPTS",
          "DURE_LAUNCHER",
          "DURE_PROFILE",
          ImageVariables.ROOT,
          LOCALHOST_CLIENTS,
          READY_FILE,
          UserFiles.DIRECTORY_RECORDS,
          "KAFKA_DEBUG",
          "KAFKA_ENABLE_KRAFT",
          "KAFKA_GC_LOG_OPTS",
          "KAFKA_HEAP_OPTS",
          "KAFKA_HOME",
          "KAFKA_MOUNTED_CONF_DIR",
          "KAFKA_OPTS",
          "KAFKA_VERSION");

  private static final List<String> NON_SETTING_PREFIXES =
      List.of("KAFKA_JMX_", "KAFKA_JVM_", "KAFKA_LOG4J_", "KAFKA_TOOLS_");

  /**
   * Variables that Kubernetes sets in every container for service addresses, such as
   * KAFKA_PORT=tcp://10.0.0.7:9092.
   */
  private static final Pattern SERVICE_VARIABLES =
      Pattern.compile(
          "(DURE|KAFKA)_(.*_)?(SERVICE_(HOST|PORT).*|PORT_\\d+_.*|PORT=(tcp|udp|sctp)://.*)");

  private EnvironmentSettings() {}

  /**
   * Returns the settings. {@code DURE_} variables take precedence over those of other images, and
   * are literal. The other images write each variable to a properties file, which Kafka reads.
   */
  static Map<String, String> read(Map<String, String> variables) throws ConfigException {
    var settings = new HashMap<String, String>();
    for (String prefix : List.of(KAFKA, BITNAMI, DURE_PREFIX)) {
      for (Map.Entry<String, String> variable : new TreeMap<>(variables).entrySet()) {
        String name = variable.getKey();
        if (name.startsWith(prefix)
            && !(prefix.equals(KAFKA) && name.startsWith(BITNAMI))
            && isSetting(name, variable.getValue())) {
          String value = variable.getValue();
          settings.put(
              key(name.substring(prefix.length())),
              prefix.equals(DURE_PREFIX) ? value : SettingsFile.value(name, value));
        }
      }
    }
    new ImageVariables(variables).settings().forEach(settings::putIfAbsent);
    return settings;
  }

  private static boolean isSetting(String name, String value) {
    // An empty variable is treated as unset, except where an empty value disables a check.
    return (!value.isBlank() || name.endsWith("_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM"))
        && !NON_SETTINGS.contains(name)
        && !ImageVariables.reads(name)
        && !BitnamiSecurity.reads(name)
        && !SERVICE_VARIABLES.matcher(name + "=" + value).matches()
        && NON_SETTING_PREFIXES.stream().noneMatch(name::startsWith);
  }

  /**
   * Converts a variable name to a key. Kafka's images encode a dot as one underscore, an underscore
   * as two, and a dash as three.
   */
  private static String key(String name) {
    return name.toLowerCase(Locale.ROOT).replace('_', '.').replace("...", "-").replace("..", "_");
  }

  /**
   * Corrects the separators in the listener and mechanism names of the given keys. Only these names
   * contain dashes and underscores, and variables spell them in several ways: as above, with the
   * two swapped (earlier releases), or with a single underscore (Bitnami).
   */
  static void matchListenerNames(Map<String, String> settings, Set<String> keys) {
    List<String> names =
        SettingValues.items(settings.getOrDefault(NodeKeys.LISTENERS.key(), "")).stream()
            .map(item -> item.contains("://") ? item.substring(0, item.indexOf("://")) : "")
            .map(name -> name.strip().toLowerCase(Locale.ROOT))
            .toList();
    for (String key : keys) {
      String rest = key.startsWith(LISTENER_PREFIX) ? key.substring(LISTENER_PREFIX.length()) : key;
      String matched =
          key.startsWith(LISTENER_PREFIX) ? LISTENER_PREFIX + withListener(rest, names) : key;
      String corrected = matched.replaceFirst("scram[-_.]sha[-_.](?=256|512)", "scram-sha-");
      if (!corrected.equals(key)) {
        Optional.ofNullable(settings.remove(key))
            .ifPresent(value -> settings.put(corrected, value));
      }
    }
  }

  /**
   * Corrects the listener name at the start of the key. The longest matching name is used; ties go
   * to the exact spelling.
   */
  private static String withListener(String key, List<String> listeners) {
    return listeners.stream()
        .filter(name -> !name.isEmpty() && dotted(key).startsWith(dotted(name) + "."))
        .max(Comparator.comparingInt(String::length).thenComparing(name -> key.startsWith(name)))
        .map(name -> name + key.substring(name.length()))
        .orElse(key);
  }

  private static String dotted(String name) {
    return name.replace('-', '.').replace('_', '.');
  }
}
