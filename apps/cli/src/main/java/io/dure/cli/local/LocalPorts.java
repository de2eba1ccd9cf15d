package io.dure.cli.local;

import io.dure.base.Endpoint;
import io.dure.cli.terminal.CommandException;
import io.dure.config.Addresses;
import io.dure.config.ConfigException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Assigns the addresses of the brokers, consoles and schema registries of {@code dure up}. Brokers
 * that start concurrently would otherwise claim the console ports in a different order each time.
 *
 * @param first the port of the first broker
 * @param nodes the number of brokers
 * @param isFree whether a port is available on the loopback interface
 */
record LocalPorts(int first, int nodes, IntPredicate isFree) {
  static final String OFF = "off";
  private static final String LOOPBACK = "127.0.0.1";
  private static final int MAX_PORT = 65_535;

  /** The default port of the first console. */
  private static final int CONSOLE_PORT = 9080;

  private static final int REGISTRY_PORT = 8081;

  LocalPorts(int first, int nodes) {
    this(first, nodes, LocalPorts::canBind);
  }

  /** Returns the brokers' addresses, or throws if a port is invalid or in use. */
  List<String> brokers() {
    requireInRange("--port", first);
    for (int port = first; port < first + nodes; port++) {
      if (!isFree.test(port)) {
        throw new CommandException(
            ("port %d is not available; choose a different first port with --port, or stop the"
                    + " process that uses it")
                .formatted(port));
      }
    }
    return consecutive(LOOPBACK, first);
  }

  /**
   * Returns each broker's value for {@code --console}.
   *
   * @param given the address of the first console as PORT or HOST:PORT, or {@code off}; by default
   *     the first range from port 9080 that has one free port per broker is used
   */
  List<String> consoles(Optional<String> given) {
    return addresses("console", CONSOLE_PORT, given, isFree);
  }

  /** Returns each broker's value for {@code --registry}, like {@link #consoles} from port 8081. */
  List<String> registries(Optional<String> given, List<String> consoles) {
    return addresses(
        "registry",
        REGISTRY_PORT,
        given,
        port -> consoles.stream().noneMatch(it -> it.endsWith(":" + port)) && isFree.test(port));
  }

  private List<String> addresses(
      String name, int defaultPort, Optional<String> given, IntPredicate free) {
    if (given.isEmpty()) {
      return consecutive(
          LOOPBACK,
          firstOfFreePorts(name, defaultPort, port -> !isBroker(port) && free.test(port)));
    }
    if (given.get().equals(OFF)) {
      return Collections.nCopies(nodes, OFF);
    }
    Endpoint address = parse(name, given.get());
    if (address.port() == 0) {
      return Collections.nCopies(nodes, address.toString());
    }
    requireInRange("the port of --" + name, address.port());
    for (int port = address.port(); port < address.port() + nodes; port++) {
      if (isBroker(port) || (address.host().equals(LOOPBACK) && !free.test(port))) {
        throw new CommandException(
            "%s port %d is %s; choose a different first port with --%s"
                .formatted(
                    name, port, isBroker(port) ? "also a broker's port" : "not available", name));
      }
    }
    return consecutive(address.host(), address.port());
  }

  private static Endpoint parse(String name, String given) {
    try {
      return Addresses.read(given.matches("\\d+") ? LOOPBACK + ":" + given : given);
    } catch (ConfigException e) {
      throw new CommandException(
          "--%s %s is invalid: expected PORT, HOST:PORT or off, with a port up to %d"
              .formatted(name, given, MAX_PORT));
    }
  }

  private void requireInRange(String what, int port) {
    int max = MAX_PORT - nodes + 1;
    if (port < 1 || port > max) {
      throw new CommandException(
          "%s must be between 1 and %d, but got %d".formatted(what, max, port));
    }
  }

  private boolean isBroker(int port) {
    return port >= first && port < first + nodes;
  }

  private List<String> consecutive(String host, int from) {
    return IntStream.range(from, from + nodes)
        .mapToObj(port -> new Endpoint(host, port).toString())
        .toList();
  }

  /**
   * Returns the first of consecutive free ports for all brokers, starting the search at {@code
   * from}.
   */
  private int firstOfFreePorts(String name, int from, IntPredicate free) {
    int start = from;
    for (int port = from; port < start + nodes; port++) {
      if (port > MAX_PORT) {
        throw new CommandException("no ports are available; use --%s off".formatted(name));
      }
      if (!free.test(port)) {
        start = port + 1;
      }
    }
    return start;
  }

  private static boolean canBind(int port) {
    try (var _ = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
