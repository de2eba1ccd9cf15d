package io.dure.acceptance.applications;

import java.io.Closeable;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A TCP proxy in front of three brokers, which can be closed and started again. Thread-safe. */
final class Proxy implements AutoCloseable {
  private static final int BROKERS = 3;

  private final int firstPort;
  private final int firstTargetPort;
  private final Set<Closeable> open = ConcurrentHashMap.newKeySet();

  /** Port {@code firstPort} + n leads to port {@code firstTargetPort} + n. */
  Proxy(int firstPort, int firstTargetPort) {
    this.firstPort = firstPort;
    this.firstTargetPort = firstTargetPort;
  }

  String bootstrap() {
    return IntStream.rangeClosed(1, BROKERS)
        .mapToObj(node -> "127.0.0.1:" + (firstPort + node))
        .collect(Collectors.joining(","));
  }

  void start() throws IOException {
    for (int node = 1; node <= BROKERS; node++) {
      var listener = new ServerSocket(firstPort + node, 500, InetAddress.getLoopbackAddress());
      int target = firstTargetPort + node;
      open.add(listener);
      Thread.startVirtualThread(() -> accept(listener, target));
    }
  }

  private void accept(ServerSocket listener, int target) {
    try {
      while (true) {
        Socket client = listener.accept();
        open.add(client);
        Thread.startVirtualThread(() -> serve(client, target));
      }
    } catch (IOException closed) {
      open.remove(listener);
    }
  }

  private void serve(Socket client, int target) {
    try (client;
        var broker = new Socket(InetAddress.getLoopbackAddress(), target)) {
      Thread.startVirtualThread(() -> copy(broker, client));
      copy(client, broker);
    } catch (IOException e) {
      // The broker is offline.
    } finally {
      open.remove(client);
    }
  }

  private static void copy(Socket from, Socket to) {
    try (to) {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // One side has closed the connection.
    }
  }

  @Override
  public void close() throws IOException {
    for (Closeable each : open) {
      each.close();
    }
  }
}
