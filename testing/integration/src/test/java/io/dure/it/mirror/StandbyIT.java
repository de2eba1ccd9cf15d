package io.dure.it.mirror;

import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.QueueBroker;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.TieredTopics;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Switches to the standby of a queue on a tiered topic. Both clusters have a backup. */
@Tag("soak")
class StandbyIT {
  private static final long REJECTED = 0;
  private static final long RETRIED = 2;
  private static final int PAYMENTS = 5_000;
  private static final long END = 3 + PAYMENTS;
  private static final long REMOTE = 2_000;

  @ParameterizedTest
  @ValueSource(strings = {"failover", "promote"})
  void queueKeepsItsStateAndTheCopyItsRemoteRecords(String command, @TempDir Path root)
      throws Exception {
    try (var primary = new QueueBroker(new BackupDirectory(root.resolve("a")), "primary");
        var standby = new QueueBroker(new BackupDirectory(root.resolve("b")), "standby")) {
      fill(primary);
      standby.client().takePoint();
      standby.ok("mirror create dr --from " + primary.address());
      ShareQueue.until(
          "the dead-letter settings to be reported",
          () -> standby.ok("mirror status dr").contains("name=dlq.billing"));
      standby.ok(
          "config set group billing errors.deadletterqueue.topic.name=dlq.billing errors.deadletterqueue.copy.record.enable=true");
      standby.queue.awaitStatus(it -> it.summary().lag(END) == 2 && it.summary().dead() == 1);
      standby.awaitRemote(REMOTE);
      assertThat(standby.ok("mirror verify dr")).contains("2 of 2 partitions equal");

      // Monitoring loads the standby's queue, which must continue to follow.
      assertThat(standby.ok("queue pending billing")).contains("billing");
      assertThat(standby.fails("queue redrive billing --all --yes")).contains("read-only copy");
      primary.write(10);
      primary.accept(10);
      standby.queue.awaitStatus(it -> it.summary().lag(END + 10) == 2);
      ShareQueue.until(
          "the standby to be in sync",
          () -> standby.ok("mirror status dr").contains(" in sync  2 topics"));
      if (command.equals("failover")) {
        primary.process().kill();
      }

      // A failover may name the reading that the end of the primary has interrupted.
      assertThat(standby.ok("mirror " + command + " dr --yes -o json"))
          .contains("\"redeliveredRecords\":0")
          .matches(it -> command.equals("failover") || it.contains("\"remaining\":[]"));
      assertThat(
              TieredTopics.offset(
                  standby.client(), standby.queue.partition(), OffsetSpec.earliest()))
          .isZero();
      assertThat(standby.ok("queue describe billing -o json"))
          .contains("\"lag\":2,", "\"delayed\":2,");
      assertThat(standby.ok("queue redrive billing --all --yes")).contains("redrove 1 record");
      assertThat(standby.accept(1)).containsExactly(REJECTED);
      standby.write(1);
      assertThat(standby.accept(1)).containsExactly(END + 10);
    }
  }

  @Test
  void deletionOnThePrimaryReachesTheRemoteRecordsOfARestartedStandby(@TempDir Path root)
      throws Exception {
    try (var primary = new QueueBroker(new BackupDirectory(root.resolve("a")), "primary");
        var standby = new QueueBroker(new BackupDirectory(root.resolve("b")), "standby")) {
      primary.createTiered("--retry-delay 1s");
      primary.write(PAYMENTS);
      standby.client().takePoint();
      standby.ok("mirror create dr --groups none --from " + primary.address());
      standby.awaitRemote(REMOTE);
      standby.process().kill();
      standby.process().restart();
      standby.process().awaitReady();

      TopicPartition partition = primary.queue.partition();
      TieredTopics.deleteBefore(primary.client(), partition, 100);
      primary.write(1);
      ShareQueue.until(
          "the deletion to be copied",
          () -> TieredTopics.offset(standby.client(), partition, OffsetSpec.earliest()) == 100);
      assertThat(standby.ok("mirror verify dr --topics billing"))
          .contains("1 of 1 partition equal");
    }
  }

  @Test
  void newRecordsAreCopiedWhileThePrimarysStoreLacksTheLastBatch(@TempDir Path root)
      throws Exception {
    var store = new BackupDirectory(root.resolve("a"));
    try (var primary = new QueueBroker(store, "primary");
        var standby = new QueueBroker(new BackupDirectory(root.resolve("b")), "standby")) {
      primary.createTiered("--retry-delay 1s");
      primary.write(PAYMENTS);
      standby.client().takePoint();
      standby.ok("mirror create dr --groups none --from " + primary.address());
      primary.ok("config set topic billing local.retention.ms=1 segment.ms=1000");
      primary.awaitRemote(PAYMENTS);
      awaitEnd(standby, PAYMENTS);
      standby.ok("mirror pause dr");
      primary.process().kill();
      Files.move(store.store(), root.resolve("moved"));
      Files.createFile(store.store());
      primary.process().restart();
      primary.process().awaitReady();
      primary.write(10);

      standby.ok("mirror resume dr");

      awaitEnd(standby, PAYMENTS + 10);
    }
  }

  private static void awaitEnd(QueueBroker broker, long end) {
    TopicPartition partition = broker.queue.partition();
    ShareQueue.until(
        "the copy to end at " + end,
        () ->
            broker.ok("topic list").contains(partition.topic())
                && TieredTopics.offset(broker.client(), partition, OffsetSpec.latest()) == end);
  }

  private static void fill(QueueBroker broker) throws Exception {
    broker.createTiered("--retry-delay 1h --max-retry-delay 1h");
    broker.queue.send("rejected");
    broker.write(1, _ -> broker.reminder("reminder"));
    broker.queue.send("retried");
    broker.write(PAYMENTS);
    broker.process(
        PAYMENTS + 2, offset -> offset == REJECTED ? REJECT : offset == RETRIED ? RELEASE : ACCEPT);
    broker.queue.awaitStatus(it -> it.summary().lag(END) == 2);
    broker.awaitRemote(REMOTE);
  }
}
