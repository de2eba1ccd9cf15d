package io.dure.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.base.Endpoint;
import io.dure.config.ConfigException;
import io.dure.config.CoordinatorKeys;
import io.dure.config.NetworkKeys;
import io.dure.config.NodeKeys;
import io.dure.config.Setting;
import io.dure.config.Settings;
import io.dure.config.StorageKeys;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the parsing and validation of settings, command-line options and defaults. */
class ConfigTest {
  @TempDir Path directory;

  @Test
  void connectionLimitsAreValidatedAtStartup() throws ConfigException {
    assertThatThrownBy(() -> config("-c", "max.connections.per.ip=0"))
        .hasMessageContaining("also set max.connections.per.ip.overrides");
    assertThatThrownBy(() -> config("-c", "max.connections.per.ip.overrides=gateway"))
        .hasMessageContaining("HOST:COUNT");
    String own = "listener.name.plaintext.max.connection.creation.rate";
    String other = "listener.name.other.max.connection.creation.rate";

    Config config = config("-c", own + "=5", "-c", other + "=5");

    assertThat(config.getOrDefault(NetworkKeys.CONNECTION_RATE.forListener("PLAINTEXT")))
        .isEqualTo(5);
    assertThat(IgnoredKeys.of(config)).containsExactly(other);
  }

  @Test
  void allSettingsHaveDefaults() throws ConfigException {
    Config config = config();

    assertThat(config.get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("127.0.0.1", 9092));
    assertThat(config.get(NodeKeys.LOG_DIRS)).isEqualTo("dure-data");
    assertThat(config.isGiven(NodeKeys.NODE_ID)).isFalse();
    assertThat(IgnoredKeys.of(config)).isEmpty();
  }

  @Test
  void assignorsAcceptKafkaClassNames() throws ConfigException {
    Config config =
        config(
            "-c",
            "group.consumer.assignors=range,"
                + " org.apache.kafka.coordinator.group.assignor.UniformAssignor");

    assertThat(config.get(CoordinatorKeys.CONSUMER_ASSIGNORS)).containsExactly("range", "uniform");
    assertThat(config().get(CoordinatorKeys.CONSUMER_ASSIGNORS))
        .containsExactly("uniform", "range");
    assertThat(IgnoredKeys.of(config)).isEmpty();
  }

  @Test
  void invalidGroupSettingsAreRejected() {
    assertRejected("group.consumer.assignors=com.example.Mine", "unknown assignor com.example");
    assertRejected("group.consumer.assignors=", "an assignor name is empty");
    assertRejected("group.consumer.assignors=range,range", "range is listed twice");
    assertRejected("group.consumer.migration.policy=both", "unknown value");
    assertRejected(
        "group.consumer.min.session.timeout.ms=50000",
        "must be at least group.consumer.min.session.timeout.ms (50000)");
    assertRejected(
        "group.consumer.max.heartbeat.interval.ms=900",
        "must be at least group.consumer.heartbeat.interval.ms (1000)");
    assertRejected(
        "group.consumer.session.timeout.ms=1000",
        "must be less than group.consumer.session.timeout.ms (1000)");
  }

  private void assertRejected(String setting, String reason) {
    assertThatThrownBy(() -> config("-c", setting)).hasMessageContaining(reason);
  }

  @Test
  void optionsMapToSettings() throws ConfigException {
    Config config =
        config(
            "--node",
            "3",
            "--listen=0.0.0.0:7000",
            "--advertise",
            "broker3:7000",
            "--data",
            "/tmp/x",
            "--cluster",
            "a:1, b:2",
            "--console",
            "off");

    assertThat(config.get(NodeKeys.NODE_ID)).isEqualTo(3);
    assertThat(config.get(NodeKeys.LISTENERS)).isEqualTo(new Endpoint("0.0.0.0", 7000));
    assertThat(config.get(NodeKeys.ADVERTISED_LISTENERS)).isEqualTo(new Endpoint("broker3", 7000));
    assertThat(config.list(NodeKeys.CLUSTER)).containsExactly("a:1", "b:2");
  }

  @Test
  void topicDefaultsAcceptKafkaTimeUnits() throws ConfigException {
    Config config =
        config(
            "-c",
            "log.retention.hours=2",
            "-c",
            "log.roll.hours=3",
            "-c",
            "log.roll.ms=7",
            "-c",
            "log.cleanup.policy=compact");

    assertThat(config.topicDefaults())
        .isEqualTo(
            Map.of(
                "log.retention.ms",
                "7200000",
                "log.roll.ms",
                "7",
                "log.cleanup.policy",
                "compact"));
    assertThat(IgnoredKeys.of(config)).isEmpty();
    assertThatThrownBy(() -> config("-c", "log.cleanup.policy=burn"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("compact, delete");
  }

  @Test
  void commandLineOverridesFile() throws Exception {
    Path file = directory.resolve("node.properties");
    Files.writeString(file, "num.partitions=4\nmessage.max.bytes = 2000\n# a comment\n");

    Config config = config("-c", "num.partitions=6", "--config", file.toString());

    assertThat(config.get(StorageKeys.NUM_PARTITIONS)).isEqualTo(6);
    assertThat(config.topicDefaults()).containsEntry("message.max.bytes", "2000");
  }

  @Test
  void unknownKeysAreAcceptedAndReported() throws ConfigException {
    assertThat(IgnoredKeys.of(config("-c", "log.cleaner.threads=2", "-c", "zookeeper.connect=x")))
        .containsExactly("log.cleaner.threads", "zookeeper.connect");
  }

  @Test
  void mistypedKeyIsRejectedOnCommandLineAndReportedInFile() throws Exception {
    assertThatThrownBy(() -> config("-c", "num.partitons=3"))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining("did you mean num.partitions?");
    assertThatThrownBy(() -> config("-c", "retention.ms=3"))
        .hasMessageContaining("did you mean log.retention.ms?");
    Path file = Files.writeString(directory.resolve("node.properties"), "num.partitons=3\n");
    assertThat(config("--config", file.toString()).notices())
        .containsExactly(
            "ignoring settings that have no effect: num.partitons: unknown setting; did you"
                + " mean num.partitions?");
  }

  @Test
  void multipleLogDirsAreRejectedUnlessCommaIsPartOfName() throws Exception {
    assertThatThrownBy(() -> config("-c", "log.dirs=/a,/b"))
        .hasMessageContaining("one data directory");
    Path odd = Files.createDirectory(directory.resolve("a,b"));
    assertThat(config("--data", odd.toString()).get(NodeKeys.LOG_DIRS)).isEqualTo(odd.toString());
  }

  @Test
  void invalidValueIsRejectedWithReasonAndRange() {
    assertThatThrownBy(() -> config("-c", "num.partitions=0"))
        .isInstanceOf(ConfigException.class)
        .hasMessage("num.partitions=0 is invalid: out of range; allowed: 1 to 10000");
    assertThatThrownBy(() -> config("-c", "num.partitions=many"))
        .hasMessageContaining("not an integer")
        .hasMessageContaining("1 to 10000");
    assertThatThrownBy(() -> config("-c", "auto.create.topics.enable=maybe"))
        .hasMessageContaining("true or false");
    assertThatThrownBy(() -> config("--listen", "9092")).hasMessageContaining("HOST:PORT");
    assertThatThrownBy(() -> config("--listen", "h:70000")).hasMessageContaining("65535");
  }

  @Test
  void invalidCommandLineIsRejected() {
    assertThatThrownBy(() -> config("--nodes", "3")).hasMessageContaining("unknown option --nodes");
    assertThatThrownBy(() -> config("--node")).hasMessageContaining("requires a value");
    assertThatThrownBy(() -> config("-c", "oops")).hasMessageContaining("key=value");
    assertThatThrownBy(() -> config("--config", "/does/not/exist"))
        .hasMessageContaining("cannot read");
    assertThatThrownBy(() -> config("--cluster", "a:1", "--join", "b:1"))
        .hasMessageContaining("mutually exclusive");
  }

  @Test
  void addressesAcceptKafkaSyntax() throws ConfigException {
    assertThat(config("-c", "listeners=PLAINTEXT://:9093").get(NodeKeys.LISTENERS))
        .isEqualTo(new Endpoint("0.0.0.0", 9093));
    assertThat(config("--listen", "[::1]:9093").get(NodeKeys.LISTENERS))
        .isEqualTo(new Endpoint("::1", 9093));
  }

  @Test
  void everySettingIsDocumentedAndHasValidDefault() throws ConfigException {
    var keys = new HashSet<String>();
    for (Setting<?> setting : Settings.STARTUP) {
      assertThat(keys.add(setting.key())).as(setting.key()).isTrue();
      assertThat(setting.text()).as(setting.key()).endsWith(".");
      if (!setting.defaultValue().isEmpty()) {
        setting.read(setting.defaultValue());
      }
    }
    assertThat(Arguments.help(List.of("--list-settings")).orElseThrow()).contains(keys);
  }

  private static Config config(String... args) throws ConfigException {
    Map<String, String> settings = Arguments.settings(List.of(args), Map.of());
    return Config.of(settings);
  }
}
