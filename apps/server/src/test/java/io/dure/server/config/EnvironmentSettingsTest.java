package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.config.ConfigException;
import io.dure.config.NodeKeys;
import io.dure.config.StorageKeys;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the environment variables used in Compose files for Kafka's container images. */
class EnvironmentSettingsTest {
  private static Config config(Map<String, String> variables, String... args) throws Exception {
    return Config.of(Arguments.settings(all(args), variables));
  }

  private static List<String> all(String... args) {
    var all = new java.util.ArrayList<>(List.of("--env"));
    all.addAll(List.of(args));
    return all;
  }

  /**
   * Returns the variables from the apache/kafka example with three combined broker and controller
   * nodes.
   */
  private static Map<String, String> apache(int node) {
    var variables = new HashMap<String, String>();
    variables.put("KAFKA_NODE_ID", "" + node);
    variables.put("KAFKA_PROCESS_ROLES", "broker,controller");
    variables.put(
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP",
        "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT");
    variables.put("KAFKA_CONTROLLER_QUORUM_VOTERS", "1@kafka-1:9093,2@kafka-2:9093,3@kafka-3:9093");
    variables.put(
        "KAFKA_LISTENERS", "PLAINTEXT://:19092,CONTROLLER://:9093,PLAINTEXT_HOST://:9092");
    variables.put("KAFKA_INTER_BROKER_LISTENER_NAME", "PLAINTEXT");
    variables.put(
        "KAFKA_ADVERTISED_LISTENERS",
        "PLAINTEXT://kafka-%d:19092,PLAINTEXT_HOST://localhost:%d9092".formatted(node, node + 1));
    variables.put("KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER");
    variables.put("CLUSTER_ID", "4L6g3nShT-eMCtK--X86sw");
    variables.put("KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1");
    variables.put("KAFKA_HEAP_OPTS", "-Xmx1G");
    variables.put("PATH", "/usr/bin");
    return variables;
  }

  @Test
  void apacheKafkaExampleFormsThreeBrokerCluster() throws Exception {
    Config config = config(apache(2));

    assertThat(config.get(NodeKeys.NODE_ID)).isEqualTo(2);
    assertThat(config.voters().orElseThrow().voters())
        .hasToString("[1@kafka-1:9093, 2@kafka-2:9093, 3@kafka-3:9093]");
    assertThat(config.notices()).noneMatch(notice -> notice.contains("unknown setting"));
  }

  @Test
  void bitnamiExampleFormsSingleBrokerCluster() throws Exception {
    Config config =
        config(
            Map.of(
                "KAFKA_CFG_NODE_ID", "0",
                "KAFKA_CFG_PROCESS_ROLES", "controller,broker",
                "KAFKA_CFG_LISTENERS", "PLAINTEXT://:9092,CONTROLLER://:9093",
                "KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP",
                    "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT",
                "KAFKA_CFG_CONTROLLER_QUORUM_VOTERS", "0@kafka:9093",
                "KAFKA_CFG_CONTROLLER_LISTENER_NAMES", "CONTROLLER",
                "KAFKA_CFG_AUTO_CREATE_TOPICS_ENABLE", "false",
                "KAFKA_KRAFT_CLUSTER_ID", "abcdefghijklmnopqrstuv",
                "ALLOW_PLAINTEXT_LISTENER", "yes"));

    assertThat(config.get(NodeKeys.NODE_ID)).isZero();
    assertThat(config.list(NodeKeys.CLUSTER)).isEmpty();
    assertThat(config.get(StorageKeys.AUTO_CREATE_TOPICS)).isFalse();
  }

  @Test
  void optionsOverrideDureVariablesWhichOverrideKafkaVariables() throws Exception {
    Map<String, String> variables =
        Map.of("DURE_NUM_PARTITIONS", "5", "KAFKA_NUM_PARTITIONS", "7", "DURE_JVM_OPTS", "-Xmx1g");

    assertThat(config(variables).get(StorageKeys.NUM_PARTITIONS)).isEqualTo(5);
    assertThat(config(variables, "-c", "num.partitions=9").get(StorageKeys.NUM_PARTITIONS))
        .isEqualTo(9);
    assertThat(Arguments.settings(List.of("--listen", "127.0.0.1:0"), variables))
        .as("without --env")
        .containsOnlyKeys(NodeKeys.LISTENERS.key());
  }

  @Test
  void joinOptionOverridesControllerQuorumVoters() throws Exception {
    assertThat(config(apache(1), "--join", "other:9092").voters()).isEmpty();
  }

  @Test
  void dashesAndUnderscoresAreEscapedAsInKafkaImages() throws Exception {
    assertThat(EnvironmentSettings.read(Map.of("KAFKA_A_B__C___D", "x")))
        .containsOnly(Map.entry("a.b_c-d", "x"));
  }

  /** The images write {@code KEY=VALUE} to a file, which Kafka loads as properties. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "RULE:^CN=(\\\\w+)\\\\.example$/$1/,DEFAULT",
        "Module required \\\n  username=\"admin\" \\\r\n  password=\"one\";",
        "Module required \\ username=\"a\\\\\"b\";",
        "-----BEGIN-----\\nAAAA\\n-----END-----",
        "\\u00e9\\t\\w",
        "=a:#b!",
        "a \\\n#b",
        "ends with \\"
      })
  void kafkaVariablesAreReadAsValuesOfAPropertiesFile(String value) throws Exception {
    var file = new Properties();
    file.load(new StringReader("a=" + value));

    assertThat(EnvironmentSettings.read(Map.of("KAFKA_A", value))).isEqualTo(file);
    assertThat(EnvironmentSettings.read(Map.of("KAFKA_CFG_A", value))).isEqualTo(file);
    assertThat(EnvironmentSettings.read(Map.of("DURE_A", value))).containsEntry("a", value);
  }

  @Test
  void lineWithoutBackslashNeitherEndsTheValueNorStartsAnotherSetting() throws Exception {
    assertThat(EnvironmentSettings.read(Map.of("KAFKA_A", "one\\\\\nb=two\r\n\n#three")))
        .containsOnly(Map.entry("a", "one\\\nb=two\n\n#three"));
  }

  @Test
  void malformedEscapeIsRejectedWithoutItsValue() {
    assertThatThrownBy(() -> EnvironmentSettings.read(Map.of("KAFKA_A", "secret\\user")))
        .hasMessageContainingAll("KAFKA_A", "backslash")
        .hasMessageNotContaining("secret");
  }

  @Test
  void passwordFileOfAnImageIsReadLikeAVariable(@TempDir Path root) throws Exception {
    Path secrets = Files.createDirectories(root.resolve("etc/kafka/secrets"));
    Files.writeString(secrets.resolve("key"), "a\\\\b\n");
    var settings = new HashMap<String, String>();

    new ImageVariables(
            Map.of(ImageVariables.ROOT, root.toString(), "KAFKA_SSL_KEY_CREDENTIALS", "key"))
        .addSecrets(settings);

    assertThat(settings).containsEntry("ssl.key.password", "a\\b");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "kafka.security.authorizer.AclAuthorizer",
        "kafka.security.auth.SimpleAclAuthorizer"
      })
  void formerNamesOfKafkasAuthorizerEnableAcls(String name) throws Exception {
    assertThat(config(Map.of("KAFKA_AUTHORIZER_CLASS_NAME", name)).authorizer()).isPresent();
  }

  @Test
  void firstBrokerOfAZooKeeperComposeFileIsRejected() {
    Map<String, String> variables =
        Map.of(
            "KAFKA_BROKER_ID", "1",
            "KAFKA_ZOOKEEPER_CONNECT", "zk1:12181,zk2:22181,zk3:32181",
            "KAFKA_ADVERTISED_LISTENERS", "PLAINTEXT://kafka-1:19092");

    assertThatThrownBy(() -> config(variables)).hasMessageContaining("DURE_CLUSTER");
  }

  @Test
  void kubernetesServiceVariablesAreIgnored() throws Exception {
    assertThat(
            EnvironmentSettings.read(
                Map.of(
                    "KAFKA_PORT", "tcp://10.0.0.7:9092",
                    "KAFKA_PORT_9092_TCP_ADDR", "10.0.0.7",
                    "KAFKA_BROKERS_SERVICE_HOST", "10.0.0.7",
                    "DURE_SERVICE_PORT_CONSOLE", "9080")))
        .isEmpty();
  }

  @Test
  void passwordsWithoutSaslListenerAreRejected() {
    Map<String, String> variables =
        Map.of("KAFKA_CLIENT_USERS", "billing", "KAFKA_CLIENT_PASSWORDS", "secret");

    assertThatThrownBy(() -> config(variables))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("KAFKA_CLIENT_PASSWORDS, KAFKA_CLIENT_USERS")
        .hasMessageNotContaining("secret");
  }
}
