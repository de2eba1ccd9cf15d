package io.dure.net.listener;

import static io.dure.text.ProgramName.DURE;

import io.dure.net.Accepted;
import io.dure.net.Connection;
import io.dure.net.FirstBytes;
import io.dure.net.NetSettings;
import io.dure.net.SocketLoop;
import io.dure.net.tls.Tls;
import io.dure.net.tls.TlsBuffers;
import io.dure.net.tls.TlsTransport;
import io.dure.wire.PeerHello;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.network.PlaintextTransportLayer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An accepted socket on a TLS listener, before it becomes a {@link Connection}. Detects from the
 * first byte whether the peer uses TLS, and performs the handshake. Confined to one event loop.
 */
public final class IncomingHandshake implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(IncomingHandshake.class);

  private static final String TLS_REQUIRED_MESSAGE =
      "this cluster requires TLS; start the new broker with a join token (--token; run "
          + DURE
          + " token on a broker of a cluster created with --secure to get one), or with"
          + " certificates (docs/secure/tls.md)";

  private final Accepted accepted;
  private final SocketLoop sockets;
  private final Tls tls;
  private final InetSocketAddress remote;
  private final long sinceMs;
  private Optional<TlsTransport> transport = Optional.empty();

  /** Whether the socket has been closed or handed over to a {@link Connection}. */
  private boolean done;

  /** Takes ownership of an accepted socket. Called on the event loop. */
  static void adopt(Accepted accepted, Tls tls) throws IOException {
    var handshake = new IncomingHandshake(accepted, tls);
    accepted.sockets().register(accepted.socket(), SelectionKey.OP_READ, handshake);
  }

  private IncomingHandshake(Accepted accepted, Tls tls) throws IOException {
    this.accepted = accepted;
    this.sockets = accepted.sockets();
    this.tls = tls;
    this.remote = accepted.remote();
    this.sinceMs = accepted.inbound().nowMs();
  }

  @Override
  public void onReady(SelectionKey key) throws IOException {
    if (done) {
      return;
    }
    if (transport.isEmpty()) {
      detectProtocol(key);
    } else {
      proceed();
    }
  }

  private void detectProtocol(SelectionKey key) throws IOException {
    ByteBuffer first = sockets.readBuffer().limit(TlsBuffers.BYTES);
    int n = accepted.socket().read(first);
    if (n < 0) {
      close("");
    } else if (n > 0) {
      first.flip();
      if (FirstBytes.isTls(first)) {
        transport =
            Optional.of(
                tls.accept(
                    key,
                    first,
                    sockets.tlsBuffers(),
                    sockets.loop(),
                    () -> sockets.call(this, this::proceed)));
        proceed();
      } else if (tls.allowsPlaintext()) {
        done = true;
        sockets.unregister(this);
        Connection.adopt(accepted.inPlaintext(), PlaintextTransportLayer::new, Optional.of(first));
      } else {
        if (PeerHello.isRequest(first)) {
          accepted.socket().write(PeerHello.rejectionFrame(TLS_REQUIRED_MESSAGE));
        }
        close(
            ("this listener requires TLS; set security.protocol=%s on the client, or enable"
                        + " TLS on the")
                    .formatted(accepted.security().logins().isPresent() ? "SASL_SSL" : "SSL")
                + " connecting broker");
      }
    }
  }

  private void proceed() throws IOException {
    if (done) {
      return;
    }
    TlsTransport secure = transport.orElseThrow();
    try {
      secure.handshake();
    } catch (SSLException e) {
      close("the TLS handshake failed: " + e.getMessage());
      return;
    }
    if (secure.ready()) {
      done = true;
      sockets.unregister(this);
      Connection.adopt(accepted, _ -> secure, Optional.empty());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void check() {
    long tookMs = accepted.inbound().nowMs() - sinceMs;
    if (accepted.slot().excess().isPresent() && tookMs > NetSettings.RESERVED_IDLE_MS) {
      close("");
    } else if (tookMs > NetSettings.HANDSHAKE_MS) {
      close(transport.isPresent() ? "the TLS handshake timed out" : "");
    }
  }

  @Override
  public void close(String reason) {
    if (done) {
      return;
    }
    done = true;
    if (!reason.isEmpty()) {
      accepted.inbound().rejections().rejected(remote.getAddress(), reason);
    }
    sockets.unregister(this);
    accepted
        .slot()
        .excess()
        .ifPresent(excess -> accepted.inbound().onExcess(sockets, remote.getAddress(), excess));
    accepted.slot().release();
    try {
      if (transport.isPresent()) {
        transport.get().close();
      }
      accepted.socket().close();
    } catch (IOException e) {
      log.debug("failed to close the connection from {}", remote, e);
    }
  }
}
