package io.dure.server;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads settings from environment variables ({@code dure start --env}), as containers get them.
 * Understands {@code DURE_…}, and the variables of the images of Apache Kafka, Confluent ({@code
 * KAFKA_…}) and Bitnami ({@code KAFKA_CFG_…}), so that a file written for these starts a broker.
 */
final class EnvironmentSettings {
  private static final String OWN = "DURE_";
  private static final String KAFKA = "KAFKA_";
  private static final String BITNAMI = "KAFKA_CFG_";

  /** Variables that are no settings: of the launcher, and of Kafka's scripts and images. */
  private static final Set<String> OTHERS =
      Set.of(
          "DURE_AOT",
          "DURE_HOME",
          "DURE_JAVA_HOME",
          "DURE_JOIN_TOKEN",
          "DURE_JVM_OPTS",
          "DURE_LAUNCHER",
          "KAFKA_CLUSTER_ID",
          "KAFKA_DEBUG",
          "KAFKA_GC_LOG_OPTS",
          "KAFKA_HEAP_OPTS",
          "KAFKA_HOME",
          "KAFKA_KRAFT_CLUSTER_ID",
          "KAFKA_OPTS",
          "KAFKA_VERSION");

  private static final List<String> OTHER_BEGINNINGS =
      List.of("KAFKA_JMX_", "KAFKA_JVM_", "KAFKA_LOG4J_", "KAFKA_TOOLS_");

  /** Kubernetes tells every container the addresses of services: KAFKA_PORT=tcp://10.0.0.7:9092. */
  private static final Pattern OF_SERVICES =
      Pattern.compile("(DURE|KAFKA)_(.*_)?(SERVICE_(HOST|PORT).*|PORT(_\\d+_.*)?)");

  /**
   * Variables of Bitnami's image that make users and certificates. Here they would have no effect.
   */
  private static final List<String> SECURITY =
      List.of(
          "KAFKA_CERTIFICATE_",
          "KAFKA_CLIENT_LISTENER_NAME",
          "KAFKA_CLIENT_PASSWORDS",
          "KAFKA_CLIENT_USERS",
          "KAFKA_CONTROLLER_PASSWORD",
          "KAFKA_CONTROLLER_USER",
          "KAFKA_INTER_BROKER_PASSWORD",
          "KAFKA_INTER_BROKER_USER",
          "KAFKA_TLS_");

  private EnvironmentSettings() {}

  /** Own variables win over those of other images. Empty ones count as not given. */
  static Map<String, String> read(Map<String, String> variables) throws ConfigException {
    List<String> refused = new ArrayList<>();
    var settings = new HashMap<String, String>();
    for (String beginning : List.of(KAFKA, BITNAMI, OWN)) {
      for (Map.Entry<String, String> variable : new TreeMap<>(variables).entrySet()) {
        String name = variable.getKey();
        if (!name.startsWith(beginning) || variable.getValue().isBlank() || isOther(name)) {
          continue;
        }
        if (beginning.equals(KAFKA) && SECURITY.stream().anyMatch(name::startsWith)) {
          refused.add(name);
        } else if (!beginning.equals(KAFKA) || !name.startsWith(BITNAMI)) {
          settings.put(key(name.substring(beginning.length())), variable.getValue());
        }
      }
    }
    if (!refused.isEmpty()) {
      throw new ConfigException(
          "%s would have no effect here; docs/security.md tells how users and certificates are made"
              .formatted(String.join(", ", refused)));
    }
    return settings;
  }

  private static boolean isOther(String variable) {
    return OTHERS.contains(variable)
        || OF_SERVICES.matcher(variable).matches()
        || OTHER_BEGINNINGS.stream().anyMatch(variable::startsWith);
  }

  /** Kafka's images write a dot as one underscore, a dash as two, and an underscore as three. */
  private static String key(String name) {
    return name.toLowerCase(Locale.ROOT)
        .replace("___", "\0")
        .replace("__", "-")
        .replace('_', '.')
        .replace('\0', '_');
  }
}
