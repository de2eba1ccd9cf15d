package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.config.NodeKeys;
import io.dure.net.login.LoginSettings;
import io.dure.net.login.Mechanism;
import io.dure.server.directory.MetaProperties;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies that settings for identity, membership, the data directory, addresses and secrets are
 * never ignored.
 */
class OperatorSettingsTest {
  @TempDir Path directory;

  /**
   * Builds a configuration. Uppercase lines are environment variables, lines that start with dashes
   * are options, and the remaining lines form the configuration file.
   */
  private Config config(String... lines) throws Exception {
    var variables = new HashMap<String, String>();
    var file = new StringBuilder();
    List<String> args = new ArrayList<>(List.of("--env", "--default", "log.dirs=" + data()));
    for (String line : lines) {
      if (line.startsWith("--")) {
        args.add(line);
      } else if (Character.isUpperCase(line.charAt(0))) {
        variables.put(line.split("=", 2)[0], line.split("=", 2)[1]);
      } else {
        file.append(line).append('\n');
      }
    }
    args.add("--config=" + Files.writeString(directory.resolve("server.properties"), file));
    return Config.of(Arguments.settings(args, variables));
  }

  private Path data() {
    return directory.resolve("data");
  }

  private void existingData(int node, String voters) throws Exception {
    Files.writeString(
        Files.createDirectories(data()).resolve(MetaProperties.NAME),
        "version=1\nnode.id=%d\nvoters=%s\nmembers=\n".formatted(node, voters));
  }

  // ---- identity and membership

  @Test
  void brokerIdSetsNodeIdUnlessOptionOverridesIt() throws Exception {
    assertThat(config("broker.id=7").get(NodeKeys.NODE_ID)).isEqualTo(7);
    assertThat(config("broker.id=7", "node.id=7").notices()).isEmpty();
    assertThat(config("broker.id=7", "--node=2").get(NodeKeys.NODE_ID)).isEqualTo(2);
    assertThatThrownBy(() -> config("broker.id=seven")).hasMessageContaining("broker.id=seven");
  }

  @Test
  void singleBrokerThatIgnoredBrokerIdContinuesWithAWarning() throws Exception {
    existingData(1, "1");
    Config config = config("broker.id=7");
    assertThat(config.isGiven(NodeKeys.NODE_ID)).isFalse();
    assertThat(config.notices()).anyMatch(line -> line.contains("broker.id: the broker keeps"));
  }

  @Test
  void clusterMemberWithDifferentBrokerIdIsRejectedWithHint() throws Exception {
    existingData(1, "1,2,3");
    assertThatThrownBy(() -> config("broker.id=0")).hasMessageContaining("Set broker.id=1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "default.replication.factor=2",
        "transaction.state.log.replication.factor=3",
        "KAFKA_CREATE_TOPICS=orders:1:2"
      })
  void zooKeeperClusterIsRejectedUnlessItsMembersAreKnown(String evidence) throws Exception {
    assertThatThrownBy(() -> config("zookeeper.connect=zk:2181", evidence))
        .hasMessageContaining("requires several brokers");
    config("zookeeper.connect=zk:2181", evidence, "join=127.0.0.1:1");
    existingData(1, "1,2,3");
    config("zookeeper.connect=zk:2181", evidence);
  }

  @Test
  void newBrokerThatAppearsToHaveZooKeeperPeersIsRejected() throws Exception {
    List<String> cases =
        List.of(
            "KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_BROKER_ID=2",
            "zookeeper.connect=zk:2181 min.insync.replicas=2",
            "zookeeper.connect=zk:2181 broker.id=3 offsets.topic.replication.factor=1",
            "KAFKA_CFG_ZOOKEEPER_CONNECT=zk1:12181,zk2:22181,zk3:32181/kafka KAFKA_BROKER_ID=1",
            "KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092",
            "KAFKA_ZOOKEEPER_CONNECT=zk:2181 KAFKA_CONFLUENT_SUPPORT_METRICS_ENABLE=false");
    for (String lines : cases) {
      assertThatThrownBy(() -> config(lines.split(" ")), lines)
          .hasMessageContaining("DURE_CLUSTER");
      config((lines + " join=127.0.0.1:1").split(" "));
    }
    existingData(1, "1"); // an earlier release has started it
    for (String lines : cases) {
      config(lines.split(" "));
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KAFKA_BROKER_ID=1 KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1",
        "KAFKA_BROKER_ID=0 KAFKA_LISTENERS=PLAINTEXT://:9092",
        "ALLOW_PLAINTEXT_LISTENER=yes"
      })
  void singleBrokerWithZooKeeperStarts(String lines) throws Exception {
    String common =
        " KAFKA_ZOOKEEPER_CONNECT=zk:2181/a,b KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092";
    assertThat(IgnoredKeys.of(config((lines + common).split(" ")))).contains("zookeeper.connect");
  }

  // ---- data

  @Test
  void logDirsOverridesLogDirWhichOverridesDefault() throws Exception {
    assertThat(config("log.dir=/a", "log.dirs=").get(NodeKeys.LOG_DIRS)).isEqualTo("/a");
    assertThat(config("KAFKA_LOG_DIR=/a", "log.dirs=/b").get(NodeKeys.LOG_DIRS)).isEqualTo("/b");
    assertThat(config("log.dir=/a", "metadata.log.dir=/a/").notices()).isEmpty();
    assertThatThrownBy(() -> config("log.dir=/a,/b")).hasMessageContaining("one data directory");
    assertThatThrownBy(() -> config("cordoned.log.dirs=*")).hasMessageContaining("decommission");
  }

  @Test
  void dataInTheDefaultDirectoryIsNotAbandoned() throws Exception {
    existingData(1, "1");
    Path volume = directory.resolve("volume");
    for (String key : List.of("log.dir=", "log.dirs=")) {
      assertThatThrownBy(() -> config(key + volume)).hasMessageContaining("--data " + data());
      assertThat(config(key + volume, "--data=" + volume).get(NodeKeys.LOG_DIRS))
          .isEqualTo(volume.toString());
    }
    Files.move(data(), volume);
    assertThat(config("log.dir=" + volume).get(NodeKeys.LOG_DIRS)).isEqualTo(volume.toString());
  }

  // ---- addresses

  @Test
  void advertisedAddressUnreachableOnDefaultListenerIsReported() throws Exception {
    assertThat(config("advertised.listeners=PLAINTEXT://kafka.example:9092").notices())
        .anyMatch(line -> line.contains("cannot reach the advertised address kafka.example:9092"));
    assertThat(config("advertised.host.name=kafka.example").notices()).hasSize(1);
    assertThat(config("advertised.listeners=PLAINTEXT://localhost:9092").notices()).isEmpty();
  }

  @Test
  void portAloneKeepsTheDefaultInterface() throws Exception {
    assertThat(config("port=9095").get(NodeKeys.LISTENERS))
        .isEqualTo(new Endpoint("127.0.0.1", 9095));
    assertThat(config("port=9095", "listeners=h:1").notices())
        .anyMatch(line -> line.contains("port: listeners takes precedence"));
  }

  @Test
  void listenersAreDerivedOnlyIfNoneIsGiven() throws Exception {
    String advertised = "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://[2001:db8::1]:29092";
    assertThat(config(advertised).get(NodeKeys.LISTENERS))
        .isEqualTo(new Endpoint("0.0.0.0", 29092));
    assertThat(config(advertised, "listeners=h:1").get(NodeKeys.LISTENERS).port()).isEqualTo(1);
    assertThat(config(advertised, "--default=listeners=PLAINTEXT://h:2").get(NodeKeys.LISTENERS))
        .isEqualTo(new Endpoint("h", 2));
    assertThatThrownBy(() -> config("listeners=")).hasMessageContaining("at least one listener");
  }

  // ---- security

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KAFKA_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___512",
        "KAFKA_LISTENER_NAME_SASL___PLAINTEXT_SCRAM__SHA__512",
        "DURE_LISTENER_NAME_SASL__PLAINTEXT_SCRAM___SHA___512",
        "DURE_LISTENER_NAME_SASL___PLAINTEXT_SCRAM__SHA__512",
        "KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_SCRAM-SHA-512"
      })
  void allSpellingsOfListenerAndMechanismAreAccepted(String prefix) throws Exception {
    assertThat(
            logins(config("listeners=SASL_PLAINTEXT://:1", prefix + "_SASL_JAAS_CONFIG=x")).jaas())
        .isEqualTo(Map.of(Mechanism.SCRAM_SHA_512, "x"));
  }

  @Test
  void emptyVariableTurnsHostNameVerificationOff() throws Exception {
    Config config = config("listeners=SSL://:1", "KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM=");
    assertThat(config.listeners().getFirst().tls().orElseThrow().ssl())
        .containsEntry("ssl.endpoint.identification.algorithm", "");
  }

  @Test
  void settingsCanBeScopedToMechanism() throws Exception {
    String prefix = "listener.name.sasl_ssl.oauthbearer.";
    LoginSettings logins =
        logins(
            config(
                "listeners=SASL_SSL://:1",
                "sasl.enabled.mechanisms=OAUTHBEARER,PLAIN",
                "sasl.oauthbearer.expected.issuer=general",
                prefix + "sasl.oauthbearer.jwks.endpoint.url=file:///keys",
                prefix + "sasl.oauthbearer.expected.issuer=own",
                prefix + "sasl.oauthbearer.expected.audience=kafka",
                prefix + "connections.max.reauth.ms=60000"));
    assertThat(logins.tokens())
        .containsEntry("sasl.oauthbearer.expected.issuer", "own")
        .containsEntry("sasl.oauthbearer.jwks.endpoint.url", "file:///keys");
    assertThat(logins.maxSessionMs()).isEqualTo(60_000);
  }

  private static LoginSettings logins(Config config) {
    return config.listeners().getFirst().logins().orElseThrow();
  }

  @Test
  void errorMessageReflectsConfiguredListeners() {
    assertThatThrownBy(() -> config("listeners=SSL://:1", "ssl.keystore.locaton=/a"))
        .hasMessageContaining("did you mean ssl.keystore.location?")
        .hasMessageNotContaining("TLS requires");
    assertThatThrownBy(() -> config("listeners=SSL://:1", "listener.name.a.ssl.key.password=x"))
        .hasMessageContaining("No listener is named A; the listeners are SSL");
    assertThatThrownBy(() -> config("security.protocol=SSL"))
        .hasMessageContaining("no listener uses this protocol");
  }

  @Test
  void userWithoutPasswordGetsNoDefaultPassword() {
    assertThatThrownBy(() -> config("listeners=SASL_PLAINTEXT://:1", "KAFKA_CLIENT_USERS=ann"))
        .hasMessageContaining("there is no default password");
  }

  @Test
  void syntaxErrorInAJaasFileDoesNotShowItsContent() throws Exception {
    Path file =
        Files.writeString(directory.resolve("jaas"), "KafkaServer { a required b=c hidden; };");
    assertThatThrownBy(() -> config("listeners=SASL_PLAINTEXT://:1", JaasFile.KEY + "=" + file))
        .hasMessageContaining("invalid syntax")
        .hasMessageNotContaining("hidden");
  }

  @Test
  void jaasFileInAnotherEncodingIsRejectedWithTheCause() throws Exception {
    String text =
        "KafkaServer { org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"é\"; };";
    for (byte[] bytes :
        List.of(
            text.getBytes(StandardCharsets.ISO_8859_1),
            text.getBytes(StandardCharsets.UTF_16),
            ("\ufeff" + text).getBytes(StandardCharsets.UTF_8))) {
      Path file = Files.write(directory.resolve("jaas"), bytes);

      assertThatThrownBy(() -> config("listeners=SASL_PLAINTEXT://:1", JaasFile.KEY + "=" + file))
          .hasMessageContaining("must be UTF-8 without a byte order mark");
    }
  }

  // ---- others

  @Test
  void onlyValuesValidInKafkaAreClamped() throws Exception {
    assertThat(config("group.initial.rebalance.delay.ms=120000").notices())
        .anyMatch(line -> line.endsWith("using 60000"));
    for (String invalid :
        List.of("message.max.bytes=-5", "message.max.bytes=3000000000", "num.partitions=20000")) {
      assertThatThrownBy(() -> config(invalid)).hasMessageContaining("out of range");
    }
  }

  @Test
  void malformedTopicListIsRejected() {
    assertThatThrownBy(() -> config("KAFKA_CREATE_TOPICS=a:1:1,b:2"))
        .hasMessageContaining("cannot parse \"b:2\"");
  }
}
