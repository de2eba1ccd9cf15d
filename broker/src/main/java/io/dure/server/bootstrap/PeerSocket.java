package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.net.BrokerSecurity;
import io.dure.net.PeerRejections;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.tls.Tls;
import io.dure.wire.PeerHello;
import io.dure.wire.RequestFrame;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A blocking connection to another node, for the few requests of a start. Not thread-safe. */
final class PeerSocket implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PeerSocket.class);
  private static final int CONNECT_TIMEOUT_MS = 1_500;
  private static final int RESPONSE_TIMEOUT_MS = 3_000;
  private static final int MAX_RESPONSE_BYTES = 8 << 20;

  /** The other node is running, but one of the two does not accept the other's credentials. */
  static final class Rejected extends IOException {
    private static final long serialVersionUID = 1L;

    Rejected(String reason) {
      super(reason);
    }
  }

  private Socket socket = new Socket();

  /** The other end has sent something, so it is not a proxy in front of a stopped node. */
  private boolean heard;

  private final Endpoint address;
  private final long openedNs = System.nanoTime();

  private PeerSocket(Endpoint address) {
    this.address = address;
  }

  /** Connects, with the TLS handshake and the login that {@code security} requires. */
  static PeerSocket connect(Endpoint to, BrokerSecurity security) throws IOException {
    PeerSocket connection = open(to);
    Optional<Tls> tls = security.tls();
    try {
      if (tls.isPresent()) {
        connection.socket = tls.get().connect(connection.socket, to);
        connection.heard = true;
      }
    } catch (IOException e) {
      connection.close();
      if (tls.filter(Tls::allowsPlaintext).isPresent()) {
        return open(to);
      }
      throw connection.explained(classified(e));
    }
    try {
      if (security.account().isPresent()) {
        connection.logIn(new OutgoingLogin(security.account().get()));
      }
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private static PeerSocket open(Endpoint to) throws IOException {
    var connection = new PeerSocket(to);
    try {
      connection.socket.connect(new InetSocketAddress(to.host(), to.port()), CONNECT_TIMEOUT_MS);
      connection.socket.setSoTimeout(RESPONSE_TIMEOUT_MS);
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private static IOException classified(IOException e) {
    return e instanceof SSLException tls && PeerRejections.isRejection(tls)
        ? new Rejected(PeerRejections.ofHandshake(tls))
        : e;
  }

  /** Turns a connection that a running server has closed at once into a rejection. */
  private IOException explained(IOException e) {
    boolean atOnce =
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNs) < PeerRejections.AT_ONCE_MS;
    return !(e instanceof Rejected) && atOnce && isServerRunning(address)
        ? new Rejected(PeerRejections.OTHER_PROTOCOL)
        : e;
  }

  /**
   * Sends ApiVersions in plaintext. A server responds, or holds the request while it starts; a
   * proxy in front of a stopped server closes the connection.
   */
  static boolean isServerRunning(Endpoint address) {
    ByteBuffer body =
        RequestFrame.encode(ApiKeys.API_VERSIONS, (short) 0, 0, "", new ApiVersionsRequestData());
    ByteBuffer frame =
        ByteBuffer.allocate(Integer.BYTES + body.remaining()).putInt(body.remaining()).put(body);
    try (PeerSocket connection = open(address)) {
      return connection.keepsOpen(frame.flip());
    } catch (IOException e) {
      return false;
    }
  }

  private boolean keepsOpen(ByteBuffer request) throws IOException {
    socket.setSoTimeout(2 * PeerRejections.AT_ONCE_MS);
    try {
      return exchange(request).hasRemaining();
    } catch (SocketTimeoutException e) {
      return true;
    }
  }

  private void logIn(OutgoingLogin login) throws IOException {
    OutgoingLogin.Step next = login.begin();
    while (next instanceof OutgoingLogin.Step.Send(ByteBuffer frame)) {
      try {
        next = login.onAnswer(exchange(frame));
      } catch (EOFException e) {
        throw heard ? new Rejected(PeerRejections.LOGIN_CLOSED) : explained(e);
      }
      heard = true;
    }
    if (next instanceof OutgoingLogin.Step.Refused(String reason)) {
      throw new Rejected(reason);
    }
  }

  /**
   * Sends a hello and returns the response.
   *
   * @throws PeerHello.OtherVersion if the node rejects it without identifying itself
   */
  PeerHello.Answer greet(PeerHello hello) throws IOException {
    try {
      return PeerHello.readAnswer(exchange(hello.requestFrame()));
    } catch (EOFException e) {
      throw heard
          ? new Rejected(PeerRejections.NOT_A_BROKER)
          : explained(new EOFException("the connection was closed without a response"));
    } catch (PeerHello.OtherVersion e) {
      throw e;
    } catch (RuntimeException e) {
      throw new IOException("the response is not that of a Dure node: " + e, e);
    }
  }

  /** Sends a frame, length included, and returns the response without its length. */
  ByteBuffer exchange(ByteBuffer frame) throws IOException {
    try {
      var request = new byte[frame.remaining()];
      frame.get(request);
      socket.getOutputStream().write(request);
      socket.getOutputStream().flush();
      var in = new DataInputStream(socket.getInputStream());
      int bytes = in.readInt();
      if (bytes < 0 || bytes > MAX_RESPONSE_BYTES) {
        throw new IOException("a response of " + bytes + " bytes");
      }
      var body = new byte[bytes];
      in.readFully(body);
      return ByteBuffer.wrap(body);
    } catch (SSLException e) {
      throw classified(e);
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      log.debug("closing a connection to another node", e);
    }
  }
}
