package io.dure.mirror.link;

import io.dure.wire.RequestFrame;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * A blocking socket to a source's broker, optionally with TLS. The source is not trusted, so a
 * response is read and decoded only within the memory limits. Any exception makes the socket
 * unusable.
 *
 * <p>One thread connects and writes, and after the handshake another one may read. Any thread may
 * close the socket, which makes their calls fail.
 */
final class SourceSocket {
  private static final String CLIENT_ID = "dure-mirror";
  private static final int MAX_HANDSHAKE_BYTES = 1 << 20;

  /** The first two bytes of a TLS alert. */
  private static final int TLS_ALERT = 0x1503;

  /** A request with its version and its position on the socket. */
  record Request(SourceLink.Call call, short version, int correlationId) {
    /** Returns the frame without its length prefix. */
    ByteBuffer encode() {
      return RequestFrame.encode(
          call.api(), version, correlationId, CLIENT_ID, call.body().apply(version));
    }
  }

  private final ReceiveMemory memory;
  private final IntConsumer onThrottle;
  private volatile ConnectionStage stage = ConnectionStage.LOOKUP;
  private volatile boolean closed;
  private volatile Socket tcp = new Socket(Proxy.NO_PROXY);

  /** Carries the frames: the TCP socket, or the TLS socket on top of it. */
  private Socket stream = tcp;

  private int correlationId;

  /**
   * Creates a socket that is not connected.
   *
   * @param onThrottle receives the throttle time of a response that has one, in milliseconds
   */
  SourceSocket(ReceiveMemory memory, IntConsumer onThrottle) {
    this.memory = memory;
    this.onThrottle = onThrottle;
  }

  ConnectionStage stage() {
    return stage;
  }

  void enter(ConnectionStage next) {
    stage = next;
  }

  /** Connects to the first address that accepts the connection, and performs the TLS handshake. */
  void connect(SourceSecurity.Prepared prepared) throws IOException {
    stage = ConnectionStage.CONNECT;
    Iterator<InetSocketAddress> addresses = prepared.addresses().iterator();
    while (!tcp.isConnected()) {
      try {
        checkOpen();
        tcp.connect(addresses.next());
      } catch (IOException e) {
        if (closed || !addresses.hasNext()) {
          throw e;
        }
        tcp.close();
        tcp = new Socket(Proxy.NO_PROXY);
      }
    }
    tcp.setTcpNoDelay(true);
    tcp.setKeepAlive(true);
    stream = tcp;
    if (prepared.tls().isPresent()) {
      stage = ConnectionStage.TLS;
      stream = prepared.tls().get().secure(tcp);
    }
  }

  /** Numbers a request. Requests must be written in this order. */
  Request request(SourceLink.Call call, short version) {
    correlationId = (correlationId + 1) & Integer.MAX_VALUE;
    return new Request(call, version, correlationId);
  }

  /** Sends a request and waits for its response, while no other thread reads. */
  ApiMessage exchange(SourceLink.Call call, short version) throws IOException {
    Request request = request(call, version);
    write(request.encode());
    return decode(read(), request);
  }

  /** Writes a frame, which has no length prefix. */
  void write(ByteBuffer frame) throws IOException {
    int size = frame.remaining();
    stream
        .getOutputStream()
        .write(ByteBuffer.allocate(Integer.BYTES + size).putInt(size).put(frame).array());
  }

  /** Returns the next frame without its length prefix. Waits until there is memory for it. */
  ByteBuffer read() throws IOException {
    var in = new DataInputStream(stream.getInputStream());
    int size = in.readInt();
    int maxBytes = stage == ConnectionStage.READY ? memory.maxResponseBytes() : MAX_HANDSHAKE_BYTES;
    if (size < Integer.BYTES || size > maxBytes) {
      throw sizeRejection(size, maxBytes);
    }
    ByteBuffer frame = allocate(size);
    try {
      in.readFully(frame.array(), frame.arrayOffset(), size);
      return frame;
    } finally {
      memory.release(frame);
    }
  }

  private LinkFailure sizeRejection(int size, int maxBytes) {
    boolean isFirst = stage == ConnectionStage.VERSIONS;
    if (isFirst && (size >>> 16) == TLS_ALERT) {
      return new LinkFailure("the listener uses TLS; set security.protocol to SSL or SASL_SSL");
    }
    return isFirst || size < Integer.BYTES
        ? new LinkFailure(
            "the response is not in Kafka's protocol; check the address and security.protocol")
        : new LinkFailure.TooLarge(size, maxBytes);
  }

  private ByteBuffer allocate(int size) throws SocketException {
    while (true) {
      checkOpen();
      Optional<ByteBuffer> frame = memory.tryAllocate(size);
      if (frame.isPresent()) {
        return frame.get();
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ReceiveMemory.RETRY_MS));
    }
  }

  ApiMessage decode(ByteBuffer frame, Request request) throws LinkFailure {
    SourceResult<ApiMessage> decoded =
        SourceFrames.decode(
            frame,
            request.call().api(),
            request.version(),
            request.correlationId(),
            memory.maxDecodedBytes());
    ApiMessage body =
        switch (decoded) {
          case SourceResult.Ok<ApiMessage>(ApiMessage value) -> value;
          case SourceResult.Failed<ApiMessage>(String reason, _) -> throw new LinkFailure(reason);
        };
    int throttleMs = SourceFrames.throttleTimeMs(body);
    if (throttleMs > 0) {
      onThrottle.accept(throttleMs);
    }
    return body;
  }

  private void checkOpen() throws SocketException {
    if (closed) {
      throw new SocketException("Socket closed");
    }
  }

  /** Closes the TCP socket. Closing the TLS socket would wait for a blocked write. */
  void close() {
    closed = true;
    try {
      tcp.close();
    } catch (IOException e) {
      // The socket is not used again, and the cause of closing it has been reported.
    }
  }
}
