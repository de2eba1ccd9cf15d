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
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * TCP proxies in front of the brokers, listening on the addresses that the brokers advertise to
 * clients and to each other. Links between brokers can be cut or stalled, and faults can be
 * injected into client requests. Thread-safe.
 */
public final class BrokerLinks implements AutoCloseable {
  /**
   * The API key of the first request on an inter-broker connection. Kafka has no key this large.
   */
  private static final int PEER_HELLO = 10_000;

  /**
   * The number of bytes before the sender's ID in that request: API key, version, correlation ID
   * and hello version.
   */
  private static final int BEFORE_SENDER = 2 + 2 + 4 + 2;

  /** A placeholder for all clients where a broker ID is expected. */
  public static final int CLIENT = 0;

  /** The link between two brokers, regardless of which one opened the connection. */
  record Link(int low, int high) {
    static Link of(int one, int other) {
      return new Link(Math.min(one, other), Math.max(one, other));
    }
  }

  private record Connection(Direction opened, Socket inbound, Socket outbound) {
    Link link() {
      return Link.of(opened.from(), opened.to());
    }

    void close() {
      closeQuietly(inbound);
      closeQuietly(outbound);
    }
  }

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
  private final Set<Link> cut = ConcurrentHashMap.newKeySet();
  private final Set<Direction> blocked = ConcurrentHashMap.newKeySet();
  private final HeldLinks held = new HeldLinks();
  private final RequestFaults faults = new RequestFaults();
  private final AtomicInteger changes = new AtomicInteger();

  /**
   * Starts the proxies on free ports.
   *
   * @param ports the ports on which brokers 1 to n listen
   */
  public BrokerLinks(List<Integer> ports) {
    this(ports, Collections.nCopies(ports.size(), 0));
  }

  /**
   * @param ports the ports on which brokers 1 to n listen
   * @param advertisedPorts the ports on which their proxies listen; 0 selects a free port
   */
  public BrokerLinks(List<Integer> ports, List<Integer> advertisedPorts) {
    try {
      for (int port : ports) {
        int advertised = advertisedPorts.get(listeners.size());
        var listener = new ServerSocket(advertised, 100, InetAddress.getLoopbackAddress());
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

  /** Returns the address that broker {@code id} must advertise. */
  public String address(int id) {
    return "127.0.0.1:" + listeners.get(id - 1).getLocalPort();
  }

  void cut(int one, int other) {
    Link link = Link.of(one, other);
    cut.add(link);
    changes.incrementAndGet();
    connections.stream().filter(each -> each.link().equals(link)).forEach(Connection::close);
  }

  /** Holds back the data that {@code from} sends to {@code to}. Their connections stay open. */
  public void hold(int from, int to) {
    held.hold(new Direction(from, to));
  }

  /** Ends a {@link #hold} and delivers the data that was held back. */
  public void release(int from, int to) {
    held.release(new Direction(from, to));
  }

  /** Closes the connections that {@code from} has opened to {@code to}; held data is lost. */
  public void disconnect(int from, int to) {
    var opened = new Direction(from, to);
    connections.stream().filter(each -> each.opened().equals(opened)).forEach(Connection::close);
  }

  /**
   * Closes the connections that {@code from} has opened to {@code to}, and all that it opens until
   * {@link #mend}.
   */
  public void block(int from, int to) {
    blocked.add(new Direction(from, to));
    disconnect(from, to);
  }

  Set<Link> cutLinks() {
    return Set.copyOf(cut);
  }

  /** Returns the number of times that a link was cut or repaired. */
  int changes() {
    return changes.get();
  }

  /** Clears all faults. */
  public void mend() {
    held.releaseAll();
    changes.addAndGet(cut.size());
    cut.clear();
    blocked.clear();
    faults.clear();
  }

  RequestFaults faults() {
    return faults;
  }

  private void accept(ServerSocket listener, int to, int port) {
    while (!listener.isClosed()) {
      try {
        Socket inbound = listener.accept();
        run("link", () -> connect(inbound, to, port));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void connect(Socket inbound, int to, int port) {
    Socket outbound = new Socket();
    try {
      inbound.setTcpNoDelay(true);
      var in = new DataInputStream(inbound.getInputStream());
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
      outbound = new Socket(InetAddress.getLoopbackAddress(), port);
      outbound.setTcpNoDelay(true);
      var connection = new Connection(new Direction(from, to), inbound, outbound);
      connections.add(connection);
      // Checked after registering, or a concurrent fault could miss the connection.
      if (cut.contains(connection.link()) || blocked.contains(connection.opened())) {
        connections.remove(connection);
        connection.close();
        return;
      }
      held.awaitRelease(connection.opened());
      InputStream requests = held.gate(in, connection.opened());
      InputStream responses = held.gate(outbound.getInputStream(), connection.opened().reversed());
      if (from == CLIENT) {
        var relay = new ClientRelay(faults, inbound, outbound);
        run("answers", () -> relayUntilClosed(connection, () -> relay.forwardResponses(responses)));
        relayUntilClosed(
            connection, () -> relay.forwardRequests(new DataInputStream(requests), length, apiKey));
      } else {
        run("answers", () -> pump(connection, responses, inbound));
        var out = new DataOutputStream(outbound.getOutputStream());
        out.writeInt(length);
        out.write(start, 0, read);
        pump(connection, requests, outbound);
      }
    } catch (IOException e) {
      closeQuietly(inbound);
      closeQuietly(outbound);
    }
  }

  private static int apiKey(byte[] start) {
    return (start[0] & 0xff) << 8 | (start[1] & 0xff);
  }

  private interface Relaying {
    void run() throws IOException;
  }

  private void relayUntilClosed(Connection connection, Relaying relaying) {
    try {
      relaying.run();
    } catch (IOException e) {
      // One side has closed the connection.
    } finally {
      connections.remove(connection);
      connection.close();
    }
  }

  private void pump(Connection connection, InputStream source, Socket target) {
    relayUntilClosed(connection, () -> source.transferTo(target.getOutputStream()));
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Already closed.
    }
  }

  @Override
  public void close() {
    for (ServerSocket listener : listeners) {
      try {
        listener.close();
      } catch (IOException e) {
        // Already closed.
      }
    }
    connections.forEach(Connection::close);
    held.releaseAll();
  }
}
