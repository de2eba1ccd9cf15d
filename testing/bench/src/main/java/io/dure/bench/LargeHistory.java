package io.dure.bench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Counts the requests of a lookup by time and of a restore, for a tiered partition with one record
 * per object. Brokers write and verify all objects, which are small only to save space.
 */
record LargeHistory(int objects, Path directory) {
  private static final String TOPIC = "history";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
  private static final String PREFIX = "source";
  private static final int CHUNK_BYTES = 1_024;
  private static final int LATENCY_MS = 150;
  private static final int LOOKUPS = 10;
  private static final int ROUNDS = 3;
  private static final int RECORDS_PER_STEP = 5_000;
  private static final long FIRST_MS = 1_600_000_000_000L;
  private static final long INTERVAL_MS = 300_000;

  /** Prints the figures for 1,000 objects and for this many. */
  static void compare(int objects, Path directory) throws Exception {
    for (int count : List.of(1_000, objects)) {
      System.out.printf(
          "history, %d objects: %s%n",
          count, Report.format(new LargeHistory(count, directory).measure().values()));
    }
  }

  private Figures measure() throws Exception {
    var figures = new Figures();
    try (var store = new StoreProcess(directory)) {
      try (var source = new BackedUpCluster(directory)) {
        // A directory needs a fraction of the CPU time of as many requests.
        Path backup = source.brokers().directory().toAbsolutePath().resolve("backup");
        source.brokers().with("-c", "backup.url=file://" + backup);
        prepare(source);
        source.takePoint();
        source.brokers().killAll(); // before the sweep merges the objects
        figures.put("stored objects", store.load(PREFIX, backup));
      }
      try (var target = new BackedUpCluster(directory, store, "target")) {
        // The background copy would otherwise count toward the lookups.
        target.brokers().with("-c", "remote.log.manager.copy.max.bytes.per.second=1");
        start(target);
        target.await(it -> BackedUpCluster.sweptMs(it).isPresent());
        store.setSpeed(LATENCY_MS, Long.MAX_VALUE);
        restore(target, store, figures);
        lookUp(target, store, figures);
      }
    }
    return figures;
  }

  private static void start(BackedUpCluster cluster) throws Exception {
    cluster
        .brokers()
        .withQuickCompiler()
        .with("-c", "internal.backup.chunk.bytes=" + CHUNK_BYTES)
        .with("-c", "backup.interval.ms=86400000");
    cluster.start();
  }

  /** Only the first records need a point to leave the disks, so no sweep sees the others. */
  private void prepare(BackedUpCluster source) throws Exception {
    start(source);
    source.create(
        new NewTopic(TOPIC, 1, (short) 1)
            .configs(
                Map.of(
                    "remote.storage.enable",
                    "true",
                    "retention.ms",
                    "-1",
                    "local.retention.ms",
                    "500")));
    write(source, 0, 1);
    var polling = new Polling("the first record to leave the disk", 500);
    while (source.localMib(TOPIC) > 0) {
      source.takePoint();
      polling.pause();
    }
    for (int from = 1; from < objects; from += RECORDS_PER_STEP) {
      write(source, from, Math.min(objects, from + RECORDS_PER_STEP));
      source.awaitOffload(TOPIC, 0);
    }
  }

  private static void write(BackedUpCluster source, int from, int end) throws Exception {
    try (var producer = source.clients().producer(Map.of("batch.size", 0, "linger.ms", 0))) {
      for (var sent :
          IntStream.range(from, end)
              .mapToObj(it ->
                  producer.send(
                      new ProducerRecord<>(
                          TOPIC, 0, FIRST_MS + it * INTERVAL_MS, null, new byte[CHUNK_BYTES])))
              .toList()) {
        sent.get();
      }
    }
  }

  /** Each time is looked up in several rounds, of which one has no background request. */
  private void lookUp(BackedUpCluster cluster, StoreProcess store, Figures figures)
      throws IOException {
    Map<Long, Long> requests = new HashMap<>();
    long startedNs = System.nanoTime();
    try (var consumer = cluster.clients().consumer()) {
      for (long i = 0; i < ROUNDS * LOOKUPS; i++) {
        long offset = objects * (1 + i % LOOKUPS) / LOOKUPS - 2;
        StoreProcess.Usage before = store.usage();
        var found =
            consumer
                .offsetsForTimes(Map.of(PARTITION, FIRST_MS + offset * INTERVAL_MS))
                .get(PARTITION);
        if (found == null || found.offset() != offset) {
          throw new IllegalStateException("the lookup of offset " + offset + " returned " + found);
        }
        requests.merge(offset, store.usage().since(before).allRequests(), Math::min);
      }
    }
    figures
        .put("most requests/lookup", Collections.max(requests.values()))
        .put("seconds/lookup", (System.nanoTime() - startedNs) / 1e9 / (ROUNDS * LOOKUPS));
  }

  private static void restore(BackedUpCluster target, StoreProcess store, Figures figures)
      throws Exception {
    StoreProcess.Usage before = store.usage();
    long startedNs = System.nanoTime();
    var written =
        new FutureTask<>(() -> {
          new FirstWrites(target.brokers(), TOPIC, 1).writeToAll();
          return figures
              .put("requests until written", store.usage().since(before).allRequests())
              .put("seconds until written", (System.nanoTime() - startedNs) / 1e9);
        });
    Thread.ofPlatform().daemon().start(written);
    target.restore(PREFIX);
    written.get();
  }
}
