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
 * A local TCP proxy between clients and a broker. It can block one client: the client's connections
 * are closed, and new connections are rejected until the client is unblocked.
 */
final class DisconnectingProxy implements AutoCloseable {
  private static final int CHUNK_BYTES = 64 * 1024;

  private final ServerSocket serverSocket;
  private final String victim;
  private final int brokerPort;
  private final List<Socket> victims = new ArrayList<>();
  private boolean block;

  /**
   * @param victim the ID of the client that can be blocked, as sent in every request header
   */
  DisconnectingProxy(int port, int brokerPort, String victim) throws IOException {
    this.serverSocket = new ServerSocket(port, 50, InetAddress.getLoopbackAddress());
    this.brokerPort = brokerPort;
    this.victim = victim;
    Thread.ofVirtual().start(this::accept);
  }

  private void accept() {
    while (!serverSocket.isClosed()) {
      try {
        Socket client = serverSocket.accept();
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
      if (length < 0 || registerAndCheckBlocked(client, Arrays.copyOf(first, length))) {
        return;
      }
      broker.getOutputStream().write(first, 0, length);
      Thread.ofVirtual().start(() -> copy(broker, client));
      copy(client, broker);
    } catch (IOException _) {
      // One side closed its connection; the other connection is closed as well.
    }
  }

  private synchronized boolean registerAndCheckBlocked(Socket client, byte[] first) {
    if (!new String(first, StandardCharsets.ISO_8859_1).contains(victim)) {
      return false;
    }
    victims.add(client);
    return block;
  }

  private static void copy(Socket from, Socket to) {
    try (from;
        to) {
      InputStream in = from.getInputStream();
      OutputStream out = to.getOutputStream();
      in.transferTo(out);
    } catch (IOException _) {
      // One side closed its connection.
    }
  }

  synchronized void block() {
    block = true;
    for (Socket socket : victims) {
      try {
        socket.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    victims.clear();
  }

  synchronized void unblock() {
    block = false;
  }

  @Override
  public void close() throws IOException {
    serverSocket.close();
  }
}
