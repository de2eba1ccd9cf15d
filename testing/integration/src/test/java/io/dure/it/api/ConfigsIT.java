package io.dure.it.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.it.fixture.ClusterFork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.clients.admin.FeatureMetadata;
import org.apache.kafka.clients.admin.FeatureUpdate;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.UpdateFeaturesOptions;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests dynamic configuration changes in a running cluster with an unmodified client. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ConfigsIT {
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private ClusterFork cluster;
  private Admin admin;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = ClusterFork.start(3, directory);
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
  }

  @AfterAll
  void stop() {
    admin.close(Duration.ofSeconds(5));
    cluster.close();
  }

  private void alter(ConfigResource resource, OpType type, String key, String value)
      throws Exception {
    var op = new AlterConfigOp(new ConfigEntry(key, value), type);
    admin.incrementalAlterConfigs(Map.of(resource, List.of(op))).all().get(30, TimeUnit.SECONDS);
  }

  private ConfigEntry entry(ConfigResource resource, String key) throws Exception {
    return admin
        .describeConfigs(List.of(resource))
        .all()
        .get(30, TimeUnit.SECONDS)
        .get(resource)
        .get(key);
  }

  @Test
  void minInsyncReplicasAboveTheReplicationFactorAcceptsWritesAndUnsetIsTheMajority()
      throws Exception {
    String key = "min.insync.replicas";
    var single = new NewTopic("single", 1, (short) 1).configs(Map.of(key, "2"));
    var created = admin.createTopics(List.of(single, new NewTopic("triple", 1, (short) 3)));
    var triple = new ConfigResource(ConfigResource.Type.TOPIC, "triple");

    assertThat(created.config("single").get().get(key).value()).isEqualTo("2");
    assertThat(
            List.of(
                created.config("triple").get(),
                admin.describeConfigs(List.of(triple)).all().get().get(triple)))
        .map(config -> config.get(key))
        .allMatch(entry -> entry.value().equals("2") && entry.isDefault());
    try (var producer =
        new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
            new ByteArraySerializer(),
            new ByteArraySerializer())) {
      assertThat(producer.send(new ProducerRecord<>("single", new byte[1])).get().offset())
          .isZero();
    }
  }

  @Test
  void brokerDescribesItsIdAndRolesAsKafkaDoes() throws Exception {
    var broker = new ConfigResource(ConfigResource.Type.BROKER, "2");

    var config = admin.describeConfigs(List.of(broker)).all().get().get(broker);

    assertThat(config.entries())
        .map(entry -> entry.name() + "=" + entry.value())
        .contains(
            "broker.id=2", "process.roles=broker,controller", "offsets.topic.replication.factor=3");
  }

  @Test
  void clusterWideLimitAppliesImmediatelyAndCanBeRemoved() throws Exception {
    admin
        .createTopics(List.of(new NewTopic("sized", 3, (short) 3)))
        .all()
        .get(30, TimeUnit.SECONDS);
    var topic = new ConfigResource(ConfigResource.Type.TOPIC, "sized");
    Map<String, Object> config =
        Map.of("bootstrap.servers", cluster.bootstrap(), "delivery.timeout.ms", "120000");
    try (var producer =
        new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer())) {
      alter(ALL_BROKERS, OpType.SET, "message.max.bytes", "2000");
      Awaitility.await().until(() -> entry(topic, "max.message.bytes").value().equals("2000"));
      assertThat(entry(topic, "max.message.bytes").source())
          .isEqualTo(ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG);
      assertThatThrownBy(() -> send(producer)).hasCauseInstanceOf(RecordTooLargeException.class);

      alter(topic, OpType.SET, "max.message.bytes", "50000");
      send(producer);
      alter(topic, OpType.DELETE, "max.message.bytes", "");
      alter(ALL_BROKERS, OpType.DELETE, "message.max.bytes", "");
      Awaitility.await().until(() -> entry(topic, "max.message.bytes").isDefault());
      send(producer);
    }
  }

  private static void send(KafkaProducer<byte[], byte[]> producer) throws Exception {
    var record = new ProducerRecord<byte[], byte[]>("sized", 0, null, new byte[10_000]);
    Awaitility.await()
        .ignoreExceptionsMatching(e -> !(e.getCause() instanceof RecordTooLargeException))
        .until(() -> producer.send(record).get(60, TimeUnit.SECONDS).hasOffset());
  }

  private boolean isReachable(int broker) {
    Map<String, Object> config =
        Map.of(
            "bootstrap.servers",
            cluster.address(broker),
            "default.api.timeout.ms",
            "1000",
            "request.timeout.ms",
            "500");
    try (Admin other = Admin.create(config)) {
      return !other.describeCluster().nodes().get(5, TimeUnit.SECONDS).isEmpty();
    } catch (Exception _) {
      return false;
    }
  }

  @Test
  void maxConnectionsCanBeChangedAtRuntime() throws Exception {
    var third = new ConfigResource(ConfigResource.Type.BROKER, "3");
    assertThat(isReachable(3)).isTrue();

    alter(third, OpType.SET, "max.connections", "0");
    Awaitility.await().until(() -> !isReachable(3));
    assertThat(isReachable(2)).isTrue();

    alter(third, OpType.DELETE, "max.connections", "");
    Awaitility.await().until(() -> isReachable(3));
  }

  @Test
  void invalidValueIsRejectedWithReason() {
    assertThatThrownBy(() -> alter(ALL_BROKERS, OpType.SET, "log.retention.ms", "soon"))
        .isInstanceOf(ExecutionException.class)
        .hasCauseInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("Not a number of type LONG");
  }

  @Test
  void featureLevelsAreDescribedAndUpdatesAreValidated() throws Exception {
    FeatureMetadata features = admin.describeFeatures().featureMetadata().get(30, TimeUnit.SECONDS);
    assertThat(features.finalizedFeatures().get("transaction.version").maxVersionLevel())
        .isEqualTo((short) 2);
    var up = new FeatureUpdate((short) 9, FeatureUpdate.UpgradeType.UPGRADE);

    assertThatThrownBy(() ->
            admin
                .updateFeatures(Map.of("group.version", up), new UpdateFeaturesOptions())
                .all()
                .get(30, TimeUnit.SECONDS))
        .hasMessageContaining("only supports versions 0-1");
  }
}
