package io.dure.it;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * TCP relays in front of brokers 1 to n, on the addresses that these advertise. Data from one
 * broker to another can be held back; connections stay open, and clients are not affected.
 * Thread-safe.
 */
final class BrokerLinks implements AutoCloseable {
  /** The API key of the first request on a connection between brokers. */
  private static final short PEER_HELLO = 10_000;

  /**
   * The position of the sender's id: after length, API key, API version, correlation id and version
   * of the hello.
   */
  private static final int SENDER_AT = 4 + 2 + 2 + 4 + 2;

  /** Stands for all clients where a broker id is expected. */
  static final int CLIENT = 0;

  private static final int CHUNK_BYTES = 64 * 1024;

  private record Link(int from, int to) {}

  private final List<ServerSocket> doors = new ArrayList<>();
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final Map<Socket, Link> openedBy = new ConcurrentHashMap<>();
  // Guarded by itself; threads that wait for a change are notified.
  private final Set<Link> held = new HashSet<>();

  /**
   * @param brokers the ports of the brokers, from broker 1 on
   */
  BrokerLinks(List<Integer> brokers) throws IOException {
    for (int port : brokers) {
      var door = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
      doors.add(door);
      int to = doors.size();
      Thread.ofVirtual().start(() -> accept(door, to, port));
    }
  }

  /** The address that broker {@code node} advertises. */
  String address(int node) {
    return "127.0.0.1:" + doors.get(node - 1).getLocalPort();
  }

  private void accept(ServerSocket door, int to, int port) {
    while (!door.isClosed()) {
      try {
        Socket near = door.accept();
        Thread.ofVirtual().start(() -> join(near, to, port));
      } catch (IOException _) {
        return; // closed
      }
    }
  }

  private void join(Socket near, int to, int port) {
    try (near;
        var far = new Socket(InetAddress.getLoopbackAddress(), port)) {
      sockets.addAll(List.of(near, far));
      byte[] head = new byte[SENDER_AT + 4];
      // Every request has at least this many bytes, also a client's.
      new DataInputStream(near.getInputStream()).readFully(head, 0, SENDER_AT);
      int from = CLIENT;
      int read = SENDER_AT;
      if (ByteBuffer.wrap(head).getShort(4) == PEER_HELLO) {
        new DataInputStream(near.getInputStream()).readFully(head, SENDER_AT, 4);
        from = ByteBuffer.wrap(head).getInt(SENDER_AT);
        read = head.length;
      }
      int sender = from;
      openedBy.put(near, new Link(sender, to));
      awaitOpen(new Link(sender, to));
      far.getOutputStream().write(head, 0, read);
      Thread.ofVirtual().start(() -> pump(far, near, new Link(to, sender)));
      pump(near, far, new Link(sender, to));
    } catch (IOException | InterruptedException _) {
      // One side has closed its connection, so the other one is closed, too.
    }
  }

  private void pump(Socket source, Socket target, Link link) {
    byte[] chunk = new byte[CHUNK_BYTES];
    try (source;
        target) {
      for (int read = source.getInputStream().read(chunk);
          read >= 0;
          read = source.getInputStream().read(chunk)) {
        awaitOpen(link);
        target.getOutputStream().write(chunk, 0, read);
      }
    } catch (IOException | InterruptedException _) {
      // The same here.
    }
  }

  private void awaitOpen(Link link) throws InterruptedException {
    synchronized (held) {
      while (held.contains(link)) {
        held.wait();
      }
    }
  }

  /** Holds back everything that {@code from} sends to {@code to}, until {@link #mend}. */
  void hold(int from, int to) {
    synchronized (held) {
      held.add(new Link(from, to));
    }
  }

  /** Lets the data that {@code from} sends to {@code to} pass again. */
  void release(int from, int to) {
    synchronized (held) {
      held.remove(new Link(from, to));
      held.notifyAll();
    }
  }

  /** Closes the connections that {@code from} has opened to {@code to}; held data is lost. */
  void disconnect(int from, int to) throws IOException {
    for (Map.Entry<Socket, Link> connection : openedBy.entrySet()) {
      if (connection.getValue().equals(new Link(from, to))) {
        connection.getKey().close();
      }
    }
  }

  void mend() {
    synchronized (held) {
      held.clear();
      held.notifyAll();
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket door : doors) {
      door.close();
    }
    mend();
    for (Socket socket : sockets) {
      socket.close();
    }
  }
}
