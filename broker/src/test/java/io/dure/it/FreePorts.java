package io.dure.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.Stream;

/**
 * Ports for the brokers of a test. They lie below those that the system gives to outgoing
 * connections, so that the port of a killed broker is still free when the broker comes back. JVMs
 * that run tests at the same time take them from different ranges. Thread-safe.
 */
final class FreePorts {
  private static final int FIRST = 10_000;
  private static final int PER_JVM = 4_000;
  private static final int JVMS = 5;
  private static final int START = FIRST + Integer.getInteger("dure.fork", 1) % JVMS * PER_JVM;

  private static int taken;

  private FreePorts() {}

  static int next() {
    return next(1).getFirst();
  }

  static List<Integer> next(int count) {
    List<Integer> ports =
        Stream.generate(FreePorts::candidate)
            .limit(PER_JVM)
            .filter(FreePorts::isFree)
            .limit(count)
            .toList();
    assertThat(ports).as("free ports from %d on", START).hasSize(count);
    return ports;
  }

  private static synchronized int candidate() {
    return START + taken++ % PER_JVM;
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException _) {
      return false;
    }
  }
}
