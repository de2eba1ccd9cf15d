package org.apache.kafka.common.test;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.SaslAuthenticateRequest;
import org.apache.kafka.common.requests.SaslHandshakeRequest;
import org.apache.kafka.common.utils.Utils;

/**
 * A local proxy that authenticates each connection to a broker as a fixed user, for clients that do
 * not authenticate. The password equals the user name.
 */
final class LoginProxy {
  private final ServerSocket server;
  private final int broker;
  private final String user;

  private LoginProxy(ServerSocket server, int broker, String user) {
    this.server = server;
    this.broker = broker;
    this.user = user;
  }

  /** Starts a proxy that runs until this JVM exits. */
  static LoginProxy open(int broker, String user) throws IOException {
    var proxy =
        new LoginProxy(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()), broker, user);
    Thread.ofPlatform().daemon().start(proxy::accept);
    return proxy;
  }

  int port() {
    return server.getLocalPort();
  }

  private void accept() {
    while (true) {
      try {
        Socket client = server.accept();
        Thread.ofPlatform().daemon().start(() -> relay(client));
      } catch (IOException e) {
        return;
      }
    }
  }

  /** Forwards one connection, and closes it if authentication fails or the broker is offline. */
  private void relay(Socket client) {
    try (client;
        var socket = new Socket(InetAddress.getLoopbackAddress(), broker)) {
      client.setTcpNoDelay(true);
      socket.setTcpNoDelay(true);
      logIn(socket);
      Thread responses = Thread.ofPlatform().daemon().start(() -> copy(socket, client));
      copy(client, socket);
      responses.join();
    } catch (IOException | InterruptedException e) {
      // The client sees the closed connection.
    }
  }

  private void logIn(Socket socket) throws IOException {
    send(
        socket,
        new SaslHandshakeRequest.Builder(new SaslHandshakeRequestData().setMechanism("PLAIN"))
            .build((short) 1));
    byte[] token = ("\0" + user + "\0" + user).getBytes(StandardCharsets.UTF_8);
    send(
        socket,
        new SaslAuthenticateRequest.Builder(new SaslAuthenticateRequestData().setAuthBytes(token))
            .build((short) 1));
  }

  /** Sends a SASL request. Both response types begin with the correlation ID and the error code. */
  private void send(Socket socket, AbstractRequest request) throws IOException {
    ApiKeys api = request.apiKey();
    var header = new RequestHeader(api, request.version(), "proxy", 0);
    byte[] bytes = Utils.toArray(request.serializeWithHeader(header));
    var out = new DataOutputStream(socket.getOutputStream());
    out.writeInt(bytes.length);
    out.write(bytes);
    out.flush();
    var in = new DataInputStream(socket.getInputStream());
    byte[] response = new byte[in.readInt()];
    in.readFully(response);
    short error = ByteBuffer.wrap(response).getShort(Integer.BYTES);
    if (error != 0) {
      throw new IOException(user + " failed to authenticate: error " + error);
    }
  }

  private static void copy(Socket from, Socket to) {
    byte[] buffer = new byte[1 << 16];
    try {
      InputStream in = from.getInputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        to.getOutputStream().write(buffer, 0, read);
      }
      to.shutdownOutput();
    } catch (IOException e) {
      closeQuietly(from);
      closeQuietly(to);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Already closed.
    }
  }
}
