package io.dure.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.dure.it.fixture.BrokerFork;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a broker with the chart's memory, which writes 4 GB and reads them from the device. */
@Tag("soak")
@Timeout(600)
class MemoryLimitIT {
  private static final long MIB = 1 << 20;
  private static final int PARTITIONS = 4;
  private static final int MANY_PARTITIONS = 10_000;
  private static final int RECORD_BYTES = 500_000;
  private static final int RECORDS_PER_ROUND = 2_000;
  private static final int ROUNDS = 4;

  /** The JVM's code, threads and network buffers. */
  private static final long OTHER_BYTES = 128 * MIB;

  /** The largest sizes of the cache and the group, and the anonymous memory at the end. */
  private record Peaks(long cacheBytes, long residentBytes, long groupBytes) {}

  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(ints = {1, 8})
  void cacheGrowsWithinTheLimitBesideColdReads(int loops) throws Exception {
    long limit = ChartMemory.bytesOf("limits");

    Peaks peaks = run(limit, Map.of(), loops);

    assertThat(peaks.groupBytes())
        .as("cold reads bypass the page cache")
        .isLessThan(limit * 9 / 10);
    assertThat(peaks.cacheBytes()).isBetween(limit / 8, limit * 2 / 5);
  }

  /** Kafka's users commonly set both sizes. The pages of such a heap become resident only later. */
  @Test
  void cacheLeavesRoomForAHeapThatIsCommittedButUntouched() throws Exception {
    long limit = ChartMemory.bytesOf("limits");

    Peaks peaks = run(limit, Map.of("DURE_JVM_OPTS", "-Xms1400m -Xmx1400m"), 2);

    assertThat(peaks.cacheBytes() + 1_400 * MIB + OTHER_BYTES).isLessThan(limit);
  }

  /** The group stands for the node. */
  @Test
  void brokerWithoutALimitStaysWithinItsRequest() throws Exception {
    long request = ChartMemory.bytesOf("requests");

    Peaks peaks = run(2 * request, Map.of("MEMORY_REQUEST", Long.toString(request)), 2);

    assertThat(peaks.cacheBytes()).isPositive();
    assertThat(peaks.residentBytes()).isLessThan(request);
  }

  @Test
  void tenThousandBusyPartitionsNeedNoMemoryBeyondTheCache() throws Exception {
    long limit = ChartMemory.bytesOf("limits");

    Peaks peaks =
        run(
            limit,
            Map.of("DURE_JVM_OPTS", "-Xms1g -Xmx1g"),
            1,
            MANY_PARTITIONS,
            MemoryLimitIT::writeToMany);

    assertThat(peaks.cacheBytes()).isBetween(200 * MIB, 256 * MIB);
    assertThat(peaks.residentBytes())
        .isLessThan(1_024 * MIB + peaks.cacheBytes() + 2 * OTHER_BYTES);
  }

  /** Amazon ECS sets the limit on the task, which is the parent of the container's group. */
  @Test
  void brokerSurvivesALaggingConsumerUnderALimitThatItsContainerHides() throws Exception {
    assumeTrue(ControlGroup.own("memory").isPresent(), "skipped: the test requires cgroup v1");
    try (var task = ControlGroup.withMemoryLimit(768 * MIB);
        var container = ControlGroup.create(task.path(), "memory.limit_in_bytes", "-1")) {
      var broker =
          BrokerFork.start(
              List.of("-XX:MaxRAMPercentage=25"), "node", FreePorts.next(), directory, List.of());
      try {
        broker.awaitReady();
        broker.stop();
        broker.restartWithWrapper(container.containerWrapper());
        writeAheadOfAConsumer(broker);
      } finally {
        broker.kill();
      }
    }
  }

  /** Writes 1.3 GB, and keeps the consumer 200 MB behind. */
  private static void writeAheadOfAConsumer(BrokerFork broker) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
    var partition = new TopicPartition("t", 0);
    byte[] value = new byte[RECORD_BYTES];
    try (var producer =
            new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
        var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      for (int written = 1; written <= 2_600; written++) {
        assertThat(producer.send(new ProducerRecord<>("t", 0, null, value)))
            .as("record %d", written)
            .succeedsWithin(Duration.ofMinutes(1));
        while (consumer.position(partition) < written - 400) {
          assertThat(broker.isAlive()).as("alive after %d records", written).isTrue();
          consumer.poll(Duration.ofMillis(100));
        }
      }
    }
  }

  private interface Load {
    Peaks run(BrokerFork broker, ControlGroup group) throws Exception;
  }

  private Peaks run(long limit, Map<String, String> environment, int loops) throws Exception {
    return run(limit, environment, loops, PARTITIONS, this::load);
  }

  private Peaks run(
      long limit, Map<String, String> environment, int loops, int partitions, Load load)
      throws Exception {
    ChartMemory chart = ChartMemory.in(environment);
    List<String> arguments = new ArrayList<>(chart.arguments());
    arguments.addAll(List.of("-c", "console=127.0.0.1:0", "-c", "num.network.threads=" + loops));
    try (var group = ControlGroup.withMemoryLimit(limit)) {
      var broker =
          BrokerFork.start(
              chart.flags(), "node", FreePorts.next(1).getFirst(), directory, arguments);
      try {
        broker.awaitReady();
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", broker.address()))) {
          admin.createTopics(List.of(new NewTopic("t", partitions, (short) 1))).all().get();
        }
        broker.stop();
        broker.restartWithWrapper(group.wrapper());
        Peaks peaks = load.run(broker, group);
        System.out.println(chart + ", " + loops + " loops: " + peaks);
        return peaks;
      } finally {
        broker.kill();
      }
    }
  }

  /** Each round writes further records, while a consumer reads all from the start. */
  private Peaks load(BrokerFork broker, ControlGroup group) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
    var partitions =
        IntStream.range(0, PARTITIONS).mapToObj(it -> new TopicPartition("t", it)).toList();
    long cacheBytes = 0;
    long groupBytes = 0;
    try (var consumer =
            new KafkaConsumer<>(
                settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        var writer = Executors.newSingleThreadExecutor()) {
      consumer.assign(partitions);
      for (int round = 1; round <= ROUNDS; round++) {
        evictPages();
        Future<?> writes = writer.submit(() -> write(settings));
        consumer.seekToBeginning(partitions);
        for (int read = 0; read < round * RECORDS_PER_ROUND; ) {
          read += consumer.poll(Duration.ofSeconds(1)).count();
          assertThat(broker.isAlive()).as(broker::logTail).isTrue();
          groupBytes = Math.max(groupBytes, group.usedBytes());
        }
        writes.get();
        cacheBytes = Math.max(cacheBytes, valueOf("dure_tail_cache_bytes", broker.metrics()));
      }
    }
    String status = Files.readString(Path.of("/proc/" + broker.pid() + "/status"));
    return new Peaks(cacheBytes, valueOf("RssAnon:", status) << 10, groupBytes);
  }

  /** Writes 2 GB, in full batches to one partition after another. */
  private static Peaks writeToMany(BrokerFork broker, ControlGroup group) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", broker.address());
    byte[] value = new byte[10_000];
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      assertThat(
              IntStream.range(0, 20 * MANY_PARTITIONS)
                  .mapToObj(i ->
                      producer.send(new ProducerRecord<>("t", i % MANY_PARTITIONS, null, value)))
                  .toList())
          .allSatisfy(Future::get);
    }
    String status = Files.readString(Path.of("/proc/" + broker.pid() + "/status"));
    long cacheBytes = valueOf("dure_tail_cache_bytes", broker.metrics());
    return new Peaks(cacheBytes, valueOf("RssAnon:", status) << 10, group.usedBytes());
  }

  private static void write(Map<String, Object> settings) {
    byte[] value = new byte[RECORD_BYTES];
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      assertThat(
              IntStream.range(0, RECORDS_PER_ROUND)
                  .mapToObj(
                      i -> producer.send(new ProducerRecord<>("t", i % PARTITIONS, null, value)))
                  .toList())
          .allSatisfy(Future::get);
    }
  }

  private void evictPages() throws IOException, InterruptedException {
    String command =
        "find . -name '*.log' -size +1M -exec dd if={} iflag=nocache count=0 status=none ';'";
    assertThat(
            new ProcessBuilder("sh", "-c", command).directory(directory.toFile()).start().waitFor())
        .isZero();
  }

  private static long valueOf(String name, String lines) {
    return (long)
        Double.parseDouble(
            Pattern.compile("(?m)^" + name + "\\s+(\\S+)")
                .matcher(lines)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
  }
}
