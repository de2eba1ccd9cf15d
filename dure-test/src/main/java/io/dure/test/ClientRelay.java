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
 * One client's connection to a broker. Whole requests and answers pass, so that a request can be
 * lost, delayed or refused. One thread passes the requests, another one the answers.
 */
final class ClientRelay {
  private static final int BUFFER_BYTES = 64 << 10;

  private final RequestFaults faults;
  private final Socket client;
  private final Socket broker;

  /**
   * Answers by the request's number. In place of a refused request the broker gets one that changes
   * nothing; its answer shows when the refusal's turn is, since answers keep the order of requests.
   */
  private final Map<Integer, byte[]> refusals = new ConcurrentHashMap<>();

  ClientRelay(RequestFaults faults, Socket client, Socket broker) {
    this.faults = faults;
    this.client = client;
    this.broker = broker;
  }

  /**
   * Returns when the client has closed the connection, or when a request is to be lost.
   *
   * @param in after the length and the API key of the first request
   */
  void passRequests(DataInputStream in, int firstLength, int firstApiKey) throws IOException {
    var out = new DataOutputStream(broker.getOutputStream());
    byte[] buffer = new byte[BUFFER_BYTES];
    int length = firstLength;
    int apiKey = firstApiKey;
    try {
      while (pass(in, out, buffer, length, apiKey)) {
        length = in.readInt();
        apiKey = in.readUnsignedShort();
      }
    } catch (EOFException e) {
      // The client has closed the connection.
    }
  }

  private boolean pass(
      DataInputStream in, DataOutputStream out, byte[] buffer, int length, int apiKey)
      throws IOException {
    for (RequestFaults.Fault fault : faults.next(apiKey)) {
      if (fault.lost() || !await(fault.delay())) {
        return false;
      }
      if (fault.refusal().isPresent()) {
        refuse(in, out, length, apiKey, fault.refusal().get());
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

  private void refuse(
      DataInputStream in, DataOutputStream out, int length, int apiKey, Errors error)
      throws IOException {
    ByteBuffer request = ByteBuffer.allocate(length).putShort((short) apiKey);
    in.readFully(request.array(), Short.BYTES, length - Short.BYTES);
    RequestHeader header = RequestHeader.parse(request.rewind());
    refusals.put(header.correlationId(), refusal(header, request, error));
    ByteBuffer harmless =
        ByteBuffer.allocate(14)
            .putInt(10)
            .putShort(ApiKeys.API_VERSIONS.id)
            .putShort((short) 0)
            .putInt(header.correlationId())
            .putShort((short) -1); // no client id
    out.write(harmless.array());
  }

  private static byte[] refusal(RequestHeader header, ByteBuffer request, Errors error) {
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
    var answer = context.parseRequest(request).request.getErrorResponse(error.exception());
    if (answer == null) {
      throw new IllegalStateException("a request without an answer cannot be refused");
    }
    ByteBuffer bytes = context.buildResponseEnvelopePayload(answer);
    byte[] copy = new byte[bytes.remaining()];
    bytes.get(copy);
    return copy;
  }

  /** Returns when the broker has closed the connection. */
  void passAnswers(InputStream fromBroker) throws IOException {
    var in = new DataInputStream(fromBroker);
    var out = new DataOutputStream(client.getOutputStream());
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      while (true) {
        int length = in.readInt();
        int number = in.readInt();
        byte[] refusal = refusals.remove(number);
        if (refusal != null) {
          copy(in, OutputStream.nullOutputStream(), buffer, length - Integer.BYTES);
          out.writeInt(refusal.length);
          out.write(refusal);
        } else {
          out.writeInt(length);
          out.writeInt(number);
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
