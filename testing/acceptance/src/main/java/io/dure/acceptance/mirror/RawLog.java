package io.dure.acceptance.mirror;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/**
 * Reads the batches of a partition with plain Fetch requests, because a consumer shows neither
 * batches nor markers. It shares no code with Dure, and works with both systems.
 */
final class RawLog {
  private static final String CLIENT_ID = "raw-log";
  private static final short FETCH_VERSION = 12;
  private static final short METADATA_VERSION = 9;
  private static final int TIMEOUT_MS = 30_000;

  // Positions in the header of a batch.
  private static final int LENGTH = 8;
  private static final int LEADER_EPOCH = 12;
  private static final int MAGIC = 16;
  private static final int ATTRIBUTES = 21;
  private static final int LAST_OFFSET_DELTA = 23;
  private static final int PRODUCER_ID = 43;
  private static final int RECORD_COUNT = 57;

  /**
   * A batch in format 2.
   *
   * @param content the bytes that follow the leader epoch
   */
  record Batch(long first, long last, int leaderEpoch, ByteBuffer content) {
    long producerId() {
      return content.getLong(PRODUCER_ID - MAGIC);
    }

    int records() {
      return content.getInt(RECORD_COUNT - MAGIC);
    }

    boolean isControl() {
      return (content.getShort(ATTRIBUTES - MAGIC) & 0x20) != 0;
    }

    /** Returns whether the batch only occupies offsets. */
    boolean isFiller() {
      return records() == 0 && producerId() < 0;
    }

    boolean isCopyOf(Batch other) {
      return first == other.first && content.equals(other.content);
    }

    @Override
    public String toString() {
      return "%d..%d (%d records of producer %d)".formatted(first, last, records(), producerId());
    }
  }

  private RawLog() {}

  /** Returns the addresses of the live brokers by ID, as the given broker reports them. */
  static Map<Integer, String> brokers(String address) throws IOException {
    var request = new MetadataRequest(new MetadataRequestData(), METADATA_VERSION);
    return ((MetadataResponse) exchange(address, request, CLIENT_ID))
        .brokers().stream().collect(Collectors.toMap(Node::id, n -> n.host() + ":" + n.port()));
  }

  /** Returns the batches that contain the offsets from {@code start} to {@code end} (exclusive). */
  static List<Batch> read(String leader, TopicPartition partition, long start, long end)
      throws IOException {
    var batches = new ArrayList<Batch>();
    long position = start;
    while (position < end) {
      List<Batch> more = parse(fetch(leader, partition, position));
      if (more.isEmpty() || more.getLast().last() < position) {
        throw new IOException(
            "%s returned no batch of %s at %d".formatted(leader, partition, position));
      }
      more.stream().filter(batch -> batch.first() < end).forEach(batches::add);
      position = more.getLast().last() + 1;
    }
    return batches;
  }

  /** Returns whether the leader throttles this client's fetch of the partition's first batches. */
  static boolean isThrottled(String leader, TopicPartition partition, String clientId)
      throws IOException {
    return exchange(leader, fetchRequest(partition, 0), clientId).throttleTimeMs() > 0;
  }

  private static FetchRequest fetchRequest(TopicPartition partition, long offset) {
    var wanted =
        new FetchPartition()
            .setPartition(partition.partition())
            .setFetchOffset(offset)
            .setPartitionMaxBytes(8 << 20);
    var topic = new FetchTopic().setTopic(partition.topic()).setPartitions(List.of(wanted));
    return new FetchRequest(new FetchRequestData().setTopics(List.of(topic)), FETCH_VERSION);
  }

  private static ByteBuffer fetch(String leader, TopicPartition partition, long offset)
      throws IOException {
    var response = (FetchResponse) exchange(leader, fetchRequest(partition, offset), CLIENT_ID);
    var data = response.data().responses().getFirst().partitions().getFirst();
    if (data.errorCode() != 0) {
      throw new IOException(
          "%s returned %s for %s at %d"
              .formatted(leader, Errors.forCode(data.errorCode()), partition, offset));
    }
    return ((MemoryRecords) data.records()).buffer();
  }

  /** Splits the bytes into batches, and drops an incomplete one at the end. */
  private static List<Batch> parse(ByteBuffer records) throws IOException {
    var batches = new ArrayList<Batch>();
    ByteBuffer rest = records.slice();
    while (rest.limit() > MAGIC && LEADER_EPOCH + rest.getInt(LENGTH) <= rest.limit()) {
      if (rest.get(MAGIC) != 2) {
        throw new IOException("offset " + rest.getLong(0) + " has format " + rest.get(MAGIC));
      }
      int size = LEADER_EPOCH + rest.getInt(LENGTH);
      long first = rest.getLong(0);
      long last = first + rest.getInt(LAST_OFFSET_DELTA);
      batches.add(
          new Batch(first, last, rest.getInt(LEADER_EPOCH), rest.slice(MAGIC, size - MAGIC)));
      rest = rest.slice(size, rest.limit() - size);
    }
    return batches;
  }

  private static AbstractResponse exchange(String address, AbstractRequest request, String clientId)
      throws IOException {
    var header = new RequestHeader(request.apiKey(), request.version(), clientId, 1);
    byte[] body = Utils.toArray(request.serializeWithHeader(header));
    try (var socket = new Socket(Utils.getHost(address), Utils.getPort(address))) {
      socket.setSoTimeout(TIMEOUT_MS);
      socket
          .getOutputStream()
          .write(
              ByteBuffer.allocate(Integer.BYTES + body.length)
                  .putInt(body.length)
                  .put(body)
                  .array());
      var in = new DataInputStream(socket.getInputStream());
      byte[] response = new byte[in.readInt()];
      in.readFully(response);
      return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
    }
  }
}
