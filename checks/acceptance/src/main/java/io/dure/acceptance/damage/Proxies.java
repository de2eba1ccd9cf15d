package io.dure.acceptance.damage;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * TCP proxies on the brokers' advertised addresses. Links between brokers can be disrupted
 * individually; client traffic always passes. Thread-safe.
 */
final class Proxies implements AutoCloseable {
  /** The traffic from one broker to another. */
  record Link(int from, int to) {}

  /** The API key of the first request on a connection between brokers. */
  private static final short PEER_HELLO = 10_000;

  /**
   * The offset of the sender's ID, after the length, API key, API version, correlation ID and hello
   * version.
   */
  private static final int SENDER_AT = 4 + 2 + 2 + 4 + 2;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CLIENT = 0;

  /** A proxied connection; {@code from} is a broker ID or {@link #CLIENT}. */
  private record ProxiedConnection(int from, int to, Socket near, Socket far) {
    void close() {
      for (Socket socket : List.of(near, far)) {
        try {
          socket.close();
        } catch (IOException e) {
          // Already closed.
        }
      }
    }
  }

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  // Guarded by its own monitor, which is notified on every change.
  private final Set<Link> stalled = new HashSet<>();
  private volatile Set<Link> rejected = Set.of();

  /**
   * Starts the proxies.
   *
   * @param firstAdvertisedPort the proxy of broker n listens on this port + n and forwards to
   *     {@code firstPort} + n
   */
  Proxies(int count, int firstAdvertisedPort, int firstPort) throws IOException {
    for (int node = 1; node <= count; node++) {
      var listener =
          new ServerSocket(firstAdvertisedPort + node, 100, InetAddress.getLoopbackAddress());
      listeners.add(listener);
      int to = node;
      Thread.ofVirtual().start(() -> accept(listener, to, firstPort + to));
    }
  }

  private void accept(ServerSocket listener, int to, int port) {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        Thread.ofVirtual().start(() -> join(near, to, port));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void join(Socket near, int to, int port) {
    try {
      near.setTcpNoDelay(true);
      byte[] head = new byte[SENDER_AT + 4];
      // Every request, including a client's, has at least this many bytes.
      new DataInputStream(near.getInputStream()).readFully(head, 0, SENDER_AT);
      int from = CLIENT;
      int read = SENDER_AT;
      if (ByteBuffer.wrap(head).getShort(4) == PEER_HELLO) {
        new DataInputStream(near.getInputStream()).readFully(head, SENDER_AT, 4);
        from = ByteBuffer.wrap(head).getInt(SENDER_AT);
        read = head.length;
      }
      if (rejected.contains(new Link(from, to))) {
        near.close();
        return;
      }
      awaitOpen(new Link(from, to));
      var far = new Socket(InetAddress.getLoopbackAddress(), port);
      far.setTcpNoDelay(true);
      far.getOutputStream().write(head, 0, read);
      var connection = new ProxiedConnection(from, to, near, far);
      connections.add(connection);
      Thread.ofVirtual().start(() -> pump(connection, far, near, new Link(to, connection.from())));
      pump(connection, near, far, new Link(from, to));
    } catch (IOException | InterruptedException e) {
      try {
        near.close();
      } catch (IOException gone) {
        // Already closed.
      }
    }
  }

  private void pump(ProxiedConnection connection, Socket source, Socket target, Link link) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = source.getInputStream();
      OutputStream out = target.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        awaitOpen(link);
        out.write(buffer, 0, read);
      }
    } catch (IOException | InterruptedException e) {
      // One side closed the connection.
    }
    connections.remove(connection);
    connection.close();
  }

  private void awaitOpen(Link link) throws InterruptedException {
    synchronized (stalled) {
      while (stalled.contains(link)) {
        stalled.wait();
      }
    }
  }

  /**
   * Holds back traffic on the links until {@link #heal}. Connections stay open, and the data is
   * delivered later.
   */
  void stall(Set<Link> links) {
    synchronized (stalled) {
      stalled.addAll(links);
    }
  }

  /** Closes the connections of the links, and refuses new ones until {@link #heal}. */
  void reject(Set<Link> links) {
    rejected = Set.copyOf(links);
    connections.stream()
        .filter(it -> links.contains(new Link(it.from(), it.to())))
        .forEach(ProxiedConnection::close);
  }

  void heal() {
    rejected = Set.of();
    synchronized (stalled) {
      stalled.clear();
      stalled.notifyAll();
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    heal();
    connections.forEach(ProxiedConnection::close);
  }

  @Override
  public String toString() {
    return "relays";
  }
}
