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
 * TCP relays before the brokers, on the addresses that these tell. Connections among brokers can be
 * cut one by one; those of clients pass. Any thread.
 */
final class Relays implements AutoCloseable {
  /** What one broker sends to another. */
  record Link(int from, int to) {}

  /** The API key of the first request on a connection between brokers. */
  private static final short PEER_HELLO = 10_000;

  /** Length, API key, its version, correlation id, version of the hello; then the sender's id. */
  private static final int SENDER_AT = 4 + 2 + 2 + 4 + 2;

  private static final int BUFFER_BYTES = 64 << 10;
  private static final int CLIENT = 0;

  /** One connection through a relay; {@code from} is a broker, or {@link #CLIENT}. */
  private record Relayed(int from, int to, Socket near, Socket far) {
    void close() {
      for (Socket socket : List.of(near, far)) {
        try {
          socket.close();
        } catch (IOException e) {
          // Gone already.
        }
      }
    }
  }

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Relayed> connections = ConcurrentHashMap.newKeySet();
  // Guarded by itself, which is notified of changes.
  private final Set<Link> silent = new HashSet<>();
  private volatile Set<Link> refused = Set.of();

  /**
   * @param firstToldPort the relay of broker n listens on this and n, and leads to {@code
   *     firstPort} and n
   */
  Relays(int count, int firstToldPort, int firstPort) throws IOException {
    for (int node = 1; node <= count; node++) {
      var listener = new ServerSocket(firstToldPort + node, 100, InetAddress.getLoopbackAddress());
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
      // Every request has so many bytes, a client's too.
      new DataInputStream(near.getInputStream()).readFully(head, 0, SENDER_AT);
      int from = CLIENT;
      int read = SENDER_AT;
      if (ByteBuffer.wrap(head).getShort(4) == PEER_HELLO) {
        new DataInputStream(near.getInputStream()).readFully(head, SENDER_AT, 4);
        from = ByteBuffer.wrap(head).getInt(SENDER_AT);
        read = head.length;
      }
      if (refused.contains(new Link(from, to))) {
        near.close();
        return;
      }
      awaitOpen(new Link(from, to));
      var far = new Socket(InetAddress.getLoopbackAddress(), port);
      far.setTcpNoDelay(true);
      far.getOutputStream().write(head, 0, read);
      var connection = new Relayed(from, to, near, far);
      connections.add(connection);
      Thread.ofVirtual().start(() -> pump(connection, far, near, new Link(to, connection.from())));
      pump(connection, near, far, new Link(from, to));
    } catch (IOException | InterruptedException e) {
      try {
        near.close();
      } catch (IOException gone) {
        // As it should be.
      }
    }
  }

  private void pump(Relayed connection, Socket source, Socket target, Link link) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = source.getInputStream();
      OutputStream out = target.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        awaitOpen(link);
        out.write(buffer, 0, read);
      }
    } catch (IOException | InterruptedException e) {
      // Either side ended.
    }
    connections.remove(connection);
    connection.close();
  }

  private void awaitOpen(Link link) throws InterruptedException {
    synchronized (silent) {
      while (silent.contains(link)) {
        silent.wait();
      }
    }
  }

  /** Nothing comes through until {@link #mend}; connections stay, and what was sent comes later. */
  void silence(Set<Link> links) {
    synchronized (silent) {
      silent.addAll(links);
    }
  }

  /** Ends the connections that these links use, and refuses new ones until {@link #mend}. */
  void refuse(Set<Link> links) {
    refused = Set.copyOf(links);
    connections.stream()
        .filter(it -> links.contains(new Link(it.from(), it.to())))
        .forEach(Relayed::close);
  }

  void mend() {
    refused = Set.of();
    synchronized (silent) {
      silent.clear();
      silent.notifyAll();
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    mend();
    connections.forEach(Relayed::close);
  }

  @Override
  public String toString() {
    return "relays";
  }
}
