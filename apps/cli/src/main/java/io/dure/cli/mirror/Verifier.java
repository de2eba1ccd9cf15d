package io.dure.cli.mirror;

import static io.dure.text.Json.object;

import io.dure.cli.client.FailureText;
import io.dure.cli.terminal.Plural;
import io.dure.rpc.MirrorAdminRequest;
import io.dure.rpc.Verification;
import io.dure.text.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TimeoutException;

/** Compares partitions with the source, a few at a time, and repeats comparisons that fail. */
final class Verifier {
  static final int MAX_ATTEMPTS = 5;

  /** The consecutive partitions that may fail before the remaining ones are no longer tried. */
  static final int MAX_FAILURES = 8;

  private static final int PARALLELISM = 4;

  private final AdminCalls admin;
  private final String mirror;
  private final long retryMs;
  private final AtomicInteger startedSinceSuccess = new AtomicInteger();
  private final AtomicInteger completed = new AtomicInteger();
  private final AtomicLong comparedBytes = new AtomicLong();

  /** The result for one partition. */
  record Result(TopicPartition partition, Verification outcome) {
    boolean isEqual() {
      return outcome.state() == Verification.State.EQUAL;
    }

    Map<String, Object> asMap() {
      return object(
          "topic", partition.topic(),
          "partition", partition.partition(),
          "state", outcome.state(),
          "from", outcome.from(),
          "end", outcome.end(),
          "records", outcome.records(),
          "bytes", outcome.bytes(),
          "detail", outcome.detail());
    }
  }

  Verifier(AdminCalls admin, String mirror, long retryMs) {
    this.admin = admin;
    this.mirror = mirror;
    this.retryMs = retryMs;
  }

  /**
   * Returns the results in the order of the partitions.
   *
   * @param progress receives a line every {@code progressMs}
   */
  List<Result> run(List<TopicPartition> partitions, long progressMs, Consumer<String> progress)
      throws ExecutionException, InterruptedException {
    ExecutorService threads =
        Executors.newFixedThreadPool(PARALLELISM, Thread.ofVirtual().factory());
    try {
      List<Future<Result>> running =
          partitions.stream().map(it -> threads.submit(() -> verify(it))).toList();
      threads.shutdown();
      while (!threads.awaitTermination(progressMs, TimeUnit.MILLISECONDS)) {
        progress.accept(
            "compared %d of %s, %s"
                .formatted(
                    completed.get(),
                    Plural.count(partitions.size(), "partition"),
                    Bytes.text(comparedBytes.get())));
      }
      List<Result> results = new ArrayList<>();
      for (Future<Result> each : running) {
        results.add(each.get());
      }
      return results;
    } finally {
      threads.shutdownNow();
    }
  }

  private Result verify(TopicPartition partition) throws ExecutionException, InterruptedException {
    if (startedSinceSuccess.get() >= MAX_FAILURES) {
      return new Result(
          partition, Verification.failed("not tried, because other partitions failed"));
    }
    startedSinceSuccess.incrementAndGet();
    Verification outcome = compare(partition);
    for (int attempt = 1; attempt < MAX_ATTEMPTS && isFailed(outcome); attempt++) {
      Thread.sleep(retryMs);
      outcome = compare(partition);
    }
    if (!isFailed(outcome)) {
      startedSinceSuccess.set(0);
    }
    completed.incrementAndGet();
    return new Result(partition, outcome);
  }

  private static boolean isFailed(Verification outcome) {
    return outcome.state() == Verification.State.FAILED;
  }

  /** Runs one comparison from its first part to its result. */
  private Verification compare(TopicPartition partition)
      throws ExecutionException, InterruptedException {
    UUID run = UUID.randomUUID();
    long bytes = 0;
    for (int part = 0; ; part++) {
      Verification next;
      try {
        next =
            admin.call(
                new MirrorAdminRequest.VerifyMirror(
                    mirror, partition.topic(), partition.partition(), run, part));
      } catch (TimeoutException e) {
        next = Verification.failed("The comparison timed out. The source may not be responding.");
      } catch (RetriableException e) {
        next = Verification.failed(FailureText.message(e));
      }
      comparedBytes.addAndGet(next.bytes() - bytes);
      bytes = next.bytes();
      if (next.state() != Verification.State.RUNNING) {
        return next;
      }
    }
  }
}
