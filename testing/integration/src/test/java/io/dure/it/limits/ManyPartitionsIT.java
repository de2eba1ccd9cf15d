package io.dure.it.limits;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.RawConnection;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchResponse;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests one broker with 100,000 replicas that writes more of them than it has file descriptors. */
@Tag("soak")
class ManyPartitionsIT {
  private static final int TOPICS = 10;
  private static final int PARTITIONS = 10_000;
  private static final int OPEN_FILE_LIMIT = 1_000;

  /** The partitions of each topic that are written, 2,000 in total. */
  private static final List<Integer> WRITTEN =
      IntStream.range(0, PARTITIONS).filter(i -> i % 50 == 0).boxed().toList();

  private static final List<String> NAMES =
      IntStream.range(0, TOPICS).mapToObj(i -> "t" + i).toList();

  @TempDir private Path directory;
  private final int port = FreePorts.next(1).getFirst();

  @Test
  void onlyWrittenPartitionsHaveFilesAndTheirRecordsSurviveKill() throws Exception {
    BrokerFork broker = BrokerFork.start(List.of("-Xmx1280m"), "node", port, directory, List.of());
    try {
      broker.awaitReady();
      broker.kill();
      broker.restartWithWrapper(
          List.of("sh", "-c", "ulimit -n " + OPEN_FILE_LIMIT + " && exec \"$@\"", "sh"));
      broker.awaitReady();
      createTopics();
      awaitValues(NAMES.getLast(), List.of());
      assertThat(directories()).isEmpty();

      for (String topic : NAMES) {
        awaitValues(topic, List.of());
        produce(topic, 0);
      }
      broker.kill();
      broker.restart();
      broker.awaitReady();

      for (String topic : NAMES) {
        awaitValues(topic, WRITTEN.stream().map(i -> topic + "-" + i).toList());
        produce(topic, 1);
      }
      assertThat(directories()).hasSize(TOPICS * WRITTEN.size());
      assertThat(Files.readString(directory.resolve("node.log")))
          .doesNotContain("ERROR", "limit of open files");
    } finally {
      broker.kill();
    }
  }

  private void createTopics() throws Exception {
    try (Admin admin = Admin.create(Map.of("bootstrap.servers", "127.0.0.1:" + port))) {
      for (String topic : NAMES) {
        admin
            .createTopics(List.of(new NewTopic(topic, PARTITIONS, (short) 1)))
            .all()
            .get(60, TimeUnit.SECONDS);
      }
    }
  }

  private List<String> directories() throws IOException {
    try (Stream<Path> entries = Files.list(directory.resolve("node"))) {
      return entries
          .map(it -> it.getFileName().toString())
          .filter(it -> it.matches("t\\d-\\d+"))
          .toList();
    }
  }

  /** Writes each partition's name to it, and expects the record at {@code offset}. */
  private void produce(String topic, long offset) throws IOException {
    var data = new ProduceRequestData.TopicProduceData().setName(topic);
    for (int index : WRITTEN) {
      var record =
          new SimpleRecord(System.currentTimeMillis(), (topic + "-" + index).getBytes(UTF_8));
      data.partitionData()
          .add(
              new ProduceRequestData.PartitionProduceData()
                  .setIndex(index)
                  .setRecords(MemoryRecords.withRecords(Compression.NONE, record)));
    }
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(data);
    try (var connection = new RawConnection(port)) {
      ProduceResponseData response = connection.sendAndReceive(ApiKeys.PRODUCE, 9, request);
      assertThat(response.responses().iterator().next().partitionResponses())
          .hasSameSizeAs(WRITTEN)
          .allMatch(it -> it.errorCode() == Errors.NONE.code() && it.baseOffset() == offset);
    }
  }

  /** Waits until the broker serves the sampled partitions with exactly these values. */
  private void awaitValues(String topic, List<String> expected) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(90))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(() -> assertThat(values(topic)).isEqualTo(expected));
  }

  private List<String> values(String topic) throws IOException {
    List<String> values = new ArrayList<>();
    for (FetchResponseData.PartitionData partition : fetch(topic)) {
      assertThat(Errors.forCode(partition.errorCode())).isEqualTo(Errors.NONE);
      FetchResponse.recordsOrFail(partition)
          .records()
          .forEach(record -> values.add(UTF_8.decode(record.value()).toString()));
    }
    return values;
  }

  private List<FetchResponseData.PartitionData> fetch(String topic) throws IOException {
    var wanted = new FetchRequestData.FetchTopic().setTopic(topic);
    for (int index : WRITTEN) {
      wanted
          .partitions()
          .add(
              new FetchRequestData.FetchPartition()
                  .setPartition(index)
                  .setPartitionMaxBytes(1_000));
    }
    try (var connection = new RawConnection(port)) {
      FetchResponseData response =
          connection.sendAndReceive(
              ApiKeys.FETCH, 12, new FetchRequestData().setTopics(List.of(wanted)));
      return response.responses().getFirst().partitions();
    }
  }
}
