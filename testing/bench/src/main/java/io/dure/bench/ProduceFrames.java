package io.dure.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Encodes produce requests with acks=all, and checks their responses without allocating. */
final class ProduceFrames {
  static final short VERSION = 11;
  private static final int TIMEOUT_MS = 30_000;
  private static final int IN_FLIGHT = 128;

  /** The base offset, log append time and log start offset in a partition's response. */
  private static final int OFFSETS_BYTES = 3 * Long.BYTES;

  private static final String EVENT =
      "{\"order\":\"%08x\",\"customer\":%d,\"state\":\"%s\",\"cents\":%d,\"currency\":\"EUR\"}";
  private static final List<String> STATES = List.of("created", "paid", "shipped", "returned");

  private ProduceFrames() {}

  /**
   * The content of a batch. Unless it is given, a value is random bytes, or text if the batch is
   * compressed.
   */
  record Shape(int records, int recordBytes, CompressionType codec, Optional<byte[]> value) {
    /** The records of 1 KB that fit in the Java producer's default batch of 16 KiB. */
    static final Shape FULL_BATCH = new Shape(15, 1_024);

    Shape(int records, int recordBytes) {
      this(records, recordBytes, CompressionType.NONE, Optional.empty());
    }

    /** Returns records of 1 KB that compress to about the size of the default batch. */
    static Shape compressed(CompressionType codec) {
      return new Shape(50, 1_024, codec, Optional.empty());
    }

    static Shape repeating(byte[] value) {
      return new Shape(FULL_BATCH.records, value.length, CompressionType.NONE, Optional.of(value));
    }

    long valueBytes() {
      return (long) records * recordBytes;
    }
  }

  /**
   * Encodes a request with one batch for each partition. The batches are not idempotent, so the
   * frame can be sent repeatedly without a new sequence number and checksum.
   */
  static ByteBuffer repeatable(String topic, List<Integer> partitions, Shape shape) {
    var random = new SplittableRandom();
    return encode(topic, partitions, () -> randomBatch(shape, random));
  }

  static MemoryRecords randomBatch(Shape shape, SplittableRandom random) {
    var records = new SimpleRecord[shape.records()];
    Arrays.setAll(
        records,
        _ -> {
          var value = new byte[shape.recordBytes()];
          if (shape.codec() == CompressionType.NONE) {
            random.nextBytes(value);
          } else {
            fillWithText(value, random);
          }
          return new SimpleRecord(System.currentTimeMillis(), shape.value().orElse(value));
        });
    return MemoryRecords.withRecords(Compression.of(shape.codec()).build(), records);
  }

  /** Writes JSON objects with random numbers, which compress as typical events do. */
  private static void fillWithText(byte[] value, SplittableRandom random) {
    var text = new StringBuilder();
    while (text.length() < value.length) {
      text.append(
          EVENT.formatted(
              random.nextInt(),
              random.nextInt(100_000),
              STATES.get(random.nextInt(STATES.size())),
              random.nextInt(10_000)));
    }
    System.arraycopy(text.toString().getBytes(StandardCharsets.UTF_8), 0, value, 0, value.length);
  }

  static ByteBuffer encode(String topic, List<Integer> partitions, Supplier<MemoryRecords> batch) {
    var topicData = new ProduceRequestData.TopicProduceData().setName(topic);
    for (int partition : partitions) {
      topicData
          .partitionData()
          .add(
              new ProduceRequestData.PartitionProduceData()
                  .setIndex(partition)
                  .setRecords(batch.get()));
    }
    var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
    data.topicData().add(topicData);
    return Wire.frame(ApiKeys.PRODUCE, new ProduceRequest(data, VERSION));
  }

  /**
   * Writes numbered batches in order to each of the first partitions, with many requests in flight.
   */
  static void write(
      Wire wire, String topic, int partitions, long batches, LongFunction<MemoryRecords> batch)
      throws IOException {
    List<Integer> indexes = IntStream.range(0, partitions).boxed().toList();
    for (long i = 0; i < batches + IN_FLIGHT; i++) {
      if (i < batches) {
        MemoryRecords records = batch.apply(i);
        wire.send(encode(topic, indexes, () -> records));
      }
      if (i >= IN_FLIGHT) {
        check(wire.receive(), partitions);
      }
    }
  }

  /**
   * Checks a response without its length prefix.
   *
   * @throws IllegalStateException unless it acknowledges that many partitions of one topic
   */
  static void check(ByteBuffer response, int partitions) {
    Wire.skipHeader(response);
    require(length(response) == 1, "does not have exactly one topic");
    skip(response, length(response));
    require(length(response) == partitions, "has the wrong number of partitions");
    for (int i = 0; i < partitions; i++) {
      int partition = response.getInt();
      short error = response.getShort();
      if (error != 0) {
        throw new IllegalStateException(
            "produce to partition " + partition + " failed with error " + error);
      }
      skip(response, OFFSETS_BYTES);
      require(length(response) == 0, "has record errors");
      skip(response, length(response));
      require(response.get() == 0, "has tagged fields");
    }
  }

  /** Reads the length of a compact array or string. Null counts as empty. */
  private static int length(ByteBuffer buffer) {
    return Math.max(0, ByteUtils.readUnsignedVarint(buffer) - 1);
  }

  private static void skip(ByteBuffer buffer, int bytes) {
    buffer.position(buffer.position() + bytes);
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new IllegalStateException("the produce response " + problem);
    }
  }
}
