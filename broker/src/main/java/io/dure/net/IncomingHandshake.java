package io.dure.net;

import static io.dure.base.ProgramName.DURE;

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
 * An accepted socket on a port with TLS, until it becomes a {@link Connection}: tells by the first
 * byte whether it speaks TLS, and shakes hands. Confined to one event loop.
 */
final class IncomingHandshake implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(IncomingHandshake.class);

  private static final String TO_OPEN_NODE =
      "this cluster takes TLS only; start the new node with a join token (--token; "
          + DURE
          + " token"
          + " prints one on a node of a cluster made by --secure), or with certificates"
          + " (docs/security.md)";

  private final Accepted accepted;
  private final SocketLoop sockets;
  private final Tls tls;
  private final InetSocketAddress remote;
  private final long sinceMs;
  private Optional<TlsTransport> transport = Optional.empty();

  /** The socket is closed, or belongs to a {@link Connection}. */
  private boolean over;

  /** Takes over an accepted socket, on the event loop. */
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
    if (over) {
      return;
    }
    if (transport.isEmpty()) {
      recognize(key);
    } else {
      proceed();
    }
  }

  private void recognize(SelectionKey key) throws IOException {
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
        over = true;
        sockets.forget(this);
        Connection.adopt(accepted.inPlaintext(), PlaintextTransportLayer::new, Optional.of(first));
      } else {
        if (PeerHello.isRequest(first)) {
          accepted.socket().write(PeerHello.refusalFrame(TO_OPEN_NODE));
        }
        close(
            "this port only takes TLS; set security.protocol=%s in the client, or use TLS in the"
                    .formatted(accepted.security().logins().isPresent() ? "SASL_SSL" : "SSL")
                + " broker there, too");
      }
    }
  }

  private void proceed() throws IOException {
    if (over) {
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
      over = true;
      sockets.forget(this);
      Connection.adopt(accepted, _ -> secure, Optional.empty());
    }
  }

  @Override
  public void flush() {}

  @Override
  public void check() {
    long limitMs = accepted.reserved() ? NetSettings.RESERVED_SILENCE_MS : NetSettings.HANDSHAKE_MS;
    if (accepted.inbound().nowMs() - sinceMs > limitMs) {
      close(transport.isPresent() ? "the TLS handshake does not go on" : "");
    }
  }

  @Override
  public void close(String reason) {
    if (over) {
      return;
    }
    over = true;
    if (!reason.isEmpty()) {
      accepted.inbound().refusals().refused(remote.getAddress(), reason);
    }
    sockets.forget(this);
    accepted.inbound().disconnected();
    try {
      if (transport.isPresent()) {
        transport.get().close();
      }
      accepted.socket().close();
    } catch (IOException e) {
      log.debug("closing the socket of {}", remote, e);
    }
  }
}
