package io.dure.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.config.Setting.Trait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Verifies that {@code docs/configuration.md} matches the setting declarations. */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../docs/configuration.md");

  private static final String INTRODUCTION =
      """
      # Settings

      This page is generated from the declarations in the `config` package by `ConfigurationPageTest`.

      Specify broker settings with `./dure start -c key=value`, or in a properties file with `--config` (see
      [Kafka configuration files](#kafka-configuration-files)). To catch typos, the broker rejects an unknown `-c` setting whose name
      closely resembles a known one. To apply a TLS or SASL setting to a single listener, use the form `listener.name.NAME.KEY`.

      The update mode of a broker setting determines how it can be changed:

      | Update mode | Meaning |
      |---|---|
      | restart | The setting is read at startup. A change requires a restart. |
      | per broker | The setting can also be changed at runtime with `kafka-configs --entity-type brokers`, for one broker or, with `--entity-default`, for all brokers. |
      | cluster-wide | The setting can also be changed at runtime with `kafka-configs`, but only for all brokers. |
      | runtime only | The setting has no effect if it is specified at startup. |
      """;
  private static final String TOPICS =
      """
      If a topic does not override a setting, the value of the broker synonym applies. The order of precedence is:

      1. The value set at runtime for this broker.
      2. The value set at runtime for all brokers.
      3. The value specified at startup.
      4. The default.

      At runtime, the broker defaults for `min.insync.replicas` and `durability` can only be changed cluster-wide. At startup, brokers
      also accept `log.retention.minutes`, `log.retention.hours` and `log.roll.hours`.

      """;
  private static final String KAFKA_FILES =
      """

      ## Kafka configuration files

      `--config` accepts Kafka's `server.properties`. Settings that determine the broker's identity, cluster membership, data directory,
      addresses or secrets are either applied or rejected. Any other setting that has no effect is reported once at startup, unless it
      is set to Kafka's default.

      | Setting | Behavior |
      |---|---|
      | `broker.id` | An alias for `node.id`. If both are set, they must be equal. |
      | `log.dir` | Used if `log.dirs` is not set. |
      | `metadata.log.dir`, `cordoned.log.dirs`, multiple `log.dirs` | Rejected, because a broker has one data directory. `metadata.log.dir` is accepted if it refers to that directory. |
      | `host.name`, `port` | Define the listener if `listeners` is not set. |
      | `advertised.host.name`, `advertised.port` | Define the advertised address if `advertised.listeners` is not set. |
      | `advertised.listeners` | An empty host is replaced by the machine's host name. `0.0.0.0` is rejected. |
      | `listeners` is not set | The broker listens on 127.0.0.1:9092, whereas Kafka listens on all interfaces. A warning is logged if the advertised address does not reach this listener. |
      | `controller.quorum.voters`, `process.roles` | The voters form a cluster, and the other brokers join it. `cluster` and `join` take precedence. |
      | `zookeeper.connect` | The broker starts as a single-broker cluster. The setting is rejected if the configuration [indicates several brokers](install.md#compose-files-for-kafka) and neither `cluster` nor `join` is set. |
      | `config.providers` | Kafka's environment variable, file and directory providers are supported, including their parameters. A reference that cannot be resolved is rejected. |
      | `java.security.auth.login.config`, also as a system property | The path of a JAAS file. Its `LISTENER.KafkaServer` or `KafkaServer` section defines the users for mechanisms that have no `sasl.jaas.config`. |
      | A size, count or interval outside the valid range | The nearest valid value is used, and a warning is logged. Invalid IDs, partition counts and replication factors are rejected instead. |
      | Security settings that would have no effect | Rejected. This applies to `ssl.…` without a TLS listener, `sasl.…` without a SASL listener, `super.users` without an authorizer, and policies. |

      Broker configuration files and `--command-config` files use the same format: Java properties in UTF-8. Comments may use any
      encoding. Values are trimmed, and config providers are supported in both kinds of file.

      Earlier releases ignored `broker.id`, `log.dir` and a `server.properties` file mounted into a container. This affects upgrades:

      - A single broker whose data directory belongs to broker 1 keeps that ID regardless of `broker.id`, and logs a warning.
      - A member of a multi-broker cluster does not start until `broker.id` matches its data directory.
      - If the configured directory contains no data but the default directory does, the broker does not start. Move the data, or
        select one of the two directories with `--data`.
      """;

  @Test
  void pageMatchesDeclarations() throws IOException {
    String page = page();
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE)).as("run ./dev docs to regenerate the page").isEqualTo(page);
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
        NetworkKeys.QUOTA_SAMPLES,
        NetworkKeys.QUOTA_SAMPLE_SECONDS);
    // These two correspond to environment variables of Kafka's container images.
    Collections.addAll(exempt, NodeKeys.CREATE_TOPICS, NodeKeys.CREATE_USERS);
    // Kafka's TLS settings again, with the prefix that Confluent's serializers use.
    Settings.STARTUP.stream()
        .filter(setting -> setting.key().startsWith("schema.registry.ssl."))
        .forEach(exempt::add);
    assertThat(Settings.STARTUP)
        .filteredOn(setting -> !exempt.contains(setting))
        .hasSizeLessThanOrEqualTo(68);
  }

  private static String page() {
    var page = new StringBuilder(INTRODUCTION);
    for (Section section : Settings.SECTIONS) {
      Scope scope = section.settings().getLast().scope();
      page.append("\n## %s\n\n%s".formatted(section.title(), introduction(scope)));
      String column =
          scope == Scope.NODE || scope == Scope.BROKER ? "Update mode" : "Broker synonym";
      page.append("| Setting | Default | Valid values | %s | Description |\n".formatted(column));
      page.append("|---|---|---|---|---|\n");
      for (Setting<?> setting : section.settings()) {
        if (!setting.is(Trait.INTERNAL) && !Settings.TOPIC_DEFAULTS.contains(setting)) {
          page.append(
              "| `%s` | %s | %s | %s | %s |\n"
                  .formatted(
                      setting.key(),
                      defaultValue(setting),
                      allowed(setting.type()),
                      updateOrSynonym(setting),
                      setting.text()));
        }
      }
    }
    return page.append(KAFKA_FILES).toString();
  }

  private static String introduction(Scope scope) {
    return switch (scope) {
      case NODE, BROKER -> "";
      case TOPIC -> TOPICS;
      case GROUP ->
          "Use `kafka-configs --entity-type groups` to override these settings for a group.\n\n";
      case CLIENT_METRICS ->
          "Use `kafka-configs --entity-type client-metrics` to configure a subscription. The"
              + " console shows the metrics that clients push.\n\n";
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
        .replaceFirst(" to (%d|%d)$".formatted(Integer.MAX_VALUE, Long.MAX_VALUE), " or more");
  }

  private static String updateOrSynonym(Setting<?> setting) {
    return switch (setting.scope()) {
      case NODE -> "restart";
      case BROKER ->
          (setting.is(Trait.CLUSTER_WIDE) ? "cluster-wide" : "per broker")
              + (setting.is(Trait.RUNTIME_ONLY) ? ", runtime only" : "");
      case TOPIC, GROUP, CLIENT_METRICS ->
          setting
              .synonym()
              .map(Setting::key)
              .map(key -> key.equals(setting.key()) ? "same name" : "`" + key + "`")
              .orElse("");
    };
  }
}
