package org.apache.kafka.common.test;

import io.dure.codec.FieldReader;
import io.dure.codec.FieldWriter;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.util.Optional;

/**
 * A broker's report on one of its replicas. The request is encoded here, because Dure's own client
 * requires a later Kafka library than these tests have.
 */
record ReplicaState(int joinedEpoch, long start, long end) {
  private static final short ADMIN_API = 10_002;
  private static final int DESCRIBE_REPLICAS = 102;
  private static final int NO_TAGS = 0;
  private static final int TIMEOUT_MS = 30_000;

  /** Sends DescribeReplicas. The result is empty if the node has no open replica. */
  static Optional<ReplicaState> read(String address, int node, String topic, int partition)
      throws IOException {
    var request = new FieldWriter().int16(ADMIN_API).int16(0).int32(0).string("suite");
    request.varint(DESCRIBE_REPLICAS).int32(node);
    request.varint(1).text(topic).int32(partition).varint(NO_TAGS).varint(NO_TAGS);

    var response = new FieldReader(exchange(address, request.toBuffer()));
    response.int32(); // the correlation ID
    short error = response.int16();
    String message = response.text();
    if (error != 0) {
      throw new IOException("DescribeReplicas failed: " + message);
    }
    response.varint(); // the size of the body
    if (response.varint() == 0) {
      return Optional.empty();
    }
    response.text(); // the topic
    response.int32(); // the partition
    response.varint(); // its tags
    int joinedEpoch = response.int32();
    response.int32(); // the last epoch
    return Optional.of(new ReplicaState(joinedEpoch, response.int64(), response.int64()));
  }

  private static ByteBuffer exchange(String address, ByteBuffer request) throws IOException {
    URI target = URI.create("//" + address.split(",")[0]);
    try (var socket = new Socket(target.getHost(), target.getPort())) {
      socket.setSoTimeout(TIMEOUT_MS);
      var out = new DataOutputStream(socket.getOutputStream());
      out.writeInt(request.remaining());
      Channels.newChannel(out).write(request);
      var in = new DataInputStream(socket.getInputStream());
      return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }
  }
}
