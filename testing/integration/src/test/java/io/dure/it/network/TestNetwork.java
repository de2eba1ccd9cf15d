package io.dure.it.network;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hosts in separate network namespaces, connected by a router that can drop packets. Unlike a TCP
 * proxy, the router acknowledges nothing, so a sender sees what it would see in a real network. The
 * namespaces have no route to the outside, and end with the test's process. The test is skipped if
 * the current user cannot create them. Not thread-safe.
 */
final class TestNetwork implements AutoCloseable {
  private static final String SUBNET = "10.200.0.";
  private static final String ROUTER = SUBNET + 1;

  /** An established TCP connection, from the side that has opened it. */
  record Flow(String source, int sourcePort, String destination) {}

  /** A network namespace, which lasts as long as one of its processes. */
  static final class Host {
    private final Process holder;
    private final String address;

    private Host(String address) throws IOException {
      this.address = address;
      // The holder exits when its input is closed, which also happens if the test is killed.
      holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
      if (holder.getInputStream().read() < 0) {
        throw new IOException("failed to create a network namespace");
      }
    }

    String address() {
      return address;
    }

    /** Returns the prefix that executes a command on this host. */
    List<String> wrapper() {
      return List.of("nsenter", "--target", Long.toString(holder.pid()), "--net");
    }

    /** Returns the connections that this host has opened to the port of another. */
    List<Flow> flowsTo(Host other, int port) {
      return run("ss -Htn state established dst %s:%d".formatted(other.address, port))
          .lines()
          .map(line -> line.strip().split("\\s+")[2])
          .map(local -> Integer.parseInt(local.substring(local.lastIndexOf(':') + 1)))
          .map(sourcePort -> new Flow(address, sourcePort, other.address))
          .toList();
    }

    private String device() {
      return "to" + holder.pid();
    }

    private String run(String script) {
      return execute(Stream.concat(wrapper().stream(), Stream.of("sh", "-ec", script)).toList());
    }
  }

  private final Host router;
  private final List<Host> hosts = new ArrayList<>();

  TestNetwork() throws IOException {
    assumeTrue(isAvailable(), "skipped: network namespaces require root, iproute2 and nftables");
    router = new Host(ROUTER);
    hosts.add(router);
    router.run(
        """
        echo 1 > /proc/sys/net/ipv4/ip_forward
        ip link set lo up
        ip route add blackhole %s0/24
        nft 'add table ip faults; add chain ip faults forward {type filter hook forward priority 0;}'
        """
            .formatted(SUBNET));
  }

  private static boolean isAvailable() {
    try {
      execute(List.of("unshare", "--net", "sh", "-ec", "ip link; nft list tables"));
      return true;
    } catch (UncheckedIOException e) {
      return false;
    }
  }

  /** Returns the IP address with this number, from 2 to 254. */
  static String address(int number) {
    return SUBNET + number;
  }

  /** Connects a new host. No connected host may have the address. */
  Host plugIn(String address) throws IOException {
    var host = new Host(address);
    hosts.add(host);
    router.run(
        """
        ip link add %1$s type veth peer name eth0 netns %2$d
        ip address add %3$s peer %4$s dev %1$s
        ip link set %1$s up
        """
            .formatted(host.device(), host.holder.pid(), ROUTER, address));
    host.run(
        """
        ip link set lo up
        ip address add %1$s peer %2$s dev eth0
        ip link set eth0 up
        ip route add default via %2$s
        """
            .formatted(address, ROUTER));
    return host;
  }

  /**
   * Disconnects a host permanently, as a power failure does. Its peers receive no FIN or RST, and
   * packets to its address vanish until another host has it.
   */
  void unplug(Host host) {
    router.run("ip link delete " + host.device());
  }

  /** Drops the packets of connections in both directions, as a firewall that forgot them does. */
  void drop(List<Flow> flows) {
    List<String> conditions = new ArrayList<>();
    for (Flow flow : flows) {
      for (String rule :
          List.of("ip saddr %s tcp sport %d ip daddr %s", "ip daddr %s tcp dport %d ip saddr %s")) {
        conditions.add(rule.formatted(flow.source, flow.sourcePort, flow.destination));
      }
    }
    dropIf(conditions.toArray(String[]::new));
  }

  /** Drops the packets of all present and future connections from one host to another's port. */
  void dropConnections(Host from, Host to, int port) {
    dropIf("ip saddr %s ip daddr %s tcp dport %d".formatted(from.address, to.address, port));
  }

  /** Drops large packets in both directions, as a path with a smaller MTU and no ICMP does. */
  void dropLargerThan(int bytes, Host one, Host other) {
    String rule = "ip saddr %s ip daddr %s meta length gt %d";
    dropIf(
        rule.formatted(one.address, other.address, bytes),
        rule.formatted(other.address, one.address, bytes));
  }

  /** Adds the rules atomically. */
  private void dropIf(String... conditions) {
    router.run(
        Stream.of(conditions)
            .map(condition -> "add rule ip faults forward " + condition + " drop")
            .collect(Collectors.joining(";", "nft '", "'")));
  }

  /** Forwards all packets again. */
  void repair() {
    router.run("nft flush chain ip faults forward");
  }

  private static String execute(List<String> command) {
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (process.onExit().join().exitValue() != 0) {
        throw new IOException(command + " failed: " + output);
      }
      return output;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    hosts.forEach(host -> host.holder.destroyForcibly());
  }
}
