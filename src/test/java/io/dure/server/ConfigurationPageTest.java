package io.dure.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.metadata.BrokerKeys;
import io.dure.metadata.ClientMetricsKeys;
import io.dure.metadata.ConfigKey;
import io.dure.metadata.GroupKeys;
import io.dure.metadata.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import org.junit.jupiter.api.Test;

/** {@code docs/configuration.md} must match the declarations of the settings. */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("docs/configuration.md");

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
    assertThat(Settings.ALL)
        .filteredOn(setting -> !TlsServerSettings.OF_KAFKA.contains(setting))
        .filteredOn(setting -> !AuthorizerServerSettings.OF_KAFKA.contains(setting))
        .filteredOn(setting -> !LoginServerSettings.OF_KAFKA.contains(setting))
        .filteredOn(setting -> !TokenServerSettings.OF_KAFKA.contains(setting))
        .filteredOn(setting -> !QuotaServerSettings.OF_KAFKA.contains(setting))
        // These two stand for variables of Kafka's images.
        .filteredOn(setting -> !setting.equals(InitialTopics.SETTING))
        .filteredOn(setting -> !setting.equals(InitialUsers.SETTING))
        .hasSizeLessThanOrEqualTo(64);
  }

  private static String page() {
    var page = new StringBuilder();
    page.append(
        """
        # Settings

        Made from the declarations in the code by `ConfigurationPageTest`.

        ## Of a node, at its start

        `./dure start -c key=value`, or in a file with `--config`. Besides these, every default of topics' settings below may be
        given (also as `log.retention.minutes`, `log.retention.hours`, `log.roll.hours`).

        Settings for TLS and SASL may be given for one listener: `listener.name.NAME.KEY`. A name that is given with `-c` and closely
        resembles a setting's name is rejected. See also [Files written for Kafka](#files-written-for-kafka).

        | key | default | allowed | |
        |---|---|---|---|
        """);
    for (Setting<?> setting : Settings.ALL) {
      String value = setting == Settings.LOOPS ? "half the processors" : setting.defaultValue();
      page.append(
          "| `%s` | %s | %s | %s |%n"
              .formatted(setting.key(), code(value), setting.range(), setting.text()));
    }
    page.append(KAFKA_FILES);
    section(
        page,
        "Of brokers, while they run",
        "`kafka-configs --entity-type brokers`, for one or (`--entity-default`) all;"
            + " `min.insync.replicas` only for all.",
        BrokerKeys.all());
    section(
        page,
        "Of topics",
        "In force is the topic's own value, else the broker's, else that of all brokers, else what"
            + " the node was started with, else the default.",
        TopicSettings.all());
    section(page, "Of groups", "`kafka-configs --entity-type groups`.", GroupKeys.all());
    section(
        page,
        "Of subscriptions to clients' metrics",
        "`kafka-configs --entity-type client-metrics`. What clients push is seen in the console.",
        ClientMetricsKeys.all());
    return page.toString();
  }

  private static void section(
      StringBuilder page, String title, String text, Collection<ConfigKey> keys) {
    page.append(
        "%n## %s%n%n%s%n%n| key | default | allowed | |%n|---|---|---|---|%n"
            .formatted(title, text));
    for (ConfigKey key : keys) {
      page.append(
          "| `%s` | %s | %s | %s |%n"
              .formatted(
                  key.name(), code(key.defaultValue()), allowed(key.kind()), key.documentation()));
    }
  }

  private static String code(String value) {
    return value.isEmpty() ? "" : "`" + value + "`";
  }

  private static String allowed(ConfigKey.Kind kind) {
    return switch (kind) {
      case ConfigKey.Kind.Flag _ -> "true or false";
      case ConfigKey.Kind.OneOf one -> "one of " + String.join(", ", one.choices());
      case ConfigKey.Kind.Whole whole ->
          whole.max() == Long.MAX_VALUE || whole.max() == Integer.MAX_VALUE
              ? "from " + whole.min()
              : whole.min() + " to " + whole.max();
      case ConfigKey.Kind.Fraction fraction -> fraction.min() + " to " + fraction.max();
      case ConfigKey.Kind.ListOf list ->
          list.choices().isEmpty() ? "a list" : "a list of " + String.join(", ", list.choices());
    };
  }
}
