package io.dure.test;

import io.dure.test.HeldLinks.Direction;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * TCP relays before the brokers, on the addresses that these tell to clients and to each other.
 * Links between two brokers can be cut or held, and requests of clients can fail. Any thread.
 */
public final class BrokerLinks implements AutoCloseable {
  /** The API key of the first request between two brokers; Kafka uses none so large. */
  private static final int PEER_HELLO = 10_000;

  /** Bytes before the sender's id in that request: key, version, number, version of the hello. */
  private static final int BEFORE_SENDER = 2 + 2 + 4 + 2;

  /** Stands for all clients where a broker id is expected. */
  public static final int CLIENT = 0;

  /** The link between two brokers, whoever opened the connection. */
  record Link(int low, int high) {
    static Link of(int one, int other) {
      return new Link(Math.min(one, other), Math.max(one, other));
    }
  }

  private record Connection(Direction opened, Socket near, Socket far) {
    Link link() {
      return Link.of(opened.from(), opened.to());
    }

    void close() {
      closeQuietly(near);
      closeQuietly(far);
    }
  }

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final HeldLinks held = new HeldLinks();
  private final RequestFaults faults = new RequestFaults();
  private final AtomicInteger changes = new AtomicInteger();

  /**
   * @param ports where brokers 1 to n listen
   */
  public BrokerLinks(List<Integer> ports) {
    try {
      for (int port : ports) {
        var listener = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        listeners.add(listener);
        int broker = listeners.size();
        run("accept-" + broker, () -> accept(listener, broker, port));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void run(String name, Runnable task) {
    var thread = new Thread(task, "dure-test-" + name);
    thread.setDaemon(true);
    thread.start();
  }

  /** The address that broker {@code id} has to tell. */
  public String address(int id) {
    return "127.0.0.1:" + listeners.get(id - 1).getLocalPort();
  }

  void cut(int one, int other) {
    Link link = Link.of(one, other);
    cut.add(link);
    changes.incrementAndGet();
    connections.stream().filter(each -> each.link().equals(link)).forEach(Connection::close);
  }

  /** Holds back what {@code from} sends to {@code to}. Their connections stay open. */
  public void hold(int from, int to) {
    held.hold(new Direction(from, to));
  }

  /** Ends a {@link #hold}; the data that was held back is delivered. */
  public void release(int from, int to) {
    held.release(new Direction(from, to));
  }

  /** Closes the connections that {@code from} has opened to {@code to}; held data is lost. */
  public void disconnect(int from, int to) {
    var opened = new Direction(from, to);
    connections.stream().filter(each -> each.opened().equals(opened)).forEach(Connection::close);
  }

  Set<Link> cutLinks() {
    return Set.copyOf(cut);
  }

  /** Returns how often a link was cut or repaired. */
  int changes() {
    return changes.get();
  }

  /** Ends all faults. */
  public void mend() {
    held.releaseAll();
    changes.addAndGet(cut.size());
    cut.clear();
    faults.clear();
  }

  RequestFaults faults() {
    return faults;
  }

  private void accept(ServerSocket listener, int to, int port) {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        run("link", () -> connect(near, to, port));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void connect(Socket near, int to, int port) {
    Socket far = new Socket();
    try {
      near.setTcpNoDelay(true);
      var in = new DataInputStream(near.getInputStream());
      int length = in.readInt();
      byte[] start = new byte[BEFORE_SENDER + Integer.BYTES];
      in.readFully(start, 0, Short.BYTES);
      int apiKey = apiKey(start);
      int read = Short.BYTES;
      int from = CLIENT;
      if (apiKey == PEER_HELLO) {
        in.readFully(start, read, start.length - read);
        read = start.length;
        from = ByteBuffer.wrap(start).getInt(BEFORE_SENDER);
      }
      far = new Socket(InetAddress.getLoopbackAddress(), port);
      far.setTcpNoDelay(true);
      var connection = new Connection(new Direction(from, to), near, far);
      connections.add(connection);
      if (cut.contains(connection.link())) { // asked last, or a cut could miss the connection
        connections.remove(connection);
        connection.close();
        return;
      }
      held.awaitRelease(connection.opened());
      InputStream requests = held.gate(in, connection.opened());
      InputStream responses = held.gate(far.getInputStream(), connection.opened().reversed());
      if (from == CLIENT) {
        var relay = new ClientRelay(faults, near, far);
        run("answers", () -> untilItEnds(connection, () -> relay.passAnswers(responses)));
        untilItEnds(
            connection, () -> relay.passRequests(new DataInputStream(requests), length, apiKey));
      } else {
        run("answers", () -> pump(connection, responses, near));
        var out = new DataOutputStream(far.getOutputStream());
        out.writeInt(length);
        out.write(start, 0, read);
        pump(connection, requests, far);
      }
    } catch (IOException e) {
      closeQuietly(near);
      closeQuietly(far);
    }
  }

  private static int apiKey(byte[] start) {
    return (start[0] & 0xff) << 8 | (start[1] & 0xff);
  }

  private interface Relaying {
    void run() throws IOException;
  }

  private void untilItEnds(Connection connection, Relaying relaying) {
    try {
      relaying.run();
    } catch (IOException e) {
      // Either side has ended.
    } finally {
      connections.remove(connection);
      connection.close();
    }
  }

  private void pump(Connection connection, InputStream source, Socket target) {
    untilItEnds(connection, () -> source.transferTo(target.getOutputStream()));
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // It is closed.
    }
  }

  @Override
  public void close() {
    for (ServerSocket listener : listeners) {
      try {
        listener.close();
      } catch (IOException e) {
        // It is closed.
      }
    }
    connections.forEach(Connection::close);
    held.releaseAll();
  }
}
