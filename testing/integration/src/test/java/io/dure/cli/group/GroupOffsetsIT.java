package io.dure.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.dure.admin.Position;
import io.dure.it.fixture.ClusterFork;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests reset and undo against a broker. Each test has a topic with three records in each of two
 * partitions, and a group that has committed an offset only for the first partition.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class GroupOffsetsIT {
  private static final OffsetAndMetadata ORIGINAL = new OffsetAndMetadata(1, " 메모=a\n");

  private final List<String> warnings = new ArrayList<>();
  private ClusterFork cluster;
  private Admin admin;
  private ResetHistory history;
  private String topic;
  private String group;

  @BeforeAll
  void startOneBroker(@TempDir Path directory) {
    cluster = ClusterFork.start(1, directory);
    admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrap()));
  }

  @AfterAll
  void stopCluster() {
    admin.close();
    cluster.close();
  }

  @BeforeEach
  void createTopicAndGroup(TestInfo test, @TempDir Path state) throws Exception {
    topic = test.getTestMethod().orElseThrow().getName();
    group = "../" + topic;
    history = new ResetHistory(state, "cluster", group);
    warnings.clear();
    createTopic();
    admin.alterConsumerGroupOffsets(group, Map.of(partition(0), ORIGINAL)).all().get();
  }

  @Test
  void undoRestoresOffsetsAndMetadataAndRemovesNewOffsets() throws Exception {
    reset(new Position.Latest());
    assertThat(committed().values()).extracting(OffsetAndMetadata::offset).containsExactly(3L, 3L);

    undo();

    assertThat(committed()).isEqualTo(Map.of(partition(0), ORIGINAL));
    assertThat(history.read()).isEmpty();
  }

  @Test
  void repeatedResetKeepsTheOriginalOffsets() throws Exception {
    reset(new Position.Latest());
    reset(new Position.Latest());

    undo();

    assertThat(committed()).isEqualTo(Map.of(partition(0), ORIGINAL));
  }

  @Test
  void rejectedResetKeepsTheEarlierReset() throws Exception {
    reset(new Position.Latest());
    var earlier = history.read();
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            cluster.bootstrap(),
            "group.id",
            group,
            "group.protocol",
            "consumer",
            "enable.auto.commit",
            false);
    try (var member =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      member.subscribe(List.of(topic));
      await()
          .pollInSameThread()
          .atMost(Duration.ofSeconds(60))
          .until(
              () -> member.poll(Duration.ofMillis(50)).isEmpty() && !member.assignment().isEmpty());

      assertThatThrownBy(() -> reset(new Position.Earliest()))
          .hasMessageContaining("active members");
    }

    assertThat(history.read()).isPresent().isEqualTo(earlier);
  }

  @Test
  void undoSkipsATopicThatWasCreatedAgain() throws Exception {
    reset(new Position.Latest());
    admin.deleteTopics(List.of(topic)).all().get();
    createTopic();

    assertThat(offsets().planUndo(history.read().orElseThrow()).resets()).isEmpty();
    assertThat(warnings).singleElement().asString().contains("was deleted after the reset");
  }

  @Test
  void resetWithoutAStateDirectoryWarnsAndCommits(@TempDir Path directory) throws Exception {
    history = new ResetHistory(Files.createFile(directory.resolve("file")), "cluster", group);

    reset(new Position.Earliest());

    assertThat(warnings).singleElement().asString().contains("cannot be undone");
    assertThat(committed().values()).extracting(OffsetAndMetadata::offset).containsExactly(0L, 0L);
  }

  private void createTopic() throws Exception {
    admin.createTopics(List.of(new NewTopic(topic, 2, (short) 1))).all().get();
    Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap());
    try (var producer =
        new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < 6; i++) {
        producer.send(new ProducerRecord<>(topic, i % 2, "key", "value")).get();
      }
    }
  }

  private TopicPartition partition(int index) {
    return new TopicPartition(topic, index);
  }

  private GroupOffsets offsets() throws Exception {
    return new GroupOffsets(admin, group, history, warnings::add);
  }

  private void reset(Position position) throws Exception {
    GroupOffsets offsets = offsets();
    offsets.reset(offsets.planReset(offsets.topics(), List.of(), position));
  }

  private void undo() throws Exception {
    GroupOffsets offsets = offsets();
    offsets.undo(offsets.planUndo(history.read().orElseThrow()));
  }

  private Map<TopicPartition, OffsetAndMetadata> committed() throws Exception {
    return admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata().get();
  }
}
