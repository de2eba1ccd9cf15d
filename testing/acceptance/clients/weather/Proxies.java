import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * TCP proxies on the brokers' advertised addresses. They count the requests of one client and can
 * disrupt its connections. Traffic between brokers and from other clients always passes.
 * Thread-safe.
 */
final class Proxies implements AutoCloseable {
  enum State {
    OPEN,
    /** Existing connections are reset, and new ones are reset on their first request. */
    BROKEN,
    /** Connections stay open, but traffic is held back and delivered later. */
    SILENT
  }

  /** The API key of the first request on a connection between brokers. */
  private static final short PEER_HELLO = 10_000;

  /** The length, API key, API version, correlation ID and client ID length. */
  private static final int HEADER_BYTES = 4 + 2 + 2 + 4 + 2;

  private static final int BUFFER_BYTES = 64 << 10;

  private record ProxiedConnection(Socket near, Socket far, boolean watched) {
    /** Resets both sockets instead of closing them cleanly, so in-flight data is lost. */
    void reset() {
      for (Socket socket : List.of(near, far)) {
        Proxies.reset(socket);
      }
    }
  }

  private final List<ServerSocket> listeners = new java.util.ArrayList<>();
  private final Set<ProxiedConnection> connections = ConcurrentHashMap.newKeySet();
  private final String clientId;
  private final RequestLog requests;
  private final Object lock = new Object();
  // Guarded by lock, which is notified on every change.
  private State state = State.OPEN;

  /**
   * Starts the proxies.
   *
   * @param clientId the client whose requests are counted and whose connections are disrupted
   * @param firstAdvertisedPort the proxy of broker n listens on this port + n and forwards to
   *     {@code firstPort} + n
   */
  Proxies(String clientId, RequestLog requests, int count, int firstAdvertisedPort, int firstPort)
      throws IOException {
    this.clientId = clientId;
    this.requests = requests;
    for (int node = 1; node <= count; node++) {
      var listener =
          new ServerSocket(firstAdvertisedPort + node, 100, InetAddress.getLoopbackAddress());
      listeners.add(listener);
      int port = firstPort + node;
      Thread.ofVirtual().start(() -> accept(listener, port));
    }
  }

  private void accept(ServerSocket listener, int port) {
    while (!listener.isClosed()) {
      try {
        Socket near = listener.accept();
        Thread.ofVirtual().start(() -> join(near, port));
      } catch (IOException closed) {
        return;
      }
    }
  }

  private void join(Socket near, int port) {
    try {
      near.setTcpNoDelay(true);
      var in = new DataInputStream(near.getInputStream());
      var header = new byte[HEADER_BYTES];
      in.readFully(header);
      var fields = ByteBuffer.wrap(header);
      byte[] id = new byte[0];
      if (fields.getShort(4) != PEER_HELLO) {
        id = in.readNBytes(Math.max(0, fields.getShort(HEADER_BYTES - 2)));
      }
      boolean watched = clientId.equals(new String(id, java.nio.charset.StandardCharsets.UTF_8));
      var frames = new FrameCounter(requests);
      if (watched && awaitNotSilent() == State.BROKEN) {
        requests.addRefused();
        reset(near);
        return;
      }
      Socket far = connect(port, watched);
      if (watched) {
        frames.take(header, HEADER_BYTES);
        frames.take(id, id.length);
      }
      far.setTcpNoDelay(true);
      far.getOutputStream().write(header);
      far.getOutputStream().write(id);
      var connection = new ProxiedConnection(near, far, watched);
      connections.add(connection);
      Thread.ofVirtual()
          .start(() -> pump(connection, far, near, new FrameCounter(RequestLog.NONE)));
      pump(connection, near, far, watched ? frames : new FrameCounter(RequestLog.NONE));
    } catch (IOException | InterruptedException e) {
      // The broker is down, or the client disconnected.
      reset(near);
    }
  }

  private Socket connect(int port, boolean watched) throws IOException {
    try {
      return new Socket(InetAddress.getLoopbackAddress(), port);
    } catch (IOException e) {
      if (watched) {
        requests.addRefused();
      }
      throw e;
    }
  }

  private void pump(
      ProxiedConnection connection, Socket source, Socket target, FrameCounter frames) {
    var buffer = new byte[BUFFER_BYTES];
    try {
      InputStream in = source.getInputStream();
      OutputStream out = target.getOutputStream();
      for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
        frames.take(buffer, read);
        if (connection.watched()) {
          awaitNotSilent();
        }
        out.write(buffer, 0, read);
      }
    } catch (IOException | InterruptedException e) {
      // One side closed the connection.
    }
    connections.remove(connection);
    connection.reset();
  }

  private State awaitNotSilent() throws InterruptedException {
    synchronized (lock) {
      while (state == State.SILENT) {
        lock.wait();
      }
      return state;
    }
  }

  void setState(State next) {
    synchronized (lock) {
      state = next;
      lock.notifyAll();
    }
    if (next == State.BROKEN) {
      connections.stream().filter(ProxiedConnection::watched).forEach(ProxiedConnection::reset);
    }
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
      socket.close();
    } catch (IOException e) {
      // Already closed.
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    setState(State.OPEN);
    connections.forEach(ProxiedConnection::reset);
  }
}
