package io.dure.bench;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Encodes produce requests with acks=all, and checks their responses without allocating. */
final class ProduceFrames {
  static final short VERSION = 11;
  private static final int TIMEOUT_MS = 30_000;

  /** The base offset, log append time and log start offset in a partition's response. */
  private static final int OFFSETS_BYTES = 3 * Long.BYTES;

  private ProduceFrames() {}

  /** The content of a batch. */
  record Shape(int records, int recordBytes) {
    /** The records of 1 KB that fit in the Java producer's default batch of 16 KiB. */
    static final Shape FULL_BATCH = new Shape(15, 1_024);

    long valueBytes() {
      return (long) records * recordBytes;
    }
  }

  /**
   * Encodes a request with one batch of random values for each partition. The batches are not
   * idempotent, so the frame can be sent repeatedly without a new sequence number and checksum.
   */
  static ByteBuffer repeatable(String topic, List<Integer> partitions, Shape shape) {
    var random = new SplittableRandom();
    return encode(topic, partitions, () -> randomBatch(shape, random));
  }

  private static MemoryRecords randomBatch(Shape shape, SplittableRandom random) {
    var records = new SimpleRecord[shape.records()];
    Arrays.setAll(
        records,
        _ -> {
          var value = new byte[shape.recordBytes()];
          random.nextBytes(value);
          return new SimpleRecord(System.currentTimeMillis(), value);
        });
    return MemoryRecords.withRecords(Compression.NONE, records);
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
