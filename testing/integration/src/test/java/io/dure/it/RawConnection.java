package io.dure.it;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Sends arbitrary requests to one broker, including requests that a client library would not send,
 * such as a write to a follower.
 */
public final class RawConnection implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int correlationId;
  private int receivedCorrelationId;

  public RawConnection(int port) throws IOException {
    this(new Socket("127.0.0.1", port));
  }

  RawConnection(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(30_000);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
  }

  /**
   * Opens a connection and authenticates with SASL/PLAIN.
   *
   * @throws IOException if the connection fails or the broker rejects the credentials
   */
  public static RawConnection login(int port, String user, String password) throws IOException {
    var connection = new RawConnection(port);
    SaslHandshakeResponseData offered =
        connection.sendAndReceive(
            ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    if (offered.errorCode() == Errors.NONE.code()) {
      byte[] token = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
      SaslAuthenticateResponseData receive =
          connection.sendAndReceive(
              ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
      if (receive.errorCode() == Errors.NONE.code()) {
        return connection;
      }
    }
    connection.close();
    throw new IOException("authentication failed for user " + user);
  }

  public <R extends ApiMessage> R sendAndReceive(ApiKeys api, int version, ApiMessage body)
      throws IOException {
    send(api, version, body);
    R response = receive(api, version);
    if (receivedCorrelationId != correlationId) {
      throw new AssertionError(
          "response has correlation ID %d, expected %d"
              .formatted(receivedCorrelationId, correlationId));
    }
    return response;
  }

  /** Reads the next response, which must be for a request with this API key and version. */
  @SuppressWarnings("unchecked")
  public <R extends ApiMessage> R receive(ApiKeys api, int version) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    var receive = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
    receivedCorrelationId =
        new ResponseHeaderData(receive, api.responseHeaderVersion((short) version)).correlationId();
    ApiMessage response = api.messageType.newResponse();
    response.read(receive, (short) version);
    if (receive.remaining() > 0) {
      throw new AssertionError(
          "%d trailing bytes after the response to %s version %d"
              .formatted(receive.remaining(), api.name, version));
    }
    return (R) response;
  }

  public void send(ApiKeys api, int version, ApiMessage body) throws IOException {
    RequestHeaderData header =
        new RequestHeader(api, (short) version, "raw", ++correlationId).data();
    short headerVersion = api.requestHeaderVersion((short) version);
    var headerCache = new ObjectSerializationCache();
    var bodyCache = new ObjectSerializationCache();
    int size = header.size(headerCache, headerVersion) + body.size(bodyCache, (short) version);
    ByteBuffer frame = ByteBuffer.allocate(4 + size).putInt(size);
    var to = new ByteBufferAccessor(frame);
    header.write(to, headerCache, headerVersion);
    body.write(to, bodyCache, (short) version);
    out.write(frame.array());
    out.flush();
  }

  /** Waits until the broker closes the connection; returns false if it sends data instead. */
  public boolean isClosedByBroker() throws IOException {
    return in.read() < 0;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
