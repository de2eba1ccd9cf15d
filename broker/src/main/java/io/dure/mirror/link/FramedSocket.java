package io.dure.mirror.link;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import org.apache.kafka.common.network.ChannelMetadataRegistry;
import org.apache.kafka.common.network.CipherInformation;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.apache.kafka.common.network.SslTransportLayer;
import org.apache.kafka.common.network.TransportLayer;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking client socket that exchanges length-prefixed frames, optionally over TLS. Confined
 * to the link's thread.
 */
final class FramedSocket {
  /** Bounds the direct buffer through which the JDK copies each read. */
  private static final int READ_BYTES = 512 << 10;

  /** The first two bytes of a TLS alert. */
  private static final int TLS_ALERT = 0x1503;

  private final Iterator<InetSocketAddress> addresses;
  private final Optional<Supplier<SSLEngine>> tls;
  private final Selector selector;
  private final ReceiveMemory memory;
  private final ArrayDeque<ByteBuffer> output = new ArrayDeque<>();
  private final ByteBuffer length = ByteBuffer.allocate(Integer.BYTES);
  private TransportLayer transport;
  private boolean connected;
  private @Nullable ByteBuffer frame;

  /** Starts to connect to the first address that accepts the connection. */
  FramedSocket(
      List<InetSocketAddress> addresses,
      Optional<Supplier<SSLEngine>> tls,
      Selector selector,
      ReceiveMemory memory)
      throws IOException {
    this.addresses = addresses.iterator();
    this.tls = tls;
    this.selector = selector;
    this.memory = memory;
    this.transport = open();
  }

  private TransportLayer open() throws IOException {
    SocketChannel channel = SocketChannel.open();
    InetSocketAddress address = addresses.next();
    try {
      channel.configureBlocking(false);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      // A socket that has connected immediately reports no OP_CONNECT, but is writable.
      int event = channel.connect(address) ? SelectionKey.OP_WRITE : SelectionKey.OP_CONNECT;
      SelectionKey key = channel.register(selector, event);
      return tls.isPresent()
          ? SslTransportLayer.create("source", key, tls.get().get(), new NoMetadata())
          : new PlaintextTransportLayer(key);
    } catch (IOException | RuntimeException e) {
      closeQuietly(channel);
      if (addresses.hasNext()) {
        return open();
      }
      throw e;
    }
  }

  /** Returns the stage of a socket that cannot carry frames yet. */
  Optional<ConnectionStage> setupStage() {
    if (!connected) {
      return Optional.of(ConnectionStage.CONNECT);
    }
    return transport.ready() ? Optional.empty() : Optional.of(ConnectionStage.TLS);
  }

  /** Handles the selected events, and returns whether {@link #read} should be called. */
  boolean poll() throws IOException {
    if (!selector.selectedKeys().contains(transport.selectionKey())) {
      return inputDueMs() < Long.MAX_VALUE;
    }
    if (!connected && !finishConnect()) {
      return false;
    }
    if (!transport.ready()) {
      transport.handshake();
    }
    flush();
    return transport.ready();
  }

  private boolean finishConnect() throws IOException {
    try {
      connected = transport.finishConnect();
    } catch (IOException e) {
      if (!addresses.hasNext()) {
        throw e;
      }
      close();
      transport = open();
    }
    if (connected) {
      transport.selectionKey().interestOps(SelectionKey.OP_READ);
    }
    return connected;
  }

  /** Returns the time at which {@link #read} may make progress without a socket event, if any. */
  long inputDueMs() {
    if (setupStage().isPresent()) {
      return Long.MAX_VALUE;
    }
    if (frame == null && !length.hasRemaining()) {
      return NetworkLink.nowMs() + ReceiveMemory.RETRY_MS;
    }
    return transport.hasBytesBuffered() ? 0 : Long.MAX_VALUE;
  }

  /** Queues a frame, which has no length prefix. */
  void add(ByteBuffer body) {
    output.add(
        ByteBuffer.allocate(Integer.BYTES + body.remaining())
            .putInt(body.remaining())
            .put(body)
            .flip());
  }

  /** Writes as much as the socket accepts. */
  void flush() throws IOException {
    if (setupStage().isPresent()) {
      return;
    }
    while (!output.isEmpty()) {
      transport.write(output.getFirst());
      if (output.getFirst().hasRemaining() || transport.hasPendingWrites()) {
        transport.addInterestOps(SelectionKey.OP_WRITE);
        return;
      }
      output.remove();
    }
    transport.removeInterestOps(SelectionKey.OP_WRITE);
  }

  /**
   * Returns the next frame without its length prefix, if it is complete.
   *
   * @param first whether no frame has been received, so that the peer's protocol is unknown
   */
  Optional<ByteBuffer> read(int maxBytes, boolean first) throws IOException {
    if (frame == null) {
      if (!fill(length)) {
        return Optional.empty();
      }
      int size = length.getInt(0);
      if (size < Integer.BYTES || size > maxBytes) {
        throw sizeRejection(size, maxBytes, first);
      }
      frame = memory.tryAllocate(size).orElse(null);
      if (frame == null) {
        transport.removeInterestOps(SelectionKey.OP_READ);
        return Optional.empty();
      }
      transport.addInterestOps(SelectionKey.OP_READ);
    }
    ByteBuffer current = frame;
    if (!fill(current)) {
      return Optional.empty();
    }
    memory.release(current);
    frame = null;
    length.clear();
    return Optional.of(current.flip());
  }

  private static LinkFailure sizeRejection(int size, int maxBytes, boolean first) {
    if (first && (size >>> 16) == TLS_ALERT) {
      return new LinkFailure("the listener uses TLS; set security.protocol to SSL or SASL_SSL");
    }
    return first || size < Integer.BYTES
        ? new LinkFailure(
            "the response is not in Kafka's protocol; check the address and security.protocol")
        : new LinkFailure.TooLarge(size, maxBytes);
  }

  /** Returns whether the buffer is full. */
  private boolean fill(ByteBuffer buffer) throws IOException {
    while (buffer.position() < buffer.capacity()) {
      buffer.limit(buffer.position() + Math.min(READ_BYTES, buffer.capacity() - buffer.position()));
      int count = transport.read(buffer);
      if (count < 0) {
        throw new EOFException();
      }
      if (count == 0) {
        return false;
      }
    }
    return true;
  }

  void close() {
    if (frame != null) {
      memory.release(frame);
      frame = null;
    }
    closeQuietly(transport);
    closeQuietly(transport.socketChannel());
  }

  static void closeQuietly(Closeable resource) {
    try {
      resource.close();
    } catch (IOException | RuntimeException e) {
      // The resource is not used again, and the cause of closing it has been reported.
    }
  }

  /** Discards the information that Kafka's transport layer collects for metrics. */
  private static final class NoMetadata implements ChannelMetadataRegistry {
    @Override
    public void registerCipherInformation(CipherInformation information) {}

    @Override
    public @Nullable CipherInformation cipherInformation() {
      return null;
    }

    @Override
    public void registerClientInformation(ClientInformation information) {}

    @Override
    public @Nullable ClientInformation clientInformation() {
      return null;
    }

    @Override
    public void close() {}
  }
}
