package io.dure.cli.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dure.cli.terminal.CommandException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class QueueWorkerTest {
  private final Deque<ConsumerRecord<byte[], byte[]>> available = new ArrayDeque<>();
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final CountDownLatch twoRenewals = new CountDownLatch(2);
  private final CountDownLatch failedCommit = new CountDownLatch(1);
  private boolean commitsFail;
  private boolean hasOutput = true;
  private int lockMs = 600_000;

  private interface Work {
    AcknowledgeType process(ConsumerRecord<byte[], byte[]> record) throws InterruptedException;
  }

  /** Returns one record per poll, and returns a renewed record again. */
  private final class FakeConsumer extends MockShareConsumer<byte[], byte[]> {
    @Override
    public synchronized ConsumerRecords<byte[], byte[]> poll(Duration timeout) {
      return available.isEmpty()
          ? ConsumerRecords.empty()
          : new ConsumerRecords<>(
              Map.of(new TopicPartition("t", 0), List.of(available.remove())), Map.of());
    }

    @Override
    public synchronized void acknowledge(
        ConsumerRecord<byte[], byte[]> record, AcknowledgeType type) {
      acknowledged.add(type.name() + " " + record.offset());
      if (type == AcknowledgeType.RENEW && !commitsFail) {
        available.addFirst(record);
        twoRenewals.countDown();
      }
    }

    @Override
    public synchronized Map<TopicIdPartition, Optional<KafkaException>> commitSync() {
      if (!commitsFail) {
        return Map.of();
      }
      failedCommit.countDown();
      return Map.of(
          new TopicIdPartition(Uuid.ONE_UUID, 0, "t"), Optional.of(new KafkaException("expired")));
    }

    @Override
    public synchronized Optional<Integer> acquisitionLockTimeoutMs() {
      return Optional.of(lockMs);
    }
  }

  private QueueWorker worker(Duration grace, Work work) {
    for (int offset = 0; offset < 3; offset++) {
      available.add(new ConsumerRecord<>("t", 0, offset, null, new byte[0]));
    }
    var task =
        new QueueTask() {
          @Override
          public AcknowledgeType process(ConsumerRecord<byte[], byte[]> record)
              throws InterruptedException {
            return work.process(record);
          }

          @Override
          public Duration grace() {
            return grace;
          }

          @Override
          public boolean hasOutput() {
            return hasOutput;
          }
        };
    return new QueueWorker(new FakeConsumer(), task, warnings::add);
  }

  @Test
  void noRecordBeyondMaxIsAcquired() throws Exception {
    assertThat(worker(Duration.ZERO, _ -> AcknowledgeType.ACCEPT).run(2, _ -> false)).isTrue();

    assertThat(acknowledged).containsExactly("ACCEPT 0", "ACCEPT 1");
    assertThat(available).hasSize(1);
  }

  @Test
  void noRecordIsAcquiredWithoutOutput() throws Exception {
    hasOutput = false;

    assertThat(worker(Duration.ZERO, _ -> AcknowledgeType.ACCEPT).run(3, _ -> false)).isFalse();
    assertThat(available).hasSize(3);
  }

  @Test
  void lockIsRenewedWhileTheTaskRuns() throws Exception {
    lockMs = 3;
    QueueWorker worker =
        worker(
            Duration.ZERO,
            _ -> {
              twoRenewals.await();
              return AcknowledgeType.REJECT;
            });

    assertThat(worker.run(1, _ -> false)).isTrue();
    assertThat(acknowledged).startsWith("RENEW 0", "RENEW 0").endsWith("REJECT 0");
    assertThat(available).hasSize(2);
  }

  @Test
  void lostLockIsReportedAndNotAcknowledged() throws Exception {
    lockMs = 3;
    commitsFail = true;
    QueueWorker worker =
        worker(
            Duration.ZERO,
            _ -> {
              failedCommit.await();
              return AcknowledgeType.ACCEPT;
            });

    assertThat(worker.run(1, _ -> false)).isFalse();
    assertThat(acknowledged).containsExactly("RENEW 0");
    assertThat(warnings).singleElement().asString().contains("t-0 offset 0", "expired");
    assertThat(available).hasSize(2);
  }

  @Test
  void stopFinishesTheCurrentRecord() throws Exception {
    var worker = new AtomicReference<QueueWorker>();
    worker.set(
        worker(
            Duration.ofMinutes(1),
            _ -> {
              worker.get().stop();
              return AcknowledgeType.ACCEPT;
            }));

    assertThat(worker.get().run(3, _ -> false)).isTrue();
    assertThat(acknowledged).containsExactly("ACCEPT 0");
    assertThat(available).hasSize(2);
  }

  @Test
  void taskThatOutlastsItsGraceIsReleased() throws Exception {
    var worker = new AtomicReference<QueueWorker>();
    worker.set(
        worker(
            Duration.ZERO,
            _ -> {
              worker.get().stop();
              new CountDownLatch(1).await();
              return AcknowledgeType.ACCEPT;
            }));

    worker.get().run(3, _ -> false);
    assertThat(acknowledged).containsExactly("RELEASE 0");
  }

  @Test
  void failingTaskReleasesItsRecordAndStopsTheWorker() {
    QueueWorker worker =
        worker(
            Duration.ZERO,
            _ -> {
              throw new CommandException("no shell");
            });

    assertThatThrownBy(() -> worker.run(3, _ -> false)).hasRootCauseMessage("no shell");
    assertThat(acknowledged).containsExactly("RELEASE 0");
  }
}
