package io.dure.test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds free ports for brokers. The ports are below Linux's ephemeral range, because a broker that
 * is killed and restarted needs the same port, and an outgoing connection could otherwise take it
 * in between. Ports are returned in sequence, so that the port of a killed broker is not given to
 * another broker. Thread-safe.
 */
public final class FreePorts {
  private static final Path OUTGOING = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final int FIRST = 10_000;
  private static final int USUAL_END = 32_768;
  private static final int END = Math.max(firstOutgoing(), FIRST + 1_000);

  /** Starts at a random port, because several JVMs may run tests at the same time. */
  private static int candidate = ThreadLocalRandom.current().nextInt(FIRST, END);

  private FreePorts() {}

  /** Returns a port that is free on the loopback interface. */
  public static synchronized int next() {
    for (int tried = FIRST; tried < END; tried++) {
      candidate = candidate + 1 < END ? candidate + 1 : FIRST;
      if (isFree(candidate)) {
        return candidate;
      }
    }
    throw new IllegalStateException("no free port in the range " + FIRST + " to " + END);
  }

  public static List<Integer> next(int count) {
    return IntStream.generate(FreePorts::next).limit(count).boxed().toList();
  }

  private static int firstOutgoing() {
    try {
      return Integer.parseInt(Files.readString(OUTGOING).trim().split("\\s+")[0]);
    } catch (IOException | NumberFormatException e) {
      return USUAL_END;
    }
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
