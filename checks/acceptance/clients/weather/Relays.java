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
 * TCP relays before the brokers, on the addresses that these tell. They count the requests of one
 * client, and can break its connections; those among brokers, and of other clients, always pass.
 * Any thread.
 */
final class Relays implements AutoCloseable {
  enum State {
    OPEN,
    /** Connections are reset, and new ones as soon as they ask for something. */
    BROKEN,
    /** Connections stay, nothing comes through, and all of it comes later. */
    SILENT
  }

  /** The API key of the first request on a connection between brokers. */
  private static final short PEER_HELLO = 10_000;

  /** Length, API key, its version, correlation id, length of the client's id. */
  private static final int HEADER_BYTES = 4 + 2 + 2 + 4 + 2;

  private static final int BUFFER_BYTES = 64 << 10;

  private record Relayed(Socket near, Socket far, boolean watched) {
    /** With a reset instead of an orderly end: what was under way is lost. */
    void reset() {
      for (Socket socket : List.of(near, far)) {
        Relays.reset(socket);
      }
    }
  }

  private final List<ServerSocket> listeners = new java.util.ArrayList<>();
  private final Set<Relayed> connections = ConcurrentHashMap.newKeySet();
  private final String clientId;
  private final RequestLog requests;
  private final Object lock = new Object();
  // Guarded by lock, which is notified of changes.
  private State state = State.OPEN;

  /**
   * @param clientId whose requests are counted and whose connections break
   * @param firstToldPort the relay of broker n listens on this and n, and leads to {@code
   *     firstPort} and n
   */
  Relays(String clientId, RequestLog requests, int count, int firstToldPort, int firstPort)
      throws IOException {
    this.clientId = clientId;
    this.requests = requests;
    for (int node = 1; node <= count; node++) {
      var listener = new ServerSocket(firstToldPort + node, 100, InetAddress.getLoopbackAddress());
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
      var connection = new Relayed(near, far, watched);
      connections.add(connection);
      Thread.ofVirtual()
          .start(() -> pump(connection, far, near, new FrameCounter(RequestLog.NONE)));
      pump(connection, near, far, watched ? frames : new FrameCounter(RequestLog.NONE));
    } catch (IOException | InterruptedException e) {
      // The broker is not there, or the client went.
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

  private void pump(Relayed connection, Socket source, Socket target, FrameCounter frames) {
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
      // Either side ended.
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

  void become(State next) {
    synchronized (lock) {
      state = next;
      lock.notifyAll();
    }
    if (next == State.BROKEN) {
      connections.stream().filter(Relayed::watched).forEach(Relayed::reset);
    }
  }

  private static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
      socket.close();
    } catch (IOException e) {
      // Gone already.
    }
  }

  @Override
  public void close() throws IOException {
    for (ServerSocket listener : listeners) {
      listener.close();
    }
    become(State.OPEN);
    connections.forEach(Relayed::reset);
  }
}
