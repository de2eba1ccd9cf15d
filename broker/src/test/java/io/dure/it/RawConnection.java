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
 * Sends any request to one broker. A client library would not send some of them, such as a write to
 * a follower.
 */
public final class RawConnection implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int correlationId;

  public RawConnection(int port) throws IOException {
    this(new Socket("127.0.0.1", port));
  }

  RawConnection(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(10_000);
    in = new DataInputStream(socket.getInputStream());
    out = new DataOutputStream(socket.getOutputStream());
  }

  /**
   * Opens a connection as a user, by SASL's mechanism PLAIN.
   *
   * @throws IOException if the broker refuses the user, too
   */
  public static RawConnection login(int port, String user, String password) throws IOException {
    var connection = new RawConnection(port);
    SaslHandshakeResponseData offered =
        connection.ask(
            ApiKeys.SASL_HANDSHAKE, 1, new SaslHandshakeRequestData().setMechanism("PLAIN"));
    if (offered.errorCode() == Errors.NONE.code()) {
      byte[] token = ("\0" + user + "\0" + password).getBytes(StandardCharsets.UTF_8);
      SaslAuthenticateResponseData answer =
          connection.ask(
              ApiKeys.SASL_AUTHENTICATE, 2, new SaslAuthenticateRequestData().setAuthBytes(token));
      if (answer.errorCode() == Errors.NONE.code()) {
        return connection;
      }
    }
    connection.close();
    throw new IOException("the broker refuses the user " + user);
  }

  public <R extends ApiMessage> R ask(ApiKeys api, int version, ApiMessage body)
      throws IOException {
    send(api, version, body);
    return answer(api, version);
  }

  /** Reads the next answer, which has to be to a request of this API and version. */
  @SuppressWarnings("unchecked")
  public <R extends ApiMessage> R answer(ApiKeys api, int version) throws IOException {
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    var answer = new ByteBufferAccessor(ByteBuffer.wrap(bytes));
    new ResponseHeaderData(answer, api.responseHeaderVersion((short) version));
    ApiMessage response = api.messageType.newResponse();
    response.read(answer, (short) version);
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

  /** Waits until the broker closes the connection; returns false if it sends something instead. */
  public boolean isClosedByBroker() throws IOException {
    return in.read() < 0;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
