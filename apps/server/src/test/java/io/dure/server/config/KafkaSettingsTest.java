package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.CoordinatorKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.config.SecurityKeys;
import io.dure.security.Authorizer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that Apache Kafka's configuration files can start a broker, unless they require
 * unsupported security features.
 */
class KafkaSettingsTest {
  private static final Path FILES = Path.of("src/test/resources/kafka-config");

  @Test
  void kafkaSampleFilesAreAccepted() throws ConfigException {
    assertThat(file("server").get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("0.0.0.0", 9092));
    assertThat(file("server").get(NodeKeys.ADVERTISED_LISTENERS))
        .isEqualTo(new Endpoint("localhost", 9092));
    assertThat(file("broker").get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("localhost", 9092));
    assertThat(file("controller").get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("0.0.0.0", 9093));
    assertThat(file("controller").get(NodeKeys.ADVERTISED_LISTENERS))
        .isEqualTo(new Endpoint("localhost", 9093));
  }

  @Test
  void settingsWithoutEffectAreReportedOnceWithAdvice() throws ConfigException {
    List<String> notices = file("server").notices();

    assertThat(notices)
        .anyMatch(line -> line.contains("offsets.topic.replication.factor"))
        .noneMatch(line -> line.contains("controller.")) // applied
        .noneMatch(line -> line.contains("num.io.threads")); // Kafka's default
    for (String key : IgnoredKeys.of(file("server"))) {
      assertThat(notices).filteredOn(line -> line.contains(key)).as(key).hasSize(1);
    }
  }

  @Test
  void declaredSettingsWithoutEffectAreReportedWithTheirReason() throws ConfigException {
    Map<String, String> file =
        Map.of(
            "log.flush.interval.ms",
            "5",
            "group.share.assignment.interval.ms",
            "5",
            "unclean.leader.election.enable",
            "false");

    assertThat(Config.of(file).notices())
        .satisfiesExactly(
            line ->
                assertThat(line)
                    .contains("no effect: group.share.assignment.interval.ms: every member"),
            line ->
                assertThat(line)
                    .contains("no effect: log.flush.interval.ms: the durability setting"));
  }

  @Test
  @Tag("slow")
  void everyKafkaDefaultIsAccepted() throws ConfigException {
    var kafka = new KafkaSettings();
    var all = new TreeMap<String, String>();
    List<String> rejected = new ArrayList<>();
    for (String key : kafka.names()) {
      kafka.defaultOf(key).ifPresent(value -> all.put(key, value));
    }
    for (Map.Entry<String, String> one : all.entrySet()) {
      try {
        assertThat(Config.of(Map.of(one.getKey(), one.getValue())).notices())
            .as(one.toString())
            .isEmpty();
      } catch (ConfigException e) {
        rejected.add(e.getMessage());
      }
    }

    assertThat(rejected).isEmpty();
    assertThat(all).hasSizeGreaterThan(250);
    assertThat(Config.of(all).notices()).isEmpty();
  }

  @Test
  void minusOneIsAcceptedAsNoLimit() throws ConfigException {
    Config config =
        Config.of(Map.of("connections.max.idle.ms", "-1", "queued.max.request.bytes", "-1"));

    assertThat(config.get(NetworkKeys.CONNECTIONS_MAX_IDLE_MS)).isEqualTo(Long.MAX_VALUE);
    assertThat(config.get(NetworkKeys.QUEUED_REQUEST_BYTES)).isEqualTo(-1);
  }

  @Test
  void minimumHeartbeatIntervalRaisesDefault() throws ConfigException {
    Config config = Config.of(Map.of("group.consumer.min.heartbeat.interval.ms", "5000"));

    assertThat(config.get(CoordinatorKeys.CONSUMER_HEARTBEAT_MS)).isEqualTo(5000);
    assertThat(config.textOf(CoordinatorKeys.CONSUMER_HEARTBEAT_MS)).isEqualTo("5000");
    assertThat(config.isGiven(CoordinatorKeys.CONSUMER_HEARTBEAT_MS)).isFalse();
  }

  @Test
  void standardAuthorizerEnablesAcls() throws ConfigException {
    assertThat(Config.of(Map.of()).authorizer()).isEmpty();

    Config config =
        Config.of(
            Map.of(
                "authorizer.class.name",
                "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
                "super.users",
                "User:admin; User:CN=broker-1,O=Example;",
                "allow.everyone.if.no.acl.found",
                "true"));

    assertThat(config.notices()).isEmpty();
    assertThat(config.authorizer())
        .contains(new Authorizer(Set.of("User:admin", "User:CN=broker-1,O=Example"), true));
  }

  @Test
  void customAuthorizersAndUntypedPrincipalsAreRejected() {
    assertThatThrownBy(() -> Config.of(Map.of("authorizer.class.name", "com.example.Mine")))
        .hasMessageContaining("custom classes")
        .hasMessageContaining("StandardAuthorizer");
    assertThatThrownBy(() ->
            Config.of(
                Map.of(
                    "authorizer.class.name",
                    SecurityKeys.STANDARD_AUTHORIZER,
                    "super.users",
                    "admin")))
        .hasMessageContaining("write it as User:admin");
  }

  private static Config file(String name) throws ConfigException {
    String path = FILES.resolve(name + ".properties").toString();
    return Config.of(Arguments.settings(List.of("--config", path), Map.of()));
  }
}
