package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.apache.kafka.common.requests.InitProducerIdResponse;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Workloads with a fixed amount of work. They send the same requests regardless of machine load, so
 * that CPU time per byte and per request is comparable between runs. The requests match those of a
 * default idempotent producer with acks=all and of a default consumer.
 */
final class RawLoads {
  private static final short INIT_VERSION = 4;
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
      this.frame = ProduceFrames.encode(topic, partitions, () -> batch);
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
        ByteBuffer response = wire.receive();
        Wire.skipHeader(response);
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
      ProduceFrames.check(wire.receive(), batches.size());
      inFlight--;
    }

    @Override
    public void close() throws IOException {
      wire.close();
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
      for (Map.Entry<Node, List<Integer>> each : new Clients(bootstrap).leaders(topic).entrySet()) {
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
      var leaders = List.copyOf(new Clients(bootstrap).leaders(topic).entrySet());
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
    for (Map.Entry<Node, List<Integer>> each : new Clients(bootstrap).leaders(topic).entrySet()) {
      try (var wire = new Wire(each.getKey().host(), each.getKey().port())) {
        var cursor = new FetchCursor(topic, each.getValue());
        long share = bytes * each.getValue().size() / LoadTopic.PARTITIONS;
        while (!cursor.isAtEnd() && cursor.bytes() < share) {
          wire.send(cursor.frame());
          cursor.advance(wire.receive());
          requests++;
        }
        read += cursor.bytes();
      }
    }
    return new Done(requests, read);
  }

  private static void closeAll(List<ProducerConnection> connections) throws IOException {
    for (ProducerConnection connection : connections) {
      connection.close();
    }
  }
}
