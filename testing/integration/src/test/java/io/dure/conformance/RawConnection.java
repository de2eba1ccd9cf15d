package io.dure.conformance;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * A connection to one broker that sends requests unmodified and parses responses strictly. A
 * response must have the correct correlation ID, match the schema of its version and have no
 * trailing bytes. Reconnects after the broker closes the connection. Not thread-safe.
 */
final class RawConnection implements AutoCloseable {
  /** The read timeout in milliseconds. It is longer than any request takes on a busy machine. */
  private static final int READ_TIMEOUT_MS = 30_000;

  private final String host;
  private final int port;
  private Optional<Socket> socket = Optional.empty();
  private int correlationId;

  RawConnection(String address) {
    int colon = address.lastIndexOf(':');
    host = address.substring(0, colon);
    port = Integer.parseInt(address.substring(colon + 1));
  }

  /** Sends a request and reads its response, which must have the given type. */
  <R extends ApiMessage> R sendAndReceive(
      ApiKeys api, int version, ApiMessage body, Class<R> type) {
    sendFrame(frame(api, (short) version, ++correlationId, body));
    return type.cast(read(api, (short) version, receive().orElseThrow()));
  }

  /** Sends a length-prefixed frame, which need not be a valid request. */
  void sendFrame(ByteBuffer frame) {
    try {
      byte[] bytes = new byte[4 + frame.remaining()];
      ByteBuffer.wrap(bytes).putInt(frame.remaining()).put(frame);
      DataOutputStream out = new DataOutputStream(open().getOutputStream());
      out.write(bytes);
      out.flush();
    } catch (SocketException e) {
      // The broker closed the connection during the write. receive() will detect this.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the next frame without its length prefix, or empty if the connection was closed. */
  Optional<ByteBuffer> receive() {
    try {
      var in = new DataInputStream(open().getInputStream());
      byte[] bytes = new byte[in.readInt()];
      in.readFully(bytes);
      return Optional.of(ByteBuffer.wrap(bytes));
    } catch (EOFException | SocketException e) {
      close();
      return Optional.empty();
    } catch (IOException e) {
      close();
      throw new UncheckedIOException("no response within %d ms".formatted(READ_TIMEOUT_MS), e);
    }
  }

  private ApiMessage read(ApiKeys api, short version, ByteBuffer bytes) {
    var in = new ByteBufferAccessor(bytes);
    var header = new ResponseHeaderData(in, api.responseHeaderVersion(version));
    if (header.correlationId() != correlationId) {
      throw new AssertionError(
          "response has correlation ID %d, expected %d"
              .formatted(header.correlationId(), correlationId));
    }
    ApiMessage message = api.messageType.newResponse();
    message.read(in, version);
    if (bytes.hasRemaining()) {
      throw new AssertionError(
          "%d trailing bytes after the response to %s version %d"
              .formatted(bytes.remaining(), api.name, version));
    }
    return message;
  }

  private static ByteBuffer frame(ApiKeys api, short version, int correlationId, ApiMessage body) {
    RequestHeaderData header = new RequestHeader(api, version, "conformance", correlationId).data();
    short headerVersion = api.requestHeaderVersion(version);
    var headerCache = new ObjectSerializationCache();
    var bodyCache = new ObjectSerializationCache();
    ByteBuffer frame =
        ByteBuffer.allocate(
            header.size(headerCache, headerVersion) + body.size(bodyCache, version));
    var to = new ByteBufferAccessor(frame);
    header.write(to, headerCache, headerVersion);
    body.write(to, bodyCache, version);
    return frame.flip();
  }

  private Socket open() throws IOException {
    if (socket.isEmpty()) {
      var fresh = new Socket(host, port);
      fresh.setSoTimeout(READ_TIMEOUT_MS);
      fresh.setTcpNoDelay(true);
      socket = Optional.of(fresh);
    }
    return socket.get();
  }

  @Override
  public void close() {
    try {
      if (socket.isPresent()) {
        socket.get().close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      socket = Optional.empty();
    }
  }
}
