package io.dure.it.backup;

import static io.dure.it.fixture.QueueBroker.offsets;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.it.fixture.BackupClient;
import io.dure.it.fixture.BackupDirectory;
import io.dure.it.fixture.QueueBroker;
import io.dure.it.fixture.ShareQueue;
import io.dure.it.fixture.TieredTopics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a queue whose records have left the disk, with unmodified workers and the commands. */
@Tag("soak")
class TieredQueuesIT {
  private static final String AT_OFFSET = " billing --topic billing --partition 0 --offset ";

  /** What delays a record until tomorrow. */
  enum Delay {
    DELIVERY_TIME,
    RETRY_DELAY
  }

  private BackupDirectory directory;
  private QueueBroker broker;

  @BeforeEach
  void start(@TempDir Path root) throws IOException {
    directory = new BackupDirectory(root);
    broker = new QueueBroker(directory, "broker");
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "key"})
  void deadLettersThatSpanMoreThanTheCacheAreWritten(String ordering) throws Exception {
    broker.createTiered("--ordering " + ordering);
    broker.ok("topic delete dlq.billing");
    broker.write(24_000, i -> broker.record("key" + i));
    broker.awaitRemote(20_000);
    assertThat(broker.process(24_000, offset -> offset % 100 == 0 ? REJECT : ACCEPT))
        .hasSize(24_000)
        .doesNotHaveDuplicates();
    broker.queue.awaitStatus(it -> it.summary().archiving() == 240);
    broker.write(1, _ -> broker.record("key0"));

    broker.ok("topic create dlq.billing -c errors.deadletterqueue.group.enable=true");

    broker.queue.awaitStatus(it -> it.summary().dead() == 240 && it.summary().archiving() == 0);
    assertThat(broker.client().values("dlq.billing"))
        .hasSize(240)
        .containsOnly(broker.record("any").value());
    assertThat(broker.accept(1)).containsExactly(24_000L);
  }

  @Test
  void firstScrapeHasTheAgeOfRemoteBacklog() throws Exception {
    createBacklog();

    String page =
        BackupClient.eventually()
            .until(
                broker.process()::metrics,
                it -> it.contains("dure_queue_lag_records{group=\"billing\"} 8000"));

    assertThat(page)
        .containsPattern("dure_queue_oldest_waiting_seconds\\{group=\"billing\"} [0-9.]*[1-9]");
  }

  @Test
  void pendingListsRemoteBacklog() throws Exception {
    createBacklog();

    assertThat(broker.ok("queue pending billing"))
        .containsPattern("billing +0 +0 +key0 .*waits for a worker")
        .containsPattern("billing +0 +19 +key19 .*waits for a worker");
  }

  @Test
  void rejectWritesTheDeadLetterOfRemoteRecord() throws Exception {
    createBacklog();

    broker.ok("queue reject" + AT_OFFSET + 3);

    assertThat(broker.queue.awaitDeadLetter(broker.record("any").value()).key()).isEqualTo("key3");
  }

  private void createBacklog() throws Exception {
    broker.createTiered("--ordering none");
    broker.write(8_000);
    broker.awaitRemote(4_000);
  }

  @ParameterizedTest
  @CsvSource({"none, DELIVERY_TIME", "key, DELIVERY_TIME", "none, RETRY_DELAY", "key, RETRY_DELAY"})
  void delayedRecordInUnavailableStoreHoldsUpOnlyItsKey(String ordering, Delay delay)
      throws Exception {
    broker.createTiered("--retry-delay 1d --max-retry-delay 1d --ordering " + ordering);
    boolean isRetried = delay == Delay.RETRY_DELAY;
    broker.write(1, _ -> isRetried ? broker.record("old") : broker.reminder("old"));
    broker.write(5_000);
    broker.process(isRetried ? 5_001 : 5_000, offset -> offset == 0 ? RELEASE : ACCEPT);
    broker.awaitRemote(2_000);

    broker.process().stop();
    Path unmounted = Files.move(directory.store(), directory.root().resolve("unmounted"));
    Files.createFile(directory.store());
    broker.process().restart();
    broker.process().awaitReady();
    broker.write(1, _ -> broker.record("old"));
    broker.write(100);

    boolean isOrdered = ordering.equals("key");
    List<Long> deliverable = offsets(isOrdered ? 5_002 : 5_001, 5_102);
    assertThat(broker.accept(deliverable.size())).isEqualTo(deliverable);

    Files.delete(directory.store());
    Files.move(unmounted, directory.store());
    broker.ok("queue retry" + AT_OFFSET + 0);
    List<Long> remaining = isOrdered ? List.of(0L, 5_001L) : List.of(0L);
    assertThat(broker.accept(remaining.size())).isEqualTo(remaining);
    broker.queue.awaitCompleted(5_102);
  }

  @Test
  void dueRecordInUnavailableStoreIsReportedAndHoldsUpNoOther() throws Exception {
    broker.createTiered("--ordering none");
    broker.write(1, _ -> broker.reminder("old"));
    broker.write(5_000);
    broker.accept(5_000);
    broker.awaitRemote(2_000);
    broker.ok("queue retry" + AT_OFFSET + 0);

    broker.process().stop();
    Path unmounted = Files.move(directory.store(), directory.root().resolve("unmounted"));
    Files.createFile(directory.store());
    broker.process().restart();
    broker.process().awaitReady();
    broker.write(100);

    try (var worker = broker.queue.consumer()) {
      assertThat(ShareQueue.accept(worker, 100))
          .map(ShareQueue.Delivery::offset)
          .isEqualTo(offsets(5_001, 5_101));
      ShareQueue.until(
          "the problem to be reported",
          () -> {
            assertThat(worker.poll(TieredTopics.POLL)).isEmpty();
            return broker.ok("queue describe billing").contains("Offset 0 cannot be delivered");
          });

      Files.delete(directory.store());
      Files.move(unmounted, directory.store());
      assertThat(ShareQueue.accept(worker, 1)).map(ShareQueue.Delivery::offset).containsExactly(0L);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "key"})
  void newLeaderDoesNotReadTheHistoryOfItsReminders(String ordering) throws Exception {
    assumeTrue(Files.exists(Path.of("/proc/self/io")), "the system counts no reads");
    broker.createTiered("--ordering " + ordering);
    broker.write(
        100_000,
        i -> i % 500 == 0 ? broker.reminder("reminder" + i) : broker.record("key" + i % 1_000));
    broker.accept(99_800);
    broker.awaitRemote(95_000);

    broker.process().stop();
    broker.process().restart();
    broker.process().awaitReady();
    long beforeBytes = readBytes();
    broker.write(1);

    assertThat(broker.accept(1)).containsExactly(100_000L);
    assertThat(broker.ok("queue describe billing -o json"))
        .contains("\"lag\":200,", "\"delayed\":200,", "\"problems\":[]");
    // The history has 100 MB. The count includes the classes that the broker loads.
    assertThat(readBytes() - beforeBytes).isLessThan(25_000_000);
  }

  /** Returns the bytes that the broker's process has read from files and sockets. */
  private long readBytes() throws IOException {
    String first = Files.readAllLines(Path.of("/proc/" + broker.process().pid(), "io")).getFirst();
    return Long.parseLong(first.substring("rchar: ".length()));
  }
}
