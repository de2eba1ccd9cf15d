package io.dure.it.release;

import static org.assertj.core.api.Assertions.assertThat;

import io.dure.cli.client.DureAdmin;
import io.dure.it.fixture.DureProcess;
import io.dure.it.fixture.SecureFork;
import io.dure.it.fixture.ShareQueue;
import io.dure.rpc.AdminRequest.ListDeletedTopics;
import io.dure.rpc.AdminRequest.RestoreTopic;
import io.dure.rpc.MirrorAdminRequest.DescribeMirrors;
import io.dure.rpc.MirrorReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The data that releases since e10bb8d3 store in addition to {@link NewerSampleData}: the state of
 * a share group, a deleted topic, and a mirror. None of it expires.
 */
final class FeatureSampleData {
  private static final String QUEUE = "jobs";
  private static final String DELETED = "deleted";
  private static final String MIRRORED = "mirrored";
  private static final long CENTURY_MS = 100 * 365 * 86_400_000L;

  private FeatureSampleData() {}

  /**
   * Stores the data. The mirror is paused, so that no test connects to the address of its source.
   *
   * @param source the address of another cluster
   */
  static void store(String bootstrap, String source) throws Exception {
    try (var queue = new ShareQueue(bootstrap, QUEUE)) {
      queue.create("retention.ms=-1");
      queue.send("accepted", "rejected");
      ShareQueue.process(
          queue.consumer(),
          2,
          it -> it.value().equals("accepted") ? AcknowledgeType.ACCEPT : AcknowledgeType.REJECT);
      queue.awaitCompleted(2);
    }

    createWithRecord(bootstrap, DELETED, "restore.window.ms=" + CENTURY_MS, "retention.ms=-1");
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap))) {
      admin.deleteTopics(List.of(DELETED)).all().get();
    }

    createWithRecord(source, MIRRORED, "retention.ms=-1");
    SecureFork.assertSuccess(
        DureProcess.run(bootstrap, "", "mirror", "create", "old", "--from", source));
    assertRecord(bootstrap, MIRRORED);
    SecureFork.assertSuccess(DureProcess.run(bootstrap, "", "mirror", "pause", "old"));
  }

  /** Verifies the data, and restores the deleted topic. */
  static void check(String bootstrap) throws Exception {
    try (var queue = new ShareQueue(bootstrap, QUEUE)) {
      assertThat(queue.awaitCompleted(2).failed()).isOne();
    }

    DureAdmin dure = DureAdmin.of(Map.of("bootstrap.servers", bootstrap), 60_000);
    var deleted = dure.call(new ListDeletedTopics(Optional.of(DELETED))).topics();
    assertThat(deleted).hasSize(1);
    dure.call(new RestoreTopic(deleted.getFirst().id(), DELETED));
    assertRecord(bootstrap, DELETED);

    MirrorReport mirror = dure.call(new DescribeMirrors(Optional.of("old"))).mirrors().getFirst();
    assertThat(mirror.paused()).isTrue();
    assertThat(mirror.topics()).extracting(MirrorReport.Topic::name).containsExactly(MIRRORED);
    assertRecord(bootstrap, MIRRORED);
  }

  /** Creates a topic with one record, whose value is the topic's name. */
  private static void createWithRecord(String bootstrap, String topic, String... settings)
      throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", bootstrap));
        var producer = SampleData.producer(bootstrap, Map.of())) {
      var created = new NewTopic(topic, 1, (short) 1).configs(ShareQueue.parse(settings));
      admin.createTopics(List.of(created)).all().get();
      producer.send(new ProducerRecord<>(topic, topic)).get();
    }
  }

  private static void assertRecord(String bootstrap, String topic) {
    assertThat(SampleData.values(SampleData.read(bootstrap, new TopicPartition(topic, 0), 1)))
        .containsExactly(topic);
  }
}
