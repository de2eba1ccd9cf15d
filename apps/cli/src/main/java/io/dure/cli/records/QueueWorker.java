package io.dure.cli.records;

import io.dure.cli.client.FailureText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ShareConsumer;

/**
 * Processes the records of a share group one at a time. Every delivery counts toward a record's
 * limit, so the consumer must be configured to acquire one record per poll, and the worker polls
 * only when it can process another record. The task runs on a separate thread while the calling
 * thread renews the lock.
 */
final class QueueWorker {
  /** The time after which a terminated task has ended. */
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);

  /** Kafka's lower limit, for a broker that has not reported the lock duration. */
  private static final int DEFAULT_LOCK_MS = 15_000;

  private static final int RENEWALS_PER_LOCK = 3;
  private static final long STOP_CHECK_INTERVAL_MS = 50;

  /** The condition of {@code --to-end}. */
  interface End {
    /**
     * Returns whether the worker is finished.
     *
     * @param idle whether the last poll returned no record
     */
    boolean isReached(boolean idle) throws ExecutionException, InterruptedException;
  }

  private final ShareConsumer<byte[], byte[]> consumer;
  private final QueueTask task;
  private final Consumer<String> warnings;
  private final ExecutorService thread =
      Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().name("queue-task").factory());

  /** The time at which a running task is terminated; empty until the worker is asked to stop. */
  private volatile Optional<Long> stopDeadlineNs = Optional.empty();

  /** The record that the consumer returned in place of a renewed one. It is processed next. */
  private Optional<ConsumerRecord<byte[], byte[]>> next = Optional.empty();

  private boolean allConfirmed = true;

  QueueWorker(ShareConsumer<byte[], byte[]> consumer, QueueTask task, Consumer<String> warnings) {
    this.consumer = consumer;
    this.task = task;
    this.warnings = warnings;
  }

  /** Lets {@link #run} return after the current record. May be called from any thread. */
  void stop() {
    stopDeadlineNs = Optional.of(System.nanoTime() + task.grace().toNanos());
  }

  /**
   * Processes up to {@code max} deliveries.
   *
   * @return false if output could not be written or an acknowledgement was not confirmed
   */
  boolean run(long max, End end) throws ExecutionException, InterruptedException {
    try {
      long count = 0;
      boolean idle = false;
      while (count < max && stopDeadlineNs.isEmpty() && !end.isReached(idle)) {
        if (!task.hasOutput()) {
          return false;
        }
        Optional<ConsumerRecord<byte[], byte[]>> record = next.or(this::poll);
        next = Optional.empty();
        idle = record.isEmpty();
        if (record.isPresent()) {
          process(record.get());
          count++;
        }
      }
      return allConfirmed;
    } finally {
      thread.shutdownNow();
    }
  }

  private Optional<ConsumerRecord<byte[], byte[]>> poll() {
    var records = consumer.poll(ConsumeLoop.POLL).iterator();
    return records.hasNext() ? Optional.of(records.next()) : Optional.empty();
  }

  private void process(ConsumerRecord<byte[], byte[]> record)
      throws ExecutionException, InterruptedException {
    Future<AcknowledgeType> result = thread.submit(() -> task.process(record));
    Optional<String> lost = Optional.empty();
    long renewedNs = System.nanoTime();
    while (!isDone(result)) {
      if (stopDeadlineNs.filter(deadline -> System.nanoTime() - deadline > 0).isPresent()) {
        result.cancel(false);
        thread.shutdownNow();
        thread.awaitTermination(CANCEL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      } else if (lost.isEmpty() && System.nanoTime() - renewedNs > renewalIntervalNs()) {
        renewedNs = System.nanoTime();
        lost = renew(record);
      }
    }
    AcknowledgeType type =
        result.state() == Future.State.SUCCESS ? result.resultNow() : AcknowledgeType.RELEASE;
    Optional<String> failure = lost.or(() -> acknowledge(record, type));
    if (failure.isPresent()) {
      allConfirmed = false;
      warnings.accept(
          "%s was not acknowledged and may be delivered again: %s"
              .formatted(QueueTask.position(record), failure.get()));
    }
    if (result.state() == Future.State.FAILED) {
      throw new ExecutionException(result.exceptionNow());
    }
  }

  private static boolean isDone(Future<?> result) throws InterruptedException {
    try {
      result.get(STOP_CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | CancellationException ended) {
      return true;
    } catch (TimeoutException running) {
      return false;
    }
  }

  private long renewalIntervalNs() {
    int lockMs = consumer.acquisitionLockTimeoutMs().orElse(DEFAULT_LOCK_MS);
    return TimeUnit.MILLISECONDS.toNanos(lockMs) / RENEWALS_PER_LOCK;
  }

  /** Renews the lock, and returns the reason if that fails. */
  private Optional<String> renew(ConsumerRecord<byte[], byte[]> record) {
    return acknowledge(record, AcknowledgeType.RENEW)
        .or(() -> takeBack(record))
        .map(reason -> "its lock could not be renewed: " + reason);
  }

  /** A renewed record can be acknowledged only after a poll has returned it again. */
  private Optional<String> takeBack(ConsumerRecord<byte[], byte[]> record) {
    Optional<ConsumerRecord<byte[], byte[]>> returned = poll();
    if (returned.map(QueueTask::position).equals(Optional.of(QueueTask.position(record)))) {
      return Optional.empty();
    }
    next = returned;
    return Optional.of("the consumer no longer holds the record");
  }

  /** Acknowledges the record, and returns the reason if the broker does not confirm that. */
  private Optional<String> acknowledge(
      ConsumerRecord<byte[], byte[]> record, AcknowledgeType type) {
    consumer.acknowledge(record, type);
    return consumer.commitSync().values().stream()
        .flatMap(Optional::stream)
        .map(FailureText::message)
        .findFirst();
  }
}
