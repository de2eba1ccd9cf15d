package io.dure.net;

import io.dure.base.Endpoint;
import io.dure.wire.RequestSink;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening socket of this broker, for clients and peers. Accepts connections on the first event
 * loop and assigns them to all loops in turn. Peers are served from the start; client requests wait
 * until {@link #open}. Limits, and where requests go, are the same for all listeners.
 */
public final class Listener implements SocketLoop.Channel {
  private static final Logger log = LoggerFactory.getLogger(Listener.class);
  private static final int BACKLOG = 1024;
  private static final int ACCEPTS_PER_TURN = 64;
  private static final long RETRY_MS = 200;

  private final ServerSocketChannel server;
  private final List<SocketLoop> loops;
  private final InboundConnections inboundConnections;
  private final ListenerSecurity security;
  private int next;
  private boolean refused;

  private Listener(
      ServerSocketChannel server,
      List<SocketLoop> loops,
      InboundConnections inboundConnections,
      ListenerSecurity security) {
    this.security = security;
    this.server = server;
    this.loops = List.copyOf(loops);
    this.inboundConnections = inboundConnections;
  }

  /**
   * Binds the address. The system queues connections from now on; they are accepted after {@link
   * #start}.
   */
  public static Listener bind(
      Endpoint address, List<SocketLoop> loops, PeerLinks peers, ListenerSecurity security)
      throws IOException {
    return bind(address, loops, peers.inbound(), security);
  }

  static Listener bind(
      Endpoint address,
      List<SocketLoop> loops,
      InboundConnections inbound,
      ListenerSecurity security)
      throws IOException {
    ServerSocketChannel server = ServerSocketChannel.open();
    try {
      server.configureBlocking(false);
      server.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      server.bind(new InetSocketAddress(address.host(), address.port()), BACKLOG);
    } catch (IOException | RuntimeException e) {
      server.close();
      throw e;
    }
    return new Listener(server, loops, inbound, security);
  }

  /** The port bound; the one chosen by the system if port 0 was asked for. */
  public int port() {
    return server.socket().getLocalPort();
  }

  /** The address bound. */
  public Endpoint address() {
    return new Endpoint(server.socket().getInetAddress().getHostAddress(), port());
  }

  /** Begins to accept connections. The event loops must be running. */
  public void start() {
    loops.getFirst().loop().execute(this::acceptAgain);
  }

  /** Passes requests to {@code sink} from now on, also those that waited. */
  public void open(RequestSink sink) {
    inboundConnections.open(sink);
  }

  /** Sets the maximum number of client connections. Open ones stay. */
  public void allow(int connections) {
    inboundConnections.allow(connections);
  }

  @Override
  public void onReady(SelectionKey key) {
    for (int i = 0; i < ACCEPTS_PER_TURN; i++) {
      try {
        SocketChannel socket = server.accept();
        if (socket == null) {
          return;
        }
        refused = false;
        assign(socket);
      } catch (IOException e) {
        if (!refused) {
          log.warn(
              "cannot accept connections: {}; trying again until it is possible", e.getMessage());
        }
        refused = true;
        key.cancel();
        loops.getFirst().loop().schedule(RETRY_MS, this::acceptAgain);
        return;
      }
    }
  }

  private void acceptAgain() {
    try {
      if (server.isOpen()) {
        loops.getFirst().register(server, SelectionKey.OP_ACCEPT, this);
      }
    } catch (IOException e) {
      log.error("cannot accept connections", e);
    }
  }

  private void assign(SocketChannel socket) throws IOException {
    if (!inboundConnections.tryAdd()) {
      inboundConnections.onTooManyConnections();
      socket.close();
      return;
    }
    try {
      socket.configureBlocking(false);
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
    } catch (IOException e) {
      // The client has closed the connection. Go on accepting others.
      inboundConnections.disconnected();
      closeQuietly(socket);
      return;
    }
    SocketLoop sockets = loops.get(next++ % loops.size());
    sockets.loop().run(() -> adopt(socket, sockets));
  }

  private void adopt(SocketChannel socket, SocketLoop sockets) {
    try {
      var accepted =
          new Accepted(
              socket, sockets, inboundConnections, security, inboundConnections.isCrowded());
      if (security.tls().isPresent()) {
        IncomingHandshake.adopt(accepted, security.tls().get());
      } else {
        Connection.adopt(accepted);
      }
    } catch (IOException e) {
      inboundConnections.disconnected();
      log.debug("a connection was gone before it began", e);
      closeQuietly(socket);
    }
  }

  private static void closeQuietly(SocketChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      log.debug("closing a socket", e);
    }
  }

  @Override
  public void flush() {}

  @Override
  public void check() {}

  @Override
  public void close(String reason) {
    try {
      loops.getFirst().forget(this);
      server.close();
    } catch (IOException e) {
      log.debug("closing the listener", e);
    }
  }
}
