package io.dure.server.secure;

import io.dure.base.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The names and addresses by which clients may reach a node, for its certificate. */
public final class OwnHosts {
  private static final Logger log = LoggerFactory.getLogger(OwnHosts.class);

  private OwnHosts() {}

  /**
   * Returns the hosts of the given addresses, the machine's name and its loopback addresses; for a
   * listener on all addresses also those of the machine. May ask the name service.
   *
   * @param own where the node listens, and what it tells clients
   */
  public static Set<String> of(Collection<Endpoint> own) {
    Set<String> hosts = new TreeSet<>(List.of("localhost", "127.0.0.1", "::1"));
    for (Endpoint each : own) {
      if (isWildcard(each.host())) {
        addAllOfThisMachine(hosts);
      } else {
        hosts.add(each.host());
      }
    }
    try {
      hosts.add(InetAddress.getLocalHost().getHostName());
    } catch (IOException nameless) {
      log.debug("this machine's name stands for no address", nameless);
    }
    return hosts;
  }

  private static boolean isWildcard(String host) {
    try {
      return InetAddress.ofLiteral(host).isAnyLocalAddress();
    } catch (IllegalArgumentException isName) {
      return false;
    }
  }

  private static void addAllOfThisMachine(Set<String> hosts) {
    try {
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(each -> !each.isLinkLocalAddress() && !each.isLoopbackAddress())
          .forEach(each -> hosts.add(each.getHostAddress()));
    } catch (IOException unreadable) {
      log.warn(
          "the machine's addresses cannot be listed, so the certificate may lack some: {}",
          unreadable.getMessage());
    }
  }
}
