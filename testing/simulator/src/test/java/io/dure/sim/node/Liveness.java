package io.dure.sim.node;

import io.dure.base.PartitionId;
import io.dure.log.format.BatchBuilder;
import io.dure.metadata.PartitionImage;
import io.dure.metadata.TopicImage;
import io.dure.runtime.loop.Async;
import io.dure.sim.Violation;
import io.dure.sim.broker.Client;
import io.dure.sim.broker.CompleteBrokers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The liveness invariant: if a majority of a partition's replicas are healthy and can reach each
 * other and the controller's majority, plain and transactional writes succeed within 10 s. Writers
 * repeat their writes, and a scenario states when the condition holds.
 */
final class Liveness {
  static final long LIMIT_MS = 10_000;

  private static final long PAUSE_MS = 150;

  private final class Writer {
    private final String name;
    private final Supplier<Async<Async.Unit>> write;

    /** The time at which the last successful write began. */
    private long lastBeganMs = -1;

    private long lastEndedMs;
    private String lastError = "none";

    Writer(String name, Supplier<Async<Async.Unit>> write) {
      this.name = name;
      this.write = write;
    }

    void run() {
      long beganMs = world.nowMs();
      write
          .get()
          .run(
              _ -> {
                lastBeganMs = beganMs;
                lastEndedMs = world.nowMs();
                writes++;
                world.scheduler().afterMs(PAUSE_MS, this::run);
              },
              error -> {
                lastError = error.text();
                world.log(name + " fails: " + lastError);
                world.scheduler().afterMs(PAUSE_MS, this::run);
              });
    }
  }

  private final NodeWorld world;
  private final Client client;
  private final List<Writer> writers = new ArrayList<>();
  private long writes;

  Liveness(NodeWorld world, CompleteBrokers brokers) {
    this.world = world;
    this.client = new Client(brokers);
  }

  /** Starts a plain writer for each partition, and transactional ones that write to all. */
  void start(TopicImage topic, List<String> transactionalIds) {
    List<PartitionId> partitions = topic.partitions().stream().map(PartitionImage::id).toList();
    for (PartitionId partition : partitions) {
      String name = "the writer of partition " + partition.index();
      writers.add(new Writer(name, () -> produce(topic, partition, Optional.empty())));
    }
    for (String id : transactionalIds) {
      writers.add(new Writer("the transaction " + id, () -> transact(id, topic, partitions)));
    }
    writers.forEach(Writer::run);
  }

  private Async<Async.Unit> transact(String id, TopicImage topic, List<PartitionId> partitions) {
    return client
        .init(id)
        .then(producer ->
            Async.each(
                    partitions, partitions.size(), it -> produce(topic, it, Optional.of(producer)))
                .then(_ -> client.end(producer, true)))
        .accept(_ -> {});
  }

  private Async<Async.Unit> produce(
      TopicImage topic, PartitionId partition, Optional<Client.Producer> producer) {
    long wallMs = 1_700_000_000_000L + world.nowMs();
    BatchBuilder batch = Client.add(new BatchBuilder(), "key", Optional.of("value"), wallMs);
    return client.produce(topic.name(), partition, batch, producer);
  }

  /**
   * Runs for at least {@code periodMs}, and until each writer has begun and completed two writes.
   * The second shows that the first has left no transaction pending.
   */
  void require(long periodMs) {
    long startMs = world.nowMs();
    awaitWrites(startMs);
    do {
      awaitWrites(startMs);
    } while (world.nowMs() < startMs + periodMs);
  }

  private void awaitWrites(long startMs) {
    long sinceMs = world.nowMs();
    while (writers.stream().anyMatch(writer -> writer.lastBeganMs < sinceMs)) {
      world.scheduler().runForMs(50);
      for (Writer writer : writers) {
        if (world.nowMs() - Math.max(startMs, writer.lastEndedMs) > LIMIT_MS) {
          throw new Violation(
              "no progress: %s has not succeeded for %d ms; its last error is %s"
                  .formatted(writer.name, LIMIT_MS, writer.lastError));
        }
      }
    }
  }

  long writes() {
    return writes;
  }
}
