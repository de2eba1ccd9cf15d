package io.dure.it;

import static io.dure.it.SecureFork.assertSuccess;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.function.LongFunction;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A single broker with a directory as its store, and the queue {@code billing} on a topic of that
 * name. Not thread-safe.
 */
final class QueueBroker implements AutoCloseable {
  private static final long DAY_MS = Duration.ofDays(1).toMillis();
  private static final int VALUE_BYTES = 1_000;

  final ShareQueue queue;
  private final ClusterFork cluster;
  private final BackupClient client;

  /**
   * @param name the name of the cluster's directory
   */
  QueueBroker(BackupDirectory directory, String name) throws IOException {
    cluster =
        ClusterFork.start(
            1,
            directory.directory(name),
            "backup.url=file://" + directory.store(),
            "backup.interval.ms=2000",
            "log.retention.check.interval.ms=500",
            "auto.create.topics.enable=false",
            "console=127.0.0.1:0");
    client = new BackupClient(cluster);
    queue = new ShareQueue(cluster.bootstrap(), "billing");
  }

  String address() {
    return cluster.bootstrap();
  }

  BrokerFork process() {
    return cluster.broker(1);
  }

  BackupClient client() {
    return client;
  }

  /** Creates a topic that keeps about a megabyte on the disk, and its queue. */
  void createTiered(String queueOptions) throws Exception {
    client.takePoint();
    queue.create(
        "remote.storage.enable=true",
        "local.retention.bytes=1000000",
        "segment.bytes=1048576",
        "share.deliver.later.enable=true");
    ok("queue create billing --topic billing " + queueOptions);
  }

  /** Runs a command that must succeed, and returns its standard output. */
  String ok(String line) throws Exception {
    return assertSuccess(DureProcess.run(cluster.bootstrap(), "", line.split(" ", -1))).out();
  }

  /** Runs a command that must fail, and returns its standard error. */
  String fails(String line) throws Exception {
    var result = DureProcess.run(cluster.bootstrap(), "", line.split(" ", -1));
    assertThat(result.status()).as(result.out()).isEqualTo(1);
    return result.errors();
  }

  /** Returns a record of 1 KB that is due at once. */
  ProducerRecord<String, String> record(String key) {
    return new ProducerRecord<>(queue.name, key, "x".repeat(VALUE_BYTES));
  }

  /** Returns a record of 1 KB that is due tomorrow. */
  ProducerRecord<String, String> reminder(String key) {
    ProducerRecord<String, String> record = record(key);
    String due = Long.toString(System.currentTimeMillis() + DAY_MS);
    record.headers().add("dure-deliver-at", due.getBytes(StandardCharsets.UTF_8));
    return record;
  }

  /** Writes records with a thousand keys. */
  void write(int count) throws Exception {
    write(count, i -> record("key" + i % 1_000));
  }

  void write(int count, IntFunction<ProducerRecord<String, String>> records) throws Exception {
    try (var producer = queue.producer()) {
      List<Future<?>> sent = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        sent.add(producer.send(records.apply(i)));
      }
      for (Future<?> each : sent) {
        each.get();
      }
    }
  }

  /** Lets a new worker acknowledge at least {@code count} records, and returns their offsets. */
  List<Long> process(int count, LongFunction<AcknowledgeType> outcome) {
    try (var worker = queue.consumer()) {
      return ShareQueue.process(worker, count, it -> outcome.apply(it.offset())).stream()
          .map(ShareQueue.Delivery::offset)
          .toList();
    }
  }

  List<Long> accept(int count) {
    return process(count, _ -> AcknowledgeType.ACCEPT);
  }

  /** Waits until the records below {@code end} have left the disk. */
  void awaitRemote(long end) {
    TieredTopics.awaitLocalStart(client, queue.partition(), end);
  }

  static List<Long> offsets(long from, long end) {
    return LongStream.range(from, end).boxed().toList();
  }

  @Override
  public void close() {
    queue.close();
    client.close();
    cluster.close();
  }
}
