package io.dure.net.listener;

import io.dure.base.Endpoint;
import io.dure.net.Accepted;
import io.dure.net.Connection;
import io.dure.net.ConnectionRate;
import io.dure.net.ConnectionSlots;
import io.dure.net.InboundConnections;
import io.dure.net.ListenerSecurity;
import io.dure.net.SocketLoop;
import io.dure.net.peer.PeerLinks;
import io.dure.wire.RequestSink;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening socket for clients and peers. Accepts connections on the first event loop and assigns
 * them to all loops round-robin. Peers are served immediately; client requests wait until {@link
 * #open}. All listeners share the same connection counts and request handler.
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
  private volatile List<ConnectionRate> rates = List.of();
  private volatile Predicate<InetAddress> localhostClients = _ -> false;
  private int next;
  private boolean acceptFailing;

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
   * Binds the address. The operating system starts queuing connections, which are accepted after
   * {@link #start}.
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

  /** Returns the bound port, which is chosen by the operating system if port 0 was requested. */
  public int port() {
    return server.socket().getLocalPort();
  }

  /** Returns the bound address. */
  public Endpoint address() {
    return new Endpoint(server.socket().getInetAddress().getHostAddress(), port());
  }

  /** Starts accepting connections. The event loops must be running. */
  public void start() {
    loops.getFirst().loop().execute(this::acceptAgain);
  }

  /** Starts passing requests to {@code sink}, including requests that are already waiting. */
  public void open(RequestSink sink) {
    inboundConnections.open(sink);
  }

  /** Sets the maximum number of client connections. Existing connections are not closed. */
  public void setMaxConnections(int connections) {
    inboundConnections.slots().setMaxConnections(connections);
  }

  /** Sets the limits per address, for all listeners. Existing connections are not closed. */
  public void setMaxPerAddress(int limit, Map<InetAddress, Integer> overrides) {
    inboundConnections.slots().setMaxPerAddress(limit, overrides);
  }

  /** Sets the rates that new client connections of this listener are counted against. */
  public void setRates(List<ConnectionRate> limits) {
    rates = List.copyOf(limits);
  }

  /** Sets the clients that connect to {@code localhost}, from where a proxy forwards them here. */
  public void setLocalhostClients(Predicate<InetAddress> clients) {
    localhostClients = clients;
  }

  /** Disconnects the clients of all listeners, even if their event loops are blocked. */
  public void disconnectClients() {
    inboundConnections.slots().evictClients();
  }

  /**
   * Closes the connections that a blocked event loop has not accepted. Callable from any thread.
   */
  public void closeBacklog() {
    try {
      for (int i = 0; i < BACKLOG; i++) {
        SocketChannel socket = server.accept();
        if (socket == null) {
          return;
        }
        socket.close();
      }
    } catch (IOException e) {
      log.debug("failed to close the waiting connections", e);
    }
  }

  @Override
  public void onReady(SelectionKey key) {
    for (int i = 0; i < ACCEPTS_PER_TURN; i++) {
      try {
        SocketChannel socket = server.accept();
        if (socket == null) {
          return;
        }
        acceptFailing = false;
        assign(socket);
      } catch (IOException e) {
        if (!acceptFailing) {
          log.warn("cannot accept connections: {}; retrying", e.getMessage());
        }
        acceptFailing = true;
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

  private void assign(SocketChannel socket) {
    InetAddress client = socket.socket().getInetAddress();
    ConnectionSlots slots = inboundConnections.slots();
    ConnectionSlots.Slot slot = slots.acquire(client, () -> shutDown(socket));
    if (slot.excess().isPresent() && (!security.forBrokers() || slots.isOverCapacity())) {
      inboundConnections.onExcess(loops.getFirst(), client, slot.excess().get());
      abandon(socket, slot);
      return;
    }
    SocketLoop sockets = loops.get(next);
    next = (next + 1) % loops.size();
    if (security.forBrokers()) {
      sockets.loop().run(() -> adopt(socket, sockets, slot, rates));
      return;
    }
    // Only clients connect to this listener, so the delay can precede the TLS handshake.
    OptionalLong delayMs = inboundConnections.delayMs(loops.getFirst(), client, rates);
    Runnable adoption = () -> sockets.loop().run(() -> adopt(socket, sockets, slot, List.of()));
    if (delayMs.isEmpty()) {
      abandon(socket, slot);
    } else if (delayMs.getAsLong() > 0) {
      loops.getFirst().loop().schedule(delayMs.getAsLong(), adoption);
    } else {
      adoption.run();
    }
  }

  private void adopt(
      SocketChannel socket,
      SocketLoop sockets,
      ConnectionSlots.Slot slot,
      List<ConnectionRate> uncounted) {
    try {
      socket.configureBlocking(false);
      socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
      socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
      var accepted =
          new Accepted(
              socket, sockets, arrivedAt(socket), inboundConnections, security, slot, uncounted);
      if (security.tls().isPresent()) {
        IncomingHandshake.adopt(accepted, security.tls().get());
      } else {
        Connection.adopt(accepted);
      }
    } catch (IOException e) {
      log.debug("a connection was closed before it could be set up", e);
      abandon(socket, slot);
    }
  }

  private Endpoint arrivedAt(SocketChannel socket) throws IOException {
    var local = (InetSocketAddress) socket.getLocalAddress();
    boolean isForwarded = localhostClients.test(socket.socket().getInetAddress());
    return new Endpoint(
        isForwarded ? "localhost" : local.getAddress().getHostAddress(), local.getPort());
  }

  /** Ends the stream for both sides. The owner of the socket then closes it. */
  private static void shutDown(SocketChannel socket) {
    try {
      socket.shutdownOutput();
      socket.shutdownInput();
    } catch (IOException e) {
      log.debug("failed to shut down a socket", e);
    }
  }

  private static void abandon(SocketChannel socket, ConnectionSlots.Slot slot) {
    slot.release();
    try {
      socket.close();
    } catch (IOException e) {
      log.debug("failed to close a socket", e);
    }
  }

  @Override
  public void flush() {}

  @Override
  public void check() {}

  @Override
  public void close(String reason) {
    try {
      loops.getFirst().unregister(this);
      server.close();
    } catch (IOException e) {
      log.debug("failed to close the listener", e);
    }
  }
}
