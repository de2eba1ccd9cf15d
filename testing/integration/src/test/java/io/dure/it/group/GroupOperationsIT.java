package io.dure.it.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.ClusterFork;
import io.dure.it.fixture.DureProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Tests offsets as data, open transactions, the lag diagnosis and the audit log as commands. */
@Tag("soak")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupOperationsIT {
  private ClusterFork cluster;
  private Admin admin;

  @BeforeAll
  void startBroker(@TempDir Path directory) {
    cluster = ClusterFork.start(1, directory);
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
  }

  @AfterAll
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  private DureProcess.Result run(String input, String line) throws Exception {
    return DureProcess.run(cluster.bootstrap(), input, line.split(" ", -1));
  }

  private String dure(String line) throws Exception {
    DureProcess.Result result = run("", line);
    assertThat(result.status()).as(result.errors()).isZero();
    return result.out();
  }

  private KafkaProducer<String, String> producer(Map<String, Object> more) {
    var settings = new HashMap<>(more);
    settings.put("bootstrap.servers", cluster.bootstrap());
    return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
  }

  /** Creates two partitions with five records each, which are 30 hours old. */
  private void createTopic(String topic) throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    long timeMs = System.currentTimeMillis() - Duration.ofHours(30).toMillis();
    try (var producer = producer(Map.of())) {
      for (int i = 0; i < 10; i++) {
        producer.send(new ProducerRecord<>(topic, i % 2, timeMs, "k", "v")).get();
      }
    }
  }

  private void commit(String group, String topic, long offset) throws Exception {
    var offsets = Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset));
    admin.alterConsumerGroupOffsets(group, offsets).all().get();
  }

  private long stableEnd(String topic) throws Exception {
    var partition = new TopicPartition(topic, 0);
    var committed = new ListOffsetsOptions(IsolationLevel.READ_COMMITTED);
    return admin
        .listOffsets(Map.of(partition, OffsetSpec.latest()), committed)
        .partitionResult(partition)
        .get()
        .offset();
  }

  @Test
  void offsetsAreSavedShiftedCopiedDeletedAndRestored() throws Exception {
    createTopic("t");
    commit("a", "t", 2);
    assertThat(dure("group export a")).isEqualTo("t,0,2\n");

    assertThat(run("", "group reset a --shift-by -3").errors())
        .contains("offset -1 is out of range for t-0");
    dure("group reset b --from-group a --create");
    assertThat(dure("group export a b")).isEqualTo("a,t,0,0\nb,t,0,0\n");

    String file = "a,t,0,4\na,t,1,9\nb,t,0,1\n";
    var rejected = run(file, "group reset a --from-file -");
    assertThat(rejected.status()).isEqualTo(1);
    assertThat(rejected.errors())
        .contains("offset 9 is out of range for t-1", "--clamp", "group b");
    assertThat(run(file, "group reset a --from-file - --clamp").out())
        .contains("group reset --offsets=t:0=0,1=none ");
    assertThat(dure("group export a")).isEqualTo("t,0,4\nt,1,5\n");
    dure("group reset a --offsets=t:0=0,1=none");
    assertThat(dure("group export a")).isEqualTo("t,0,0\n");

    dure("group reset a --delete-offsets --topic t");
    assertThat(run("", "group export a").status()).isEqualTo(1);
    dure("group reset a --undo");
    assertThat(dure("group export a")).isEqualTo("t,0,0\n");
  }

  @Test
  void partitionWithoutAnOffsetIsReported() throws Exception {
    createTopic("shop");
    commit("partial", "shop", 2);

    assertThat(dure("group describe partial"))
        .contains("lag at least 3 (unknown for 1 partition)", "shop-1");
    assertThat(run("", "group reset partial --shift-by 1").errors()).contains("shop-1");
  }

  @Test
  void onlyAResetToAPositionCreatesAGroupUnasked() throws Exception {
    createTopic("typo");

    var rejected = run("typo,0,1\n", "group reset bil --from-file -");
    assertThat(rejected.status()).isEqualTo(1);
    assertThat(rejected.errors()).contains("does not exist", "--create");
    assertThat(run("", "group reset bil --topic typo --to 1").errors())
        .contains("creates bil anyway");
  }

  @Test
  void resetThatChangesNothingOffersNoUndo() throws Exception {
    createTopic("same");
    commit("same", "same", 2);

    assertThat(dure("group reset same --shift-by 0"))
        .contains("No offset changed")
        .doesNotContain("To undo");
  }

  @Test
  void startupSynonymPointsToTheDynamicSetting() throws Exception {
    assertThat(run("", "config set broker all log.retention.hours=1").errors())
        .contains("only at startup; use log.retention.ms");
  }

  @Test
  void openTransactionIsDescribedAbortedAndAudited() throws Exception {
    createTopic("open");
    commit("waiting", "open", 5);
    try (var producer =
        producer(Map.of("transactional.id", "pay", "transaction.timeout.ms", 600_000))) {
      producer.initTransactions();
      producer.beginTransaction();
      producer.send(new ProducerRecord<>("open", 0, "k", "v")).get();
      commit("uncommitted", "open", 6);

      assertThat(dure("transaction list")).containsPattern("pay +\\d+ +Ongoing");
      assertThat(dure("transaction describe pay")).containsPattern("open-0 +5 +waiting\n");
      assertThat(run("", "transaction abort pay").errors()).contains("--yes");
      assertThat(stableEnd("open")).isEqualTo(5);
      dure("transaction abort pay --yes");

      assertThat(stableEnd("open")).isEqualTo(7);
      assertThatThrownBy(producer::commitTransaction).isInstanceOf(KafkaException.class);
    }
    assertThat(dure("audit --resource pay --since 1h").lines().skip(1))
        .singleElement()
        .asString()
        .contains("dure-cli", "aborted the open transaction of transactional ID pay");
    assertThat(dure("audit --resource pay --until 1h -o json")).contains("\"entries\":[]");
  }

  @Test
  void stuckGroupIsDiagnosedAndIdleGroupIsNoFinding() throws Exception {
    createTopic("old");
    commit("idle", "old", 1);
    commit("stuck", "old", 1);
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "group.id",
            "stuck",
            "enable.auto.commit",
            false);
    try (var member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of("old"));
      await()
          .pollInSameThread()
          .atMost(Duration.ofMinutes(1))
          .until(() -> !member.poll(Duration.ofMillis(100)).isEmpty());
      assertThat(dure("group describe stuck")).contains("far behind");

      await()
          .pollInterval(Duration.ofSeconds(20))
          .atMost(Duration.ofMinutes(3))
          .until(() -> dure("group describe stuck").contains("stuck on partition old-0"));

      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(run("", "doctor").out())
                  .contains("Group stuck has been stuck on partition old-0")
                  .doesNotContain("idle"));
    }
  }
}
