package io.dure.bench;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.kafka.common.Node;

/**
 * Drives several connections from one thread with a selector and direct buffers, so that a slow
 * connection does not delay the others. Not thread-safe.
 */
final class RequestLoop implements AutoCloseable {
  private static final long TIMEOUT_MS = 60_000;

  /** The requests of one connection. */
  interface Exchange {
    boolean hasRequest();

    /** Returns the next frame, which must not change until it has been sent. */
    ByteBuffer nextRequest();

    /** Handles a response without its length prefix. The buffer is valid only during the call. */
    void onResponse(ByteBuffer response);
  }

  private final Selector selector = Selector.open();
  private final List<Connection> connections = new ArrayList<>();

  RequestLoop() throws IOException {}

  void connect(Node broker, int maxInFlight, Exchange exchange) throws IOException {
    var channel = SocketChannel.open(new InetSocketAddress(broker.host(), broker.port()));
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
    SelectionKey key = channel.register(selector, SelectionKey.OP_READ);
    var connection = new Connection(channel, key, maxInFlight, exchange);
    key.attach(connection);
    connections.add(connection);
  }

  /** Exchanges requests until the condition holds. Fails if all brokers are silent for a minute. */
  void runUntil(BooleanSupplier done) throws IOException {
    for (Connection connection : connections) {
      connection.send();
    }
    Consumer<SelectionKey> onReady = key -> ((Connection) key.attachment()).onReady();
    long activeNs = System.nanoTime();
    while (!done.getAsBoolean()) {
      if (selector.select(onReady, TIMEOUT_MS) > 0) {
        activeNs = System.nanoTime();
      } else if (System.nanoTime() - activeNs >= TIMEOUT_MS * 1_000_000) {
        throw new IOException("no broker responded within " + TIMEOUT_MS + " ms");
      }
    }
  }

  @Override
  public void close() throws IOException {
    selector.close();
    for (Connection connection : connections) {
      connection.channel.close();
    }
  }

  private static final class Connection {
    private final SocketChannel channel;
    private final SelectionKey key;
    private final int maxInFlight;
    private final Exchange exchange;
    private ByteBuffer unsent = ByteBuffer.allocate(0);
    private ByteBuffer received = ByteBuffer.allocateDirect(4 << 10);
    private int inFlight;

    Connection(SocketChannel channel, SelectionKey key, int maxInFlight, Exchange exchange) {
      this.channel = channel;
      this.key = key;
      this.maxInFlight = maxInFlight;
      this.exchange = exchange;
    }

    void onReady() {
      try {
        if (key.isReadable()) {
          receive();
        }
        send();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    void send() throws IOException {
      while (unsent.hasRemaining() || (inFlight < maxInFlight && exchange.hasRequest())) {
        if (!unsent.hasRemaining()) {
          unsent = exchange.nextRequest();
          inFlight++;
        }
        channel.write(unsent);
        if (unsent.hasRemaining()) {
          key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
          return;
        }
      }
      key.interestOps(SelectionKey.OP_READ);
    }

    private void receive() throws IOException {
      if (channel.read(received) < 0) {
        throw new EOFException("the broker closed the connection");
      }
      int start = 0;
      while (received.position() - start >= Integer.BYTES) {
        int length = received.getInt(start);
        if (received.position() - start - Integer.BYTES < length) {
          break;
        }
        inFlight--;
        exchange.onResponse(received.slice(start + Integer.BYTES, length));
        start += Integer.BYTES + length;
      }
      if (start > 0) {
        received.flip().position(start).compact();
      } else if (!received.hasRemaining()) {
        received = ByteBuffer.allocateDirect(2 * received.getInt(0)).put(received.flip());
      }
    }
  }
}
