package io.dure.config;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.base.GeneratedPage;
import io.dure.config.Setting.Trait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that {@code docs/reference/configuration.md} matches the setting declarations. */
class ConfigurationPageTest {

  private static final String INTRODUCTION =
      """
      # Settings

      `./dev docs` generates this page from the `config` package.

      Specify broker settings with `./dure start -c key=value`, or in a [properties file](#kafka-configuration-files) with `--config`.
      An unknown `-c` name that resembles a known one is rejected as a typo. `listener.name.NAME.KEY` applies a TLS or SASL
      setting to one listener.

      Broker settings are read at startup. Those marked *per broker* can also be changed at runtime, for one broker or for all,
      and those marked *cluster-wide* only for all. A *runtime only* setting has no effect at startup.
      """;
  private static final String TOPICS =
      """
      A topic's own value takes precedence over the broker synonym, which is the value set at runtime for this broker, at runtime
      for all brokers, or at startup, in this order. `min.insync.replicas` and `durability` cannot be changed for one broker.
      At startup, brokers also accept `log.retention.minutes`, `log.retention.hours` and `log.roll.hours`.

      """;
  private static final String TUNING =
      """
      These settings tune components of Kafka that Dure does not have. They can be changed at runtime, and have no effect:
      %s.
      """;
  private static final String KAFKA_FILES =
      """

      ## Kafka configuration files

      `--config` accepts Kafka's `server.properties`. Like `--command-config` files, it is read as Java properties in UTF-8, with
      trimmed values. Settings for the broker's identity, cluster, directory, addresses or secrets are applied or rejected. Any
      other setting without effect is reported at startup, unless it has Kafka's default.

      | Setting | Behavior |
      |---|---|
      | `broker.id` | An alias for `node.id`; both must be equal. |
      | `log.dir`, `host.name`, `port`, `advertised.host.name`, `advertised.port` | Used if the newer settings are absent. |
      | `cordoned.log.dirs`, several `log.dirs`, a separate `metadata.log.dir` | Rejected. |
      | `advertised.listeners` | An empty host means the machine's name. `0.0.0.0` is rejected. |
      | No `listeners` | The broker listens on 127.0.0.1:9092, whereas Kafka uses all interfaces. |
      | `controller.quorum.voters`, `process.roles` | The voters form a cluster, which the other brokers join. `cluster` and `join` take precedence. |
      | `zookeeper.connect` | Starts a single broker. Rejected without `cluster` or `join` if the file [indicates several](../deploy/containers.md#compose-files-for-kafka). |
      | `config.providers` | The environment, file and directory providers are supported. An unresolved reference is rejected. |
      | `java.security.auth.login.config`, also as a system property | Its `LISTENER.KafkaServer` or `KafkaServer` section applies to mechanisms without `sasl.jaas.config`. |
      | A size, count or interval out of range | The nearest valid value is used, with a warning. Invalid IDs, partition counts and replication factors are rejected. |
      | Policies, and TLS, SASL or ACL settings that would have no effect | Rejected. |
      """;

  @Test
  void pageMatchesDeclarations() throws IOException {
    GeneratedPage.check("docs/reference/configuration.md", page());
  }

  @Test
  void numberOfStartupSettingsIsBounded() {
    List<Setting<?>> exempt = new ArrayList<>(TlsKeys.KEYS.settings());
    exempt.remove(TlsKeys.ALLOW_PLAINTEXT);
    exempt.addAll(SaslKeys.KEYS.settings());
    exempt.addAll(OAuthKeys.KEYS.settings());
    exempt.addAll(ShareKeys.KEYS.settings());
    Collections.addAll(
        exempt,
        SecurityKeys.AUTHORIZER,
        SecurityKeys.SUPER_USERS,
        SecurityKeys.ALLOW_EVERYONE,
        NetworkKeys.MAX_CONNECTIONS_PER_IP,
        NetworkKeys.MAX_CONNECTIONS_OVERRIDES,
        NetworkKeys.CONNECTION_RATE,
        NetworkKeys.RECEIVE_BUFFER_BYTES,
        NetworkKeys.QUOTA_SAMPLES,
        NetworkKeys.QUOTA_SAMPLE_SECONDS);
    exempt.addAll(StreamsKeys.BROKER_KEYS.settings()); // all are Kafka's
    exempt.addAll(BackupKeys.KEYS.settings()); // only a cluster with a backup needs them
    // These two correspond to environment variables of Kafka's container images.
    Collections.addAll(exempt, NodeKeys.CREATE_TOPICS, NodeKeys.CREATE_USERS);
    // Kafka's TLS settings again, with the prefix that Confluent's serializers use.
    Settings.STARTUP.stream()
        .filter(setting -> setting.key().startsWith("schema.registry.ssl."))
        .forEach(exempt::add);
    assertThat(Settings.STARTUP)
        .filteredOn(setting -> !exempt.contains(setting))
        .hasSizeLessThanOrEqualTo(72);
  }

  private static String page() {
    var page = new StringBuilder(INTRODUCTION);
    for (Section section : Settings.SECTIONS) {
      Scope scope = section.settings().getLast().scope();
      page.append("\n## %s\n\n%s".formatted(section.title(), introduction(scope)));
      if (section.equals(TuningKeys.KEYS)) {
        page.append(TUNING.formatted(names(section.settings())));
        continue;
      }
      page.append("| Setting | Default | Values | Description |\n|---|---|---|---|\n");
      List<Setting<?>> registryTls = new ArrayList<>();
      for (Setting<?> setting : section.settings()) {
        if (setting.key().startsWith("schema.registry.ssl.")) {
          registryTls.add(setting);
        } else if (!setting.is(Trait.INTERNAL) && !Settings.TOPIC_DEFAULTS.contains(setting)) {
          page.append(
              "| `%s` | %s | %s | %s%s |\n"
                  .formatted(
                      setting.key(),
                      defaultValue(setting),
                      allowed(setting.type()),
                      setting.text(),
                      updateOrSynonym(setting)));
        }
      }
      if (!registryTls.isEmpty()) {
        page.append("\nKafka's client settings for TLS apply to the registry as ")
            .append(names(registryTls))
            .append(".\n");
      }
    }
    return page.append(KAFKA_FILES).toString();
  }

  private static String names(List<Setting<?>> settings) {
    return settings.stream().map(it -> "`" + it.key() + "`").collect(joining(",\n"));
  }

  private static String introduction(Scope scope) {
    return switch (scope) {
      case NODE, BROKER -> "";
      case TOPIC -> TOPICS;
      case GROUP, CLIENT_METRICS ->
          "Set these with `dure config set %s NAME KEY=VALUE`.\n\n"
              .formatted(scope == Scope.GROUP ? "group" : "client-metrics");
    };
  }

  private static String defaultValue(Setting<?> setting) {
    if (setting.equals(NetworkKeys.LOOPS)) {
      return "half the number of processors, at most one per 32 MiB of heap";
    }
    String value = setting.defaultValue();
    if (value.equals(Long.toString(Long.MAX_VALUE))) {
      return "no limit";
    }
    return value.isEmpty() ? "" : "`" + value + "`";
  }

  private static String allowed(ValueType<?> type) {
    return type.range()
        .replace("true or false", "boolean")
        .replace("any string", "string")
        .replaceFirst(
            "^(-?\\d+) to (%d|%d|%d)$"
                .formatted(Integer.MAX_VALUE, Long.MAX_VALUE / 2, Long.MAX_VALUE),
            "≥ $1")
        .replaceFirst(" to %d$".formatted(Long.MAX_VALUE), " or more");
  }

  private static String updateOrSynonym(Setting<?> setting) {
    return switch (setting.scope()) {
      case NODE -> "";
      case BROKER ->
          " *%s%s.*"
              .formatted(
                  setting.is(Trait.CLUSTER_WIDE) ? "Cluster-wide" : "Per broker",
                  setting.is(Trait.RUNTIME_ONLY) ? ", runtime only" : "");
      case TOPIC, GROUP, CLIENT_METRICS ->
          setting.synonym().map(it -> " Synonym: `" + it.key() + "`.").orElse("");
    };
  }
}
