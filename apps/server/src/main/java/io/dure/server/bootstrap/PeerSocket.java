package io.dure.server.bootstrap;

import io.dure.base.Endpoint;
import io.dure.client.KafkaExchange;
import io.dure.net.BrokerSecurity;
import io.dure.net.login.OutgoingLogin;
import io.dure.net.peer.PeerRejections;
import io.dure.net.tls.Tls;
import io.dure.wire.PeerHello;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A blocking connection to another node, for the few requests made during startup. Not thread-safe.
 */
final class PeerSocket implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(PeerSocket.class);
  private static final int RESPONSE_TIMEOUT_MS = 3_000;

  /** Thrown if the other node is running but either side rejects the other's credentials. */
  static final class Rejected extends IOException {
    private static final long serialVersionUID = 1L;

    Rejected(String reason) {
      super(reason);
    }
  }

  private Socket socket;

  /** Whether the remote end has sent data, which rules out a proxy in front of a stopped node. */
  private boolean hasReceived;

  private final Endpoint address;
  private final long openedNs = System.nanoTime();

  private PeerSocket(Endpoint address) throws IOException {
    this.address = address;
    this.socket = open(address, RESPONSE_TIMEOUT_MS);
  }

  /** Connects and performs the TLS handshake and authentication that {@code security} requires. */
  static PeerSocket connect(Endpoint to, BrokerSecurity security) throws IOException {
    var connection = new PeerSocket(to);
    Optional<Tls> tls = security.tls();
    try {
      if (tls.isPresent()) {
        connection.socket = tls.get().connect(connection.socket, to);
        connection.hasReceived = true;
      }
    } catch (IOException e) {
      connection.close();
      if (tls.filter(Tls::allowsPlaintext).isPresent()) {
        return new PeerSocket(to);
      }
      throw connection.classifyClose(classifyTlsError(e));
    }
    try {
      if (security.account().isPresent()) {
        connection.authenticate(new OutgoingLogin(security.account().get()));
      }
      return connection;
    } catch (IOException e) {
      connection.close();
      throw e;
    }
  }

  private static Socket open(Endpoint to, int timeoutMs) throws IOException {
    return KafkaExchange.connect(new InetSocketAddress(to.host(), to.port()), timeoutMs);
  }

  private static IOException classifyTlsError(IOException e) {
    return e instanceof SSLException tls && PeerRejections.isRejection(tls)
        ? new Rejected(PeerRejections.ofHandshake(tls))
        : e;
  }

  /** Converts the error to a rejection if a running server closed the connection immediately. */
  private IOException classifyClose(IOException e) {
    boolean atOnce =
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - openedNs)
            < PeerRejections.IMMEDIATE_CLOSE_MS;
    return !(e instanceof Rejected) && atOnce && isServerRunning(address)
        ? new Rejected(PeerRejections.OTHER_PROTOCOL)
        : e;
  }

  /**
   * Checks for a running server by sending ApiVersions in plaintext. A server responds, or holds
   * the request during startup; a proxy in front of a stopped server closes the connection.
   */
  static boolean isServerRunning(Endpoint address) {
    try (var server = new KafkaExchange(open(address, 2 * PeerRejections.IMMEDIATE_CLOSE_MS), "")) {
      try {
        server.apiVersions();
      } catch (SocketTimeoutException e) {
        // The server is holding the request.
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void authenticate(OutgoingLogin login) throws IOException {
    OutgoingLogin.Step next = login.begin();
    while (next instanceof OutgoingLogin.Step.Send(ByteBuffer frame)) {
      try {
        next = login.onResponse(exchange(frame));
      } catch (EOFException e) {
        throw hasReceived ? new Rejected(PeerRejections.LOGIN_CLOSED) : classifyClose(e);
      }
      hasReceived = true;
    }
    if (next instanceof OutgoingLogin.Step.Rejected(String reason)) {
      throw new Rejected(reason);
    }
  }

  /**
   * Sends a hello and returns the response.
   *
   * @throws PeerHello.VersionMismatchException if the node rejects it without identifying itself
   */
  PeerHello.Response greet(PeerHello hello) throws IOException {
    try {
      return PeerHello.readResponse(exchange(hello.requestFrame()));
    } catch (EOFException e) {
      throw hasReceived
          ? new Rejected(PeerRejections.NOT_A_BROKER)
          : classifyClose(new EOFException("the connection was closed without a response"));
    } catch (PeerHello.VersionMismatchException e) {
      throw e;
    } catch (RuntimeException e) {
      throw new IOException("the response is not from a Dure broker", e);
    }
  }

  /** Sends a frame, length included, and returns the response without its length. */
  ByteBuffer exchange(ByteBuffer frame) throws IOException {
    try {
      return new KafkaExchange(socket, "").exchange(frame);
    } catch (SSLException e) {
      throw classifyTlsError(e);
    }
  }

  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      log.debug("failed to close a connection to another broker", e);
    }
  }
}
