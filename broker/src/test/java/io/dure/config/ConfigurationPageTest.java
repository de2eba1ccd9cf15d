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

/** {@code docs/configuration.md} must match the declarations of the settings. */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../docs/configuration.md");

  private static final String INTRODUCTION =
      """
      # Settings

      Generated from the declarations in the package `config` by `ConfigurationPageTest`.

      Give broker settings with `./dure start -c key=value`, or in a file with `--config`; see also
      [Files written for Kafka](#files-written-for-kafka). A name that is given with `-c` and closely resembles a setting's name is
      rejected. Settings for TLS and SASL may be given for one listener: `listener.name.NAME.KEY`.

      | update | meaning |
      |---|---|
      | restart | read at startup |
      | per broker | can also be changed with `kafka-configs --entity-type brokers`, for one broker or (`--entity-default`) all |
      | cluster-wide | can also be changed with `kafka-configs`, but only for all brokers |
      | runtime only | has no effect if it is given at startup |
      """;
  private static final String TOPICS =
      """
      A topic without a value of its own uses the broker synonym: the value set at runtime for this broker, else the one set for all
      brokers, else the one given at startup, else the default. At runtime, brokers accept `min.insync.replicas` and `durability` only
      cluster-wide. At startup, they also accept `log.retention.minutes`, `log.retention.hours` and `log.roll.hours`.

      """;
  private static final String KAFKA_FILES =
      """

      ## Files written for Kafka

      `--config` reads Kafka's `server.properties`. A setting that decides identity, membership, the data directory, an address or a
      secret is applied or rejected. Any other setting without effect is reported once at the start, unless it has Kafka's default.

      | setting | effect |
      |---|---|
      | `broker.id` | `node.id`. The two must not differ |
      | `log.dir` | `log.dirs`, if that is not set |
      | `metadata.log.dir`, `cordoned.log.dirs`, several `log.dirs` | rejected, as a node has one data directory; `metadata.log.dir` may name that one |
      | `host.name`, `port` | the listener, if `listeners` is not set |
      | `advertised.host.name`, `advertised.port` | the advertised address, if `advertised.listeners` is not set |
      | `advertised.listeners` | an empty host is the machine's name; `0.0.0.0` is rejected |
      | no `listeners` | 127.0.0.1:9092, where Kafka listens on all interfaces; a warning if the advertised address does not lead there |
      | `controller.quorum.voters`, `process.roles` | the voters found one cluster, and the other nodes join it; `cluster` and `join` take precedence |
      | `zookeeper.connect` | a single broker starts. With a replication factor above 1 and neither `cluster` nor `join`, it is rejected |
      | `config.providers` | Kafka's providers for variables, files and directories, with their parameters. A reference without a value is rejected |
      | `java.security.auth.login.config`, also as a system property | a JAAS file, whose section `LISTENER.KafkaServer` or `KafkaServer` has the users of mechanisms without `sasl.jaas.config` |
      | a size, count or interval outside the allowed range | the nearest allowed value, with a warning. Ids and numbers of partitions and replicas are rejected instead |
      | security settings that would have no effect | rejected: `ssl.…` without a TLS listener, `sasl.…` without a SASL listener, `super.users` without an authorizer, policies |

      Files for brokers and for `--command-config` have the same format: Java properties in UTF-8, with comments in any encoding.
      Values are trimmed, and config providers work in both.

      Earlier releases ignored `broker.id`, `log.dir` and a container's mounted `server.properties`. A single broker whose data
      directory belongs to node 1 keeps that id in spite of `broker.id`, with a warning; a member of a cluster is rejected until
      `broker.id` matches its directory. If the configured directory has no data and the default one has, the start is rejected: move
      the data, or choose one of the two with `--data`.
      """;

  @Test
  void thePageMatchesTheDeclarations() throws IOException {
    String page = page();
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE)).as("./dev docs writes it anew").isEqualTo(page);
  }

  @Test
  void theNumberOfSettingsStaysSmall() {
    List<Setting<?>> exempt = new ArrayList<>(TlsKeys.KEYS.settings());
    exempt.remove(TlsKeys.ALLOW_PLAINTEXT);
    exempt.addAll(SaslKeys.KEYS.settings());
    exempt.addAll(OAuthKeys.KEYS.settings());
    Collections.addAll(
        exempt,
        SecurityKeys.AUTHORIZER,
        SecurityKeys.SUPER_USERS,
        SecurityKeys.ALLOW_EVERYONE,
        NetworkKeys.QUOTA_SAMPLES,
        NetworkKeys.QUOTA_SAMPLE_SECONDS);
    // These two stand for variables of Kafka's images.
    Collections.addAll(exempt, NodeKeys.CREATE_TOPICS, NodeKeys.CREATE_USERS);
    assertThat(Settings.STARTUP)
        .filteredOn(setting -> !exempt.contains(setting))
        .hasSizeLessThanOrEqualTo(64);
  }

  private static String page() {
    var page = new StringBuilder(INTRODUCTION);
    for (Section section : Settings.SECTIONS) {
      Scope scope = section.settings().getLast().scope();
      page.append("\n## %s\n\n%s".formatted(section.title(), introduction(scope)));
      String column = scope == Scope.NODE || scope == Scope.BROKER ? "update" : "broker synonym";
      page.append("| key | default | allowed | %s | description |\n".formatted(column));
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
      case GROUP -> "Set with `kafka-configs --entity-type groups`.\n\n";
      case CLIENT_METRICS ->
          "Set with `kafka-configs --entity-type client-metrics`. The console shows what clients"
              + " push.\n\n";
    };
  }

  private static String defaultValue(Setting<?> setting) {
    if (setting.equals(NetworkKeys.LOOPS)) {
      return "half the processors";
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
              .map(key -> key.equals(setting.key()) ? "same key" : "`" + key + "`")
              .orElse("");
    };
  }
}
