package io.dure.it;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A TCP proxy between clients and a broker on this machine. It can cut off one client: its
 * connections are closed, and so are new ones until it is let through again.
 */
final class CuttingProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 * 1024;

  private final ServerSocket door;
  private final String victim;
  private final int brokerPort;
  private final List<Socket> victims = new ArrayList<>();
  private boolean cut;

  /**
   * @param victim the id of the client that can be cut off, which every request header has
   */
  CuttingProxy(int port, int brokerPort, String victim) throws IOException {
    this.door = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    this.brokerPort = brokerPort;
    this.victim = victim;
    Thread.ofVirtual().start(this::accept);
  }

  private void accept() {
    while (!door.isClosed()) {
      try {
        Socket client = door.accept();
        Thread.ofVirtual().start(() -> serve(client));
      } catch (IOException _) {
        return; // closed
      }
    }
  }

  private void serve(Socket client) {
    try (client;
        Socket broker = new Socket(InetAddress.getLoopbackAddress(), brokerPort)) {
      byte[] first = new byte[CHUNK_BYTES];
      int length = client.getInputStream().read(first);
      if (length < 0 || isRefused(client, Arrays.copyOf(first, length))) {
        return;
      }
      broker.getOutputStream().write(first, 0, length);
      Thread.ofVirtual().start(() -> copy(broker, client));
      copy(client, broker);
    } catch (IOException _) {
      // One side has closed its connection, so the other one is closed, too.
    }
  }

  private synchronized boolean isRefused(Socket client, byte[] first) {
    if (!new String(first, StandardCharsets.ISO_8859_1).contains(victim)) {
      return false;
    }
    victims.add(client);
    return cut;
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      in.transferTo(out);
    } catch (IOException _) {
      // The same here.
    }
  }

  synchronized void cut() {
    cut = true;
    for (Socket socket : victims) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    victims.clear();
  }

  synchronized void mend() {
    cut = false;
  }

  @Override
  public void close() throws IOException {
    door.close();
  }
}
