package io.dure.bench;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A blocking connection that sends prebuilt frames, so that client overhead is negligible. One
 * thread may send while another receives.
 */
final class Wire implements AutoCloseable {
  private static final int CORRELATION_AT = 8;
  private static final int SIZE_BYTES = 4;

  private final SocketChannel channel;
  private final ByteBuffer size = ByteBuffer.allocate(SIZE_BYTES);
  private ByteBuffer response = ByteBuffer.allocate(64 << 10);
  private int nextCorrelation;

  Wire(String host, int port) throws IOException {
    channel = SocketChannel.open(new InetSocketAddress(host, port));
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  /** Serializes a request with its length prefix and header. */
  static ByteBuffer frame(ApiKeys api, AbstractRequest request) {
    ByteBuffer body =
        request.serializeWithHeader(new RequestHeader(api, request.version(), "dure-bench", 0));
    return ByteBuffer.allocateDirect(SIZE_BYTES + body.remaining())
        .putInt(body.remaining())
        .put(body)
        .flip();
  }

  /** Skips the correlation ID and the empty tagged fields of a flexible response header. */
  static void skipHeader(ByteBuffer response) {
    response.position(Integer.BYTES + 1);
  }

  void send(ByteBuffer frame) throws IOException {
    frame.putInt(CORRELATION_AT, nextCorrelation++);
    ByteBuffer left = frame.duplicate();
    while (left.hasRemaining()) {
      channel.write(left);
    }
  }

  /**
   * Returns the next response without its length prefix. The buffer is valid until the next call.
   */
  ByteBuffer receive() throws IOException {
    read(size.clear());
    int length = size.getInt(0);
    if (response.capacity() < length) {
      response = ByteBuffer.allocate(length);
    }
    read(response.clear().limit(length));
    return response.flip();
  }

  private void read(ByteBuffer into) throws IOException {
    while (into.hasRemaining()) {
      if (channel.read(into) < 0) {
        throw new EOFException("the broker closed the connection");
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
