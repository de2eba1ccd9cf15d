package io.dure.bench;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * A pre-encoded fetch request for some partitions of one broker, with a default consumer's limits.
 * It starts at offset 0, and each response advances its offsets. Only batch headers are decoded.
 * Not thread-safe.
 */
final class FetchCursor {
  private static final short VERSION = 12;

  /** A placeholder by which the fetch offsets are found in the encoded request. */
  private static final long MARKER = 0x7A5A_1234_5678_9ABCL;

  private final ByteBuffer frame;

  /** The position of each partition's fetch offset in the frame. */
  private final Map<Integer, Integer> offsetAt = new LinkedHashMap<>();

  private long records;
  private long bytes;
  private boolean atEnd;

  FetchCursor(String topic, List<Integer> partitions) {
    var data =
        new FetchRequestData()
            .setMaxWaitMs(500)
            .setMinBytes(1)
            .setMaxBytes(50 << 20)
            .setSessionEpoch(-1);
    var of = new FetchRequestData.FetchTopic().setTopic(topic);
    for (int partition : partitions) {
      of.partitions()
          .add(
              new FetchRequestData.FetchPartition()
                  .setPartition(partition)
                  .setFetchOffset(MARKER)
                  .setPartitionMaxBytes(1 << 20));
    }
    data.topics().add(of);
    frame = Wire.frame(ApiKeys.FETCH, new FetchRequest(data, VERSION));
    int at = 0;
    for (int partition : partitions) {
      while (frame.getLong(at) != MARKER) {
        at++;
      }
      offsetAt.put(partition, at);
      frame.putLong(at, 0);
    }
  }

  /** Returns the request for the current offsets. */
  ByteBuffer frame() {
    return frame.rewind();
  }

  void seek(int partition, long offset) {
    frame.putLong(offsetAt.get(partition), offset);
  }

  void seekToBeginning() {
    offsetAt.keySet().forEach(partition -> seek(partition, 0));
    atEnd = false;
  }

  /**
   * Advances past the complete batches of a response without its length prefix.
   *
   * @throws IllegalStateException if the response has an error code or omits an offset
   */
  void advance(ByteBuffer response) {
    Wire.skipHeader(response);
    var data = FetchResponse.parse(new ByteBufferAccessor(response), VERSION).data();
    check(data.errorCode());
    atEnd = true;
    for (var topic : data.responses()) {
      for (var partition : topic.partitions()) {
        check(partition.errorCode());
        long offset = frame.getLong(offsetAt.get(partition.partitionIndex()));
        for (RecordBatch batch : ((MemoryRecords) partition.records()).batches()) {
          if (batch.baseOffset() != offset) {
            throw new IllegalStateException(
                "fetch returned offset " + batch.baseOffset() + " instead of " + offset);
          }
          records += batch.nextOffset() - offset;
          bytes += batch.sizeInBytes();
          offset = batch.nextOffset();
        }
        seek(partition.partitionIndex(), offset);
        atEnd &= offset >= partition.highWatermark();
      }
    }
  }

  private static void check(short error) {
    if (error != 0) {
      throw new IllegalStateException("fetch failed with error " + error);
    }
  }

  /** Whether the last response reached the high watermark of every partition. */
  boolean isAtEnd() {
    return atEnd;
  }

  /** Returns the number of records read so far. */
  long records() {
    return records;
  }

  /** Returns the size of the batches read so far. */
  long bytes() {
    return bytes;
  }
}
