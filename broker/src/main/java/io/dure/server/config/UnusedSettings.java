package io.dure.server.config;

import static io.dure.base.ProgramName.DURE;

import io.dure.base.SimilarName;
import io.dure.config.ConfigException;
import io.dure.config.Scope;
import io.dure.config.Setting;
import io.dure.config.Settings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Settings that were given and have no effect: other settings of Kafka, and mistyped ones. Settings
 * that would protect the cluster are refused; the others are reported once, with advice.
 */
final class UnusedSettings {
  private static final String MEMBERS =
      "name the founding members with cluster (--cluster), or members of a running cluster with"
          + " join (--join)";
  private static final String MEMBERS_GIVEN =
      "cluster (--cluster) or join (--join) takes precedence";
  private static final String NO_ROLES =
      "without a voter list, every node is broker and controller";
  private static final String OWN_TOPICS =
      "the cluster's own topics have three copies as soon as there are three brokers, and a"
          + " majority of them acknowledges";
  private static final String DEFAULT_QUOTAS =
      "quotas are set while the brokers run, those for everybody with"
          + " "
          + DURE
          + " quota set --user '*'";
  private static final String NOT_TIERED = "all records stay on the brokers' own disks";

  private static final Map<String, String> ADVICE =
      Map.ofEntries(
          Map.entry("process.roles", NO_ROLES),
          Map.entry("controller.listener.names", NO_ROLES),
          Map.entry("controller.quorum.voters", MEMBERS_GIVEN),
          Map.entry("controller.quorum.bootstrap.servers", MEMBERS_GIVEN),
          Map.entry(
              "zookeeper.connect",
              "brokers do not find each other through ZooKeeper; for a cluster of several, "
                  + MEMBERS),
          Map.entry(
              "allow.everyone.if.no.acl.found",
              "access lists are off (authorizer.class.name): everybody may do everything"),
          Map.entry(
              "broker.id",
              "the node keeps the id that node.id or its existing data directory specifies; remove"
                  + " broker.id, or start with an empty data directory to apply it"),
          Map.entry("log.dir", "log.dirs takes precedence"),
          Map.entry("host.name", "listeners takes precedence"),
          Map.entry("port", "listeners takes precedence"),
          Map.entry("advertised.host.name", "advertised.listeners takes precedence"),
          Map.entry("advertised.port", "advertised.listeners takes precedence"),
          Map.entry(JaasFile.KEY, "no listener uses SASL"),
          Map.entry("offsets.topic.replication.factor", OWN_TOPICS),
          Map.entry("transaction.state.log.replication.factor", OWN_TOPICS),
          Map.entry("transaction.state.log.min.isr", OWN_TOPICS),
          Map.entry(
              "auto.leader.rebalance.enable",
              "leaders stay where they are with balance.enable=false"),
          Map.entry(
              "log.cleaner.enable", "topics with cleanup.policy=compact are always compacted"),
          Map.entry("max.connections.per.ip", "max.connections limits all clients together"),
          Map.entry(
              "max.connections.per.ip.overrides", "max.connections limits all clients together"),
          Map.entry("max.connection.creation.rate", "max.connections limits all clients together"),
          Map.entry("client.quota.callback.class", "quotas are Kafka's own"),
          Map.entry("controller.quota.window.num", "quota.window.num is for every quota"),
          Map.entry(
              "controller.quota.window.size.seconds",
              "quota.window.size.seconds is for every quota"),
          Map.entry("quota.producer.default", DEFAULT_QUOTAS),
          Map.entry("quota.consumer.default", DEFAULT_QUOTAS),
          Map.entry("remote.log.storage.system.enable", NOT_TIERED),
          Map.entry("metric.reporters", "the console's port serves /metrics"),
          Map.entry("kafka.metrics.reporters", "the console's port serves /metrics"));

  private final KafkaSettings kafka = new KafkaSettings();
  private final List<String> keys = new ArrayList<>();
  private final TreeMap<String, List<String>> byAdvice = new TreeMap<>();

  /**
   * @param rest settings that no other part of the broker has read
   */
  UnusedSettings(Map<String, String> rest, List<KafkaListeners.Listener> listeners)
      throws ConfigException {
    var protective = new RefusedSettings(listeners);
    List<String> refused = new ArrayList<>();
    for (Map.Entry<String, String> setting : new TreeMap<>(rest).entrySet()) {
      String key = setting.getKey();
      if (isNamedElsewhere(key) || kafka.isDefault(key, setting.getValue())) {
        continue;
      }
      if (protective.has(key, setting.getValue())) {
        refused.add(key);
      } else {
        keys.add(key);
        byAdvice.computeIfAbsent(advice(key), _ -> new ArrayList<>()).add(key);
      }
    }
    if (!refused.isEmpty()) {
      throw new ConfigException(protective.refusal(refused));
    }
  }

  /** Settings that {@link KafkaListeners} reads and checks. */
  private static boolean isNamedElsewhere(String key) {
    return key.equals("listener.security.protocol.map")
        || key.equals("inter.broker.listener.name")
        || key.equals("security.inter.broker.protocol");
  }

  private String advice(String key) {
    String known = ADVICE.get(key);
    if (known != null) {
      return known;
    }
    if (RefusedSettings.isForClients(key)) {
      return "a client's setting, which a broker does not use";
    }
    if (Settings.find(Scope.BROKER, key).isPresent()) {
      return "set while brokers run: " + DURE + " config set broker all KEY=VALUE";
    }
    if (kafka.has(key) || key.startsWith("zookeeper.")) {
      return "nothing to do, this node manages without";
    }
    return similar(kafka, key)
        .map(name -> "not known; did you mean " + name + "?")
        .orElse("not known here");
  }

  /** The keys, sorted. */
  List<String> keys() {
    return keys;
  }

  /** Lines to log, one for all keys with the same advice. */
  List<String> lines() {
    return byAdvice.entrySet().stream()
        .map(each -> String.join(", ", each.getValue()) + ": " + each.getKey())
        .toList();
  }

  /** Returns the setting with the most similar name, if {@code key} is neither ours nor Kafka's. */
  static Optional<String> similar(String key) {
    return isOurs(key) ? Optional.empty() : similar(new KafkaSettings(), key);
  }

  private static Optional<String> similar(KafkaSettings kafka, String key) {
    if (kafka.has(key) || ADVICE.containsKey(key) || isOurs(key)) {
      return Optional.empty();
    }
    Optional<String> ofTopics =
        Settings.find(Scope.TOPIC, key).flatMap(Setting::synonym).map(Setting::key);
    if (ofTopics.isPresent()) {
      return ofTopics;
    }
    Set<String> names = new HashSet<>(kafka.names());
    Settings.of(Scope.NODE).forEach(setting -> names.add(setting.key()));
    Settings.of(Scope.BROKER).forEach(setting -> names.add(setting.key()));
    return SimilarName.of(key, names);
  }

  private static boolean isOurs(String key) {
    return Settings.find(Scope.NODE, key).isPresent()
        || Settings.find(Scope.BROKER, key).isPresent();
  }
}
