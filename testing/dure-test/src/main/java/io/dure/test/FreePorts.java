package io.dure.test;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * Finds free ports for brokers. The ports are below Linux's ephemeral range, because a broker that
 * is killed and restarted needs the same port, and an outgoing connection could otherwise take it
 * in between. Ports are returned in sequence, so that the port of a killed broker is not given to
 * another broker. Thread-safe.
 *
 * <p>A port is still unbound when it is returned, so JVMs that run tests at the same time must not
 * draw from the same ports. Each claims a block of ports by binding the UDP port with the block's
 * first number, which the operating system releases when the JVM exits. A JVM keeps only its most
 * recent blocks, which hold about a hundred ports.
 */
public final class FreePorts {
  private static final Path OUTGOING = Path.of("/proc/sys/net/ipv4/ip_local_port_range");
  private static final int FIRST = 10_000;
  private static final int USUAL_END = 32_768;
  private static final int BLOCK = 32;
  private static final int KEPT_CLAIMS = 4;
  private static final int BLOCKS = (end() - FIRST) / BLOCK;

  /** The claims on the most recent blocks, oldest first. */
  private static final Deque<DatagramSocket> CLAIMS = new ArrayDeque<>();

  /** The next port to try. The first block is random, so that JVMs seldom meet. */
  private static int candidate = FIRST + BLOCK * ThreadLocalRandom.current().nextInt(BLOCKS);

  private FreePorts() {}

  /** Returns a port that is free on the loopback interface. */
  public static synchronized int next() {
    for (int tried = 0; tried < BLOCKS * BLOCK; tried++) {
      int port = candidate;
      boolean usable = (port - FIRST) % BLOCK != 0 || claim(port);
      candidate = FIRST + (port - FIRST + (usable ? 1 : BLOCK)) % (BLOCKS * BLOCK);
      if (usable && isFree(port)) {
        return port;
      }
    }
    throw new IllegalStateException("no free port in the range " + FIRST + " to " + end());
  }

  public static List<Integer> next(int count) {
    return IntStream.generate(FreePorts::next).limit(count).boxed().toList();
  }

  /** Returns the start of the ephemeral range, unless that leaves too few ports. */
  private static int end() {
    try {
      int outgoing = Integer.parseInt(Files.readString(OUTGOING).trim().split("\\s+")[0]);
      return outgoing >= FIRST + 4_000 ? outgoing : USUAL_END;
    } catch (IOException | NumberFormatException e) {
      return USUAL_END;
    }
  }

  private static boolean claim(int firstOfBlock) {
    try {
      CLAIMS.addLast(new DatagramSocket(firstOfBlock, InetAddress.getLoopbackAddress()));
    } catch (IOException claimedByAnother) {
      return false;
    }
    if (CLAIMS.size() > KEPT_CLAIMS) {
      CLAIMS.removeFirst().close();
    }
    return true;
  }

  private static boolean isFree(int port) {
    try (var socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
