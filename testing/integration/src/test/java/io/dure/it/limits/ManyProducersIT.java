package io.dure.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.dure.it.fixture.BrokerFork;
import io.dure.it.fixture.RawConnection;
import io.dure.test.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A producer misses a response, and many others write to its partition before it retries. */
@Tag("soak")
class ManyProducersIT {
  private static final int OTHER_PRODUCERS = 55_000;
  private static final int IN_FLIGHT = 200;
  private static final int PRODUCE_VERSION = 9;

  private final int port = FreePorts.next();
  private volatile boolean dropsResponses;

  @Test
  void retryIsStoredOnceEvenAfterARestart(@TempDir Path directory) throws Exception {
    try (var relay = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> relay(relay));
      String address = "127.0.0.1:" + relay.getLocalPort();
      var broker =
          BrokerFork.start(
              List.of("-Xmx1g"), "broker", port, directory, List.of("--advertise", address));
      try (var producer =
          new KafkaProducer<>(
              Map.<String, Object>of("bootstrap.servers", address),
              new StringSerializer(),
              new StringSerializer())) {
        broker.awaitReady();
        producer.send(new ProducerRecord<>("t", 0, null, "first")).get();

        dropsResponses = true;
        var retried = producer.send(new ProducerRecord<>("t", 0, null, "retried"));
        await().until(() -> endOffset() == 2);
        writeWithOtherProducers();
        broker.kill();
        assertThat(retried).isNotDone();
        dropsResponses = false;
        broker.restart();

        assertThat(retried.get().offset()).isOne();
        assertThat(endOffset()).isEqualTo(2 + OTHER_PRODUCERS);
      } finally {
        broker.kill();
      }
    }
  }

  private long endOffset() throws IOException {
    var partition = new ListOffsetsPartition().setTimestamp(-1).setCurrentLeaderEpoch(-1);
    var topic = new ListOffsetsTopic().setName("t").setPartitions(List.of(partition));
    var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(topic));
    try (var connection = new RawConnection(port)) {
      ListOffsetsResponseData response =
          connection.sendAndReceive(ApiKeys.LIST_OFFSETS, 5, request);
      return response.topics().getFirst().partitions().getFirst().offset();
    }
  }

  private void writeWithOtherProducers() throws IOException {
    try (var connection = new RawConnection(port)) {
      for (int i = 0; i < OTHER_PRODUCERS + IN_FLIGHT; i++) {
        if (i < OTHER_PRODUCERS) {
          connection.send(ApiKeys.PRODUCE, PRODUCE_VERSION, firstBatchOf(1_000_000L + i));
        }
        if (i >= IN_FLIGHT) {
          connection.receive(ApiKeys.PRODUCE, PRODUCE_VERSION);
        }
      }
    }
  }

  private static ProduceRequestData firstBatchOf(long producerId) {
    var record = new SimpleRecord(System.currentTimeMillis(), new byte[1]);
    var records =
        MemoryRecords.withIdempotentRecords(Compression.NONE, producerId, (short) 0, 0, record);
    var topic = new ProduceRequestData.TopicProduceData().setName("t");
    topic.partitionData().add(new ProduceRequestData.PartitionProduceData().setRecords(records));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(topic);
    return request;
  }

  private void relay(ServerSocket listener) {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        Thread.startVirtualThread(() -> relay(client));
      } catch (IOException e) {
        // The test has ended.
      }
    }
  }

  private void relay(Socket client) {
    try (client;
        var broker = new Socket("127.0.0.1", port)) {
      Thread.startVirtualThread(() -> copy(client, broker, () -> false));
      copy(broker, client, () -> dropsResponses);
    } catch (IOException e) {
      // The broker is not running, and the client connects again.
    }
  }

  private static void copy(Socket from, Socket to, BooleanSupplier drops) {
    byte[] buffer = new byte[8_192];
    try (to) {
      for (int read; (read = from.getInputStream().read(buffer)) >= 0; ) {
        to.getOutputStream().write(buffer, 0, drops.getAsBoolean() ? 0 : read);
      }
    } catch (IOException e) {
      // One side has closed its connection.
    }
  }
}
