package io.dure.test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.network.ClientInformation;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * Relays one client connection to a broker. It forwards complete requests and responses, so that a
 * request can be dropped, delayed or rejected. One thread forwards requests and another forwards
 * responses.
 */
final class ClientRelay {
  private static final int BUFFER_BYTES = 64 << 10;

  private final RequestFaults faults;
  private final Socket client;
  private final Socket broker;

  /**
   * The error responses by correlation ID. In place of a rejected request, the broker receives a
   * request with no side effects. Responses are in request order, so the response to that request
   * marks where the error response belongs.
   */
  private final Map<Integer, byte[]> rejections = new ConcurrentHashMap<>();

  ClientRelay(RequestFaults faults, Socket client, Socket broker) {
    this.faults = faults;
    this.client = client;
    this.broker = broker;
  }

  /**
   * Forwards requests until the client closes the connection or a request must be dropped.
   *
   * @param in positioned after the length and API key of the first request
   */
  void forwardRequests(DataInputStream in, int firstLength, int firstApiKey) throws IOException {
    var out = new DataOutputStream(broker.getOutputStream());
    byte[] buffer = new byte[BUFFER_BYTES];
    int length = firstLength;
    int apiKey = firstApiKey;
    try {
      while (forward(in, out, buffer, length, apiKey)) {
        length = in.readInt();
        apiKey = in.readUnsignedShort();
      }
    } catch (EOFException e) {
      // The client has closed the connection.
    }
  }

  private boolean forward(
      DataInputStream in, DataOutputStream out, byte[] buffer, int length, int apiKey)
      throws IOException {
    for (RequestFaults.Fault fault : faults.next(apiKey)) {
      if (fault.lost() || !await(fault.delay())) {
        return false;
      }
      if (fault.rejection().isPresent()) {
        reject(in, out, length, apiKey, fault.rejection().get());
        return true;
      }
    }
    out.writeInt(length);
    out.writeShort(apiKey);
    copy(in, out, buffer, length - Short.BYTES);
    return true;
  }

  private boolean await(Duration delay) {
    try {
      faults.await(delay);
      return true;
    } catch (InterruptedException e) {
      return false;
    }
  }

  private void reject(
      DataInputStream in, DataOutputStream out, int length, int apiKey, Errors error)
      throws IOException {
    ByteBuffer request = ByteBuffer.allocate(length).putShort((short) apiKey);
    in.readFully(request.array(), Short.BYTES, length - Short.BYTES);
    RequestHeader header = RequestHeader.parse(request.rewind());
    rejections.put(header.correlationId(), rejection(header, request, error));
    ByteBuffer harmless =
        ByteBuffer.allocate(14)
            .putInt(10)
            .putShort(ApiKeys.API_VERSIONS.id)
            .putShort((short) 0)
            .putInt(header.correlationId())
            .putShort((short) -1); // no client ID
    out.write(harmless.array());
  }

  private static byte[] rejection(RequestHeader header, ByteBuffer request, Errors error) {
    var context =
        new RequestContext(
            header,
            "dure-test",
            InetAddress.getLoopbackAddress(),
            KafkaPrincipal.ANONYMOUS,
            ListenerName.forSecurityProtocol(SecurityProtocol.PLAINTEXT),
            SecurityProtocol.PLAINTEXT,
            ClientInformation.EMPTY,
            false);
    var response = context.parseRequest(request).request.getErrorResponse(error.exception());
    if (response == null) {
      throw new IllegalStateException("cannot reject a request that has no response");
    }
    ByteBuffer bytes = context.buildResponseEnvelopePayload(response);
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }

  /** Forwards responses until the broker closes the connection. */
  void forwardResponses(InputStream fromBroker) throws IOException {
    var in = new DataInputStream(fromBroker);
    var out = new DataOutputStream(client.getOutputStream());
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      while (true) {
        int length = in.readInt();
        int correlationId = in.readInt();
        byte[] rejection = rejections.remove(correlationId);
        if (rejection != null) {
          copy(in, OutputStream.nullOutputStream(), buffer, length - Integer.BYTES);
          out.writeInt(rejection.length);
          out.write(rejection);
        } else {
          out.writeInt(length);
          out.writeInt(correlationId);
          copy(in, out, buffer, length - Integer.BYTES);
        }
      }
    } catch (EOFException e) {
      // The broker has closed the connection.
    }
  }

  private static void copy(InputStream in, OutputStream out, byte[] buffer, int bytes)
      throws IOException {
    int left = bytes;
    while (left > 0) {
      int read = in.read(buffer, 0, Math.min(left, buffer.length));
      if (read < 0) {
        throw new EOFException();
      }
      out.write(buffer, 0, read);
      left -= read;
    }
  }
}
