package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.ShareQueue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Writes the backup that {@link ReleasedBackupIT} restores. Run it once for each version of the
 * format, on the class path of the tests, with the new archive as its argument.
 */
final class BackupSampleData {
  static final TopicPartition EVENTS = new TopicPartition("events", 0);
  static final Map<String, String> FOREVER = Map.of("retention.ms", "-1");
  static final long TIME_MS = 1_700_000_000_000L;
  static final int KEYS = 5;
  static final int UPDATES = 100;
  static final ScramCredentialInfo CREDENTIAL =
      new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4_096);
  static final ClientQuotaEntity ALICE = new ClientQuotaEntity(Map.of("user", "alice"));
  static final ConfigResource BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");
  static final AclBinding ACL =
      new AclBinding(
          new ResourcePattern(ResourceType.TOPIC, "private-", PatternType.PREFIXED),
          new AccessControlEntry("User:alice", "*", AclOperation.READ, AclPermissionType.ALLOW));

  private BackupSampleData() {}

  static ClusterFork start(Path directory, String setting) {
    return ClusterFork.start(
        1,
        directory,
        setting,
        "backup.secret=sample passphrase",
        "log.cleaner.backoff.ms=100",
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
        "super.users=User:ANONYMOUS");
  }

  public static void main(String[] args) throws Exception {
    Path directory = Files.createTempDirectory("sample-backup");
    Path store = Files.createDirectory(directory.resolve("store"));
    try (ClusterFork cluster = start(directory, "backup.url=file://" + store);
        var client = new BackupClient(cluster);
        var queue = new ShareQueue(cluster.bootstrap(), "jobs");
        var producer = client.producer(Map.of("transactional.id", "app"))) {
      storeMetadata(client, queue);
      storeEvents(client);
      storeTable(client);
      queue.create("retention.ms=-1");
      queue.send("a", "b", "c");
      ShareQueue.accept(queue.consumer(), 3);
      queue.awaitCompleted(3);
      queue.send("d", "e");

      client.create("output", 2, FOREVER);
      producer.initTransactions();
      process(producer, "committed", 30);
      producer.commitTransaction();
      process(producer, "aborted", 40);
      producer.abortTransaction();
      process(producer, "open", 50);
      assertThat(client.verify(client.takePoint())).isEmpty();
    }
    var tar =
        new ProcessBuilder(
            "tar", "--owner=0", "--group=0", "-czf", args[0], "-C", directory.toString(), "store");
    assertThat(tar.inheritIO().start().waitFor()).isZero();
  }

  private static void storeMetadata(BackupClient client, ShareQueue queue) throws Exception {
    var user = new UserScramCredentialUpsertion("alice", CREDENTIAL, "sample password");
    client.admin().alterUserScramCredentials(List.of(user)).all().get();
    client.admin().createAcls(List.of(ACL)).all().get();
    var limit = List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 12_345.0));
    client.admin().alterClientQuotas(List.of(new ClientQuotaAlteration(ALICE, limit))).all().get();
    queue.configure(BROKERS, "message.max.bytes=2000000");
  }

  /** The first partition has two chunks, and starts within a batch. The second is empty. */
  private static void storeEvents(BackupClient client) throws Exception {
    client.create("events", 2, FOREVER);
    for (String codec : List.of("none", "zstd")) {
      int from = codec.equals("none") ? 0 : 50;
      try (var producer = client.producer(Map.of("compression.type", codec, "linger.ms", 500))) {
        for (int i = from; i < from + 50; i++) {
          var _ = producer.send(new ProducerRecord<>("events", 0, TIME_MS + i, "k", "v" + i));
        }
      }
      client.takePoint();
    }
    client.admin().deleteRecords(Map.of(EVENTS, RecordsToDelete.beforeOffset(20))).all().get();
    var position = Map.of(EVENTS, new OffsetAndMetadata(77, "note"));
    client.admin().alterConsumerGroupOffsets("reader", position).all().get();
  }

  static void storeTable(BackupClient client) throws Exception {
    client.create("table", 1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "500"));
    try (var producer = client.producer(Map.of("batch.size", 200))) {
      for (int i = 0; i < UPDATES; i++) {
        var _ =
            producer.send(new ProducerRecord<>("table", 0, TIME_MS + i, "k" + i % KEYS, "v" + i));
      }
    }
    BackupClient.eventually().until(() -> client.values("table").size() == KEYS);
  }

  @SuppressWarnings("removal") // a producer without a consumer has no other source of the metadata
  private static void process(KafkaProducer<String, String> producer, String value, long offset)
      throws Exception {
    producer.beginTransaction();
    for (int partition = 0; partition < 2; partition++) {
      producer.send(new ProducerRecord<>("output", partition, TIME_MS, "k", value)).get();
    }
    producer.sendOffsetsToTransaction(
        Map.of(EVENTS, new OffsetAndMetadata(offset)), new ConsumerGroupMetadata("app"));
  }
}
