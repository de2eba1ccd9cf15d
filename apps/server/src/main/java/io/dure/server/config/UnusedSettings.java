package io.dure.server.config;

import static io.dure.text.ProgramName.DURE;

import io.dure.config.ConfigException;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.TuningKeys;
import io.dure.text.SimilarName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Configured settings that have no effect: unsupported Kafka settings and mistyped names. Security
 * settings are rejected; the others are reported once, with advice.
 */
final class UnusedSettings {
  private static final String MEMBERS =
      "list the founding members with cluster (--cluster), or members of a running cluster"
          + " with join (--join)";
  private static final String MEMBERS_GIVEN =
      "cluster (--cluster) or join (--join) takes precedence";
  private static final String NO_ROLES =
      "without a voter list, every broker has both the broker and controller roles";
  private static final String INTERNAL_TOPICS =
      "internal topics have three replicas once the cluster has three brokers, and writes"
          + " are acknowledged by a majority";
  private static final String DEFAULT_QUOTAS =
      "quotas are set at runtime; set the default quota with " + DURE + " quota set --user '*'";
  private static final String NOT_NEEDED = "not needed by Dure; no action is required";
  private static final String NOT_TIERED = "tiered storage is available whenever backup.url is set";

  private static final Map<String, String> ADVICE =
      Map.ofEntries(
          Map.entry("process.roles", NO_ROLES),
          Map.entry("controller.listener.names", NO_ROLES),
          Map.entry("controller.quorum.voters", MEMBERS_GIVEN),
          Map.entry("controller.quorum.bootstrap.servers", MEMBERS_GIVEN),
          Map.entry(
              "zookeeper.connect",
              "brokers do not discover each other through ZooKeeper; for a multi-broker cluster, "
                  + MEMBERS),
          Map.entry(
              "allow.everyone.if.no.acl.found",
              "ACLs are disabled (authorizer.class.name), so all operations are allowed"),
          Map.entry(
              "broker.id",
              "the broker keeps the ID from node.id or its existing data directory; remove"
                  + " broker.id, or start with an empty data directory to apply it"),
          Map.entry("log.dir", "log.dirs takes precedence"),
          Map.entry("host.name", "listeners takes precedence"),
          Map.entry("port", "listeners takes precedence"),
          Map.entry("advertised.host.name", "advertised.listeners takes precedence"),
          Map.entry("advertised.port", "advertised.listeners takes precedence"),
          Map.entry(JaasFile.KEY, "no listener uses SASL"),
          Map.entry("offsets.topic.replication.factor", INTERNAL_TOPICS),
          Map.entry("transaction.state.log.replication.factor", INTERNAL_TOPICS),
          Map.entry("transaction.state.log.min.isr", INTERNAL_TOPICS),
          Map.entry(
              "auto.leader.rebalance.enable",
              "use balance.enable=false to disable automatic leader balancing"),
          Map.entry(
              "log.cleaner.enable", "topics with cleanup.policy=compact are always compacted"),
          Map.entry("client.quota.callback.class", "only Kafka's built-in quotas are supported"),
          Map.entry("controller.quota.window.num", "quota.window.num applies to all quotas"),
          Map.entry(
              "controller.quota.window.size.seconds",
              "quota.window.size.seconds applies to all quotas"),
          Map.entry("quota.producer.default", DEFAULT_QUOTAS),
          Map.entry("quota.consumer.default", DEFAULT_QUOTAS),
          Map.entry(
              "group.share.assignors",
              "every member of a share group is assigned all partitions of its topics"),
          Map.entry("group.share.enable", "the feature share.version enables share groups"),
          Map.entry("remote.log.storage.system.enable", NOT_TIERED),
          Map.entry("metric.reporters", "metrics are served at /metrics on the console port"),
          Map.entry(
              "kafka.metrics.reporters", "metrics are served at /metrics on the console port"));

  private final KafkaSettings kafka = new KafkaSettings();
  private final TreeMap<String, List<String>> byAdvice = new TreeMap<>();

  /**
   * @param rest the settings that no other component has read
   */
  UnusedSettings(Map<String, String> rest, List<KafkaListeners.Listener> listeners)
      throws ConfigException {
    var protective = new RejectedSettings(listeners);
    List<String> rejected = new ArrayList<>();
    for (Map.Entry<String, String> setting : new TreeMap<>(rest).entrySet()) {
      String key = setting.getKey();
      if (isListenerSetting(key) || kafka.isDefault(key, setting.getValue())) {
        continue;
      }
      if (protective.isRejected(key, setting.getValue())) {
        rejected.add(key);
      } else {
        byAdvice.computeIfAbsent(advice(key), _ -> new ArrayList<>()).add(key);
      }
    }
    if (!rejected.isEmpty()) {
      throw new ConfigException(protective.rejection(rejected));
    }
  }

  /** Returns whether {@link KafkaListeners} reads and validates this setting. */
  private static boolean isListenerSetting(String key) {
    return key.equals("listener.security.protocol.map")
        || key.equals("inter.broker.listener.name")
        || key.equals("security.inter.broker.protocol");
  }

  private String advice(String key) {
    String known = ADVICE.get(key);
    if (known != null) {
      return known;
    }
    if (TuningKeys.KEYS.settings().stream().anyMatch(it -> it.key().equals(key))) {
      return NOT_NEEDED;
    }
    Optional<String> reason =
        Settings.find(Scope.BROKER, key)
            .or(() -> Settings.find(Scope.NODE, key))
            .flatMap(Setting::noEffect);
    if (reason.isPresent()) {
      return reason.get();
    }
    if (RejectedSettings.isForClients(key)) {
      return "client setting, not used by the broker";
    }
    if (Settings.find(Scope.BROKER, key).isPresent()) {
      return key.startsWith(Setting.LISTENER_PREFIX)
          ? "this broker has no such listener"
          : "dynamic setting; set it at runtime with " + DURE + " config set broker all KEY=VALUE";
    }
    if (kafka.has(key) || key.startsWith("zookeeper.")) {
      return NOT_NEEDED;
    }
    return similar(kafka, key)
        .map(name -> "unknown setting; did you mean " + name + "?")
        .orElse("unknown setting");
  }

  /** Returns the lines to log. Keys with the same advice share a line. */
  List<String> lines() {
    return byAdvice.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  /**
   * Returns the setting with the most similar name, if {@code key} is neither a Dure nor a Kafka
   * setting.
   */
  static Optional<String> similar(String key) {
    return isDureSetting(key) ? Optional.empty() : similar(new KafkaSettings(), key);
  }

  private static Optional<String> similar(KafkaSettings kafka, String key) {
    if (kafka.has(key) || ADVICE.containsKey(key) || isDureSetting(key)) {
      return Optional.empty();
    }
    Optional<String> topicSynonym =
        Settings.find(Scope.TOPIC, key).flatMap(Setting::synonym).map(Setting::key);
    if (topicSynonym.isPresent()) {
      return topicSynonym;
    }
    Set<String> names = new HashSet<>(kafka.names());
    Settings.of(Scope.NODE).forEach(setting -> names.add(setting.key()));
    Settings.of(Scope.BROKER).forEach(setting -> names.add(setting.key()));
    return SimilarName.of(key, names);
  }

  private static boolean isDureSetting(String key) {
    return Settings.find(Scope.NODE, key).isPresent()
        || Settings.find(Scope.BROKER, key).isPresent();
  }
}
