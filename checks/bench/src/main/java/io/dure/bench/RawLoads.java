package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.zip.CRC32C;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Workloads with a fixed amount of work. They send the same requests regardless of machine load, so
 * that CPU time per byte and per request is comparable between runs. The requests match those of a
 * default idempotent producer with acks=all and of a default consumer.
 */
final class RawLoads {
  private static final short PRODUCE_VERSION = 11;
  private static final short FETCH_VERSION = 12;
  private static final short INIT_VERSION = 4;
  private static final int PARTITIONS = 6;
  private static final int IN_FLIGHT = 5;
  private static final int TIMEOUT_MS = 30_000;
  private static final int CRC_AT = 17;
  private static final int CRC_FROM = 21;
  private static final int SEQUENCE_AT = 53;

  private final String bootstrap;
  private final int batchBytes;

  /**
   * Creates the workloads.
   *
   * @param batchBytes the size of a full batch, like the producer's {@code batch.size}
   */
  RawLoads(String bootstrap, int batchBytes) {
    this.bootstrap = bootstrap;
    this.batchBytes = batchBytes;
  }

  /** The amount of work completed. */
  record Done(long requests, long valueBytes) {}

  /** A connection to one broker, with a prepared produce request. */
  private static final class ProducerConnection implements AutoCloseable {
    final Wire wire;
    final ByteBuffer frame;
    final int records;
    final long valueBytes;
    private final List<ByteBuffer> batches = new ArrayList<>();
    private int sequence;
    private int partitionAt;
    private List<Integer> inTurn = List.of();
    private int turn;
    int inFlight;

    ProducerConnection(
        Node broker, String topic, List<Integer> partitions, int records, int sizeBytes)
        throws IOException {
      this.wire = new Wire(broker.host(), broker.port());
      this.records = records;
      this.valueBytes = (long) partitions.size() * records * sizeBytes;
      byte[] value = Workloads.value(sizeBytes);
      var all = new SimpleRecord[records];
      java.util.Arrays.fill(all, new SimpleRecord(System.currentTimeMillis(), value));
      MemoryRecords batch =
          MemoryRecords.withIdempotentRecords(Compression.NONE, producerId(), (short) 0, 0, all);
      var topicData = new ProduceRequestData.TopicProduceData().setName(topic);
      for (int partition : partitions) {
        topicData
            .partitionData()
            .add(
                new ProduceRequestData.PartitionProduceData()
                    .setIndex(partition)
                    .setRecords(batch));
      }
      var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
      data.topicData().add(topicData);
      this.frame = Wire.frame(ApiKeys.PRODUCE, new ProduceRequest(data, PRODUCE_VERSION));
      ByteBuffer bytes = batch.buffer();
      int at = 0;
      for (int ignored : partitions) {
        while (frame.slice(at, bytes.remaining()).mismatch(bytes) >= 0) {
          at++;
        }
        batches.add(frame.slice(at, bytes.remaining()));
        partitionAt = at - ByteUtils.sizeOfUnsignedVarint(bytes.remaining() + 1) - Integer.BYTES;
        at += bytes.remaining();
      }
    }

    private long producerId() throws IOException {
      var data = new InitProducerIdRequestData().setTransactionalId(null);
      data.setTransactionTimeoutMs(TIMEOUT_MS);
      data.setProducerId(-1).setProducerEpoch((short) -1);
      while (true) {
        wire.send(
            Wire.frame(
                ApiKeys.INIT_PRODUCER_ID,
                new InitProducerIdRequest.Builder(data).build(INIT_VERSION)));
        ByteBuffer response = afterHeader(wire.receive(), true);
        var found = InitProducerIdResponse.parse(new ByteBufferAccessor(response), INIT_VERSION);
        if (found.data().errorCode() == 0) {
          return found.data().producerId();
        }
      }
    }

    /** Rotates a single-batch request through the given partitions. */
    ProducerConnection inTurn(List<Integer> partitions) {
      inTurn = partitions;
      return this;
    }

    void send() throws IOException {
      for (ByteBuffer batch : batches) {
        batch.putInt(SEQUENCE_AT, sequence);
        var crc = new CRC32C();
        crc.update(batch.slice(CRC_FROM, batch.remaining() - CRC_FROM));
        batch.putInt(CRC_AT, (int) crc.getValue());
      }
      if (!inTurn.isEmpty()) {
        frame.putInt(partitionAt, inTurn.get(turn));
        turn = (turn + 1) % inTurn.size();
      }
      if (turn == 0) {
        sequence = (int) (((long) sequence + records) & Integer.MAX_VALUE);
      }
      wire.send(frame);
      inFlight++;
    }

    void receive() throws IOException {
      ByteBuffer response = afterHeader(wire.receive(), true);
      inFlight--;
      ProduceResponse.parse(new ByteBufferAccessor(response), PRODUCE_VERSION)
          .data()
          .responses()
          .forEach(topic ->
              topic
                  .partitionResponses()
                  .forEach(partition -> {
                    if (partition.errorCode() != 0) {
                      throw new IllegalStateException(
                          "produce failed with error " + partition.errorCode());
                    }
                  }));
    }

    @Override
    public void close() throws IOException {
      wire.close();
    }
  }

  /** Skips the correlation ID and, for flexible versions, the tagged fields. */
  private static ByteBuffer afterHeader(ByteBuffer response, boolean flexible) {
    return response.position(flexible ? 5 : 4);
  }

  /** Creates a topic and waits until each partition has accepted a record. */
  void prepare(String topic) throws ExecutionException, InterruptedException {
    var clients = new Clients(bootstrap);
    clients.createTopic(topic, PARTITIONS);
    try (var producer = clients.producer(Map.of("acks", "all", "linger.ms", 0))) {
      for (int partition = 0; partition < PARTITIONS; partition++) {
        producer.send(new ProducerRecord<>(topic, partition, null, new byte[1])).get();
      }
    }
  }

  /**
   * Produces requests with a full batch for each partition, with five requests in flight per
   * broker.
   */
  Done produce(String topic, int sizeBytes, long valueBytes)
      throws IOException, ExecutionException, InterruptedException {
    int records = Math.max(1, (batchBytes - 61) / (sizeBytes + (sizeBytes < 120 ? 8 : 10)));
    List<ProducerConnection> connections = new ArrayList<>();
    try {
      for (Map.Entry<Node, List<Integer>> each : leaders(topic).entrySet()) {
        connections.add(
            new ProducerConnection(each.getKey(), topic, each.getValue(), records, sizeBytes));
      }
      long requests = 0;
      long sent = 0;
      while (sent < valueBytes) {
        for (ProducerConnection connection : connections) {
          while (connection.inFlight < IN_FLIGHT) {
            connection.send();
            requests++;
            sent += connection.valueBytes;
          }
          connection.receive();
        }
      }
      for (ProducerConnection connection : connections) {
        while (connection.inFlight > 0) {
          connection.receive();
        }
      }
      return new Done(requests, sent);
    } finally {
      closeAll(connections);
    }
  }

  /**
   * Runs producers that each keep one record in flight and rotate through their share of the
   * partitions.
   */
  Done small(String topic, int producers, int sizeBytes, long requests)
      throws IOException, ExecutionException, InterruptedException {
    List<ProducerConnection> connections = new ArrayList<>();
    try {
      var leaders = List.copyOf(leaders(topic).entrySet());
      int perBroker = Math.max(1, producers / leaders.size());
      for (int i = 0; i < producers; i++) {
        Map.Entry<Node, List<Integer>> leader = leaders.get(i % leaders.size());
        List<Integer> led = leader.getValue();
        List<Integer> share = new ArrayList<>();
        for (int at = i / leaders.size() % led.size(); at < led.size(); at += perBroker) {
          share.add(led.get(at));
        }
        connections.add(
            new ProducerConnection(leader.getKey(), topic, share.subList(0, 1), 1, sizeBytes)
                .inTurn(share));
      }
      for (ProducerConnection connection : connections) {
        connection.send();
      }
      long completed = 0;
      while (completed < requests) {
        for (ProducerConnection connection : connections) {
          connection.receive();
          connection.send();
          completed++;
        }
      }
      for (ProducerConnection connection : connections) {
        connection.receive();
      }
      return new Done(completed + connections.size(), (completed + connections.size()) * sizeBytes);
    } finally {
      closeAll(connections);
    }
  }

  /**
   * Fetches at least the given number of bytes from the beginning, or all data if there is less.
   */
  Done fetch(String topic, long bytes)
      throws IOException, ExecutionException, InterruptedException {
    long requests = 0;
    long read = 0;
    for (Map.Entry<Node, List<Integer>> each : leaders(topic).entrySet()) {
      try (var wire = new Wire(each.getKey().host(), each.getKey().port())) {
        Map<Integer, Long> offsets = new TreeMap<>();
        each.getValue().forEach(partition -> offsets.put(partition, 0L));
        long received = 1;
        long end = read + bytes * each.getValue().size() / PARTITIONS;
        while (received > 0 && read < end) {
          wire.send(fetchFrame(topic, offsets));
          received = 0;
          ByteBuffer response = afterHeader(wire.receive(), true);
          var data = FetchResponse.parse(new ByteBufferAccessor(response), FETCH_VERSION).data();
          for (var of : data.responses()) {
            for (var partition : of.partitions()) {
              if (partition.errorCode() != 0) {
                throw new IllegalStateException("fetch failed with error " + partition.errorCode());
              }
              for (RecordBatch batch : ((MemoryRecords) partition.records()).batches()) {
                offsets.put(partition.partitionIndex(), batch.nextOffset());
                received += batch.sizeInBytes();
              }
            }
          }
          read += received;
          requests++;
        }
      }
    }
    return new Done(requests, read);
  }

  private static ByteBuffer fetchFrame(String topic, Map<Integer, Long> offsets)
      throws IOException {
    var data =
        new FetchRequestData()
            .setMaxWaitMs(500)
            .setMinBytes(1)
            .setMaxBytes(50 << 20)
            .setSessionEpoch(-1);
    var of = new FetchRequestData.FetchTopic().setTopic(topic);
    offsets.forEach((partition, offset) ->
        of.partitions()
            .add(
                new FetchRequestData.FetchPartition()
                    .setPartition(partition)
                    .setFetchOffset(offset)
                    .setPartitionMaxBytes(1 << 20)));
    data.topics().add(of);
    return Wire.frame(ApiKeys.FETCH, new FetchRequest(data, FETCH_VERSION));
  }

  private Map<Node, List<Integer>> leaders(String topic)
      throws ExecutionException, InterruptedException {
    Map<Node, List<Integer>> leaders = new java.util.LinkedHashMap<>();
    try (var admin = new Clients(bootstrap).admin()) {
      admin
          .describeTopics(List.of(topic))
          .allTopicNames()
          .get()
          .get(topic)
          .partitions()
          .forEach(
              p -> leaders.computeIfAbsent(p.leader(), _ -> new ArrayList<>()).add(p.partition()));
    }
    return leaders;
  }

  private static void closeAll(List<ProducerConnection> connections) throws IOException {
    for (ProducerConnection connection : connections) {
      connection.close();
    }
  }
}
