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

/** The host names and addresses at which clients may reach a node, for its certificate. */
public final class OwnHosts {
  private static final Logger log = LoggerFactory.getLogger(OwnHosts.class);

  private OwnHosts() {}

  /**
   * Returns the hosts of the given addresses, the local host name and the loopback addresses. For a
   * wildcard listener, all addresses of the machine are included. May perform a DNS lookup.
   *
   * @param own the node's listen addresses and advertised addresses
   */
  public static Set<String> of(Collection<Endpoint> own) {
    Set<String> hosts = new TreeSet<>(List.of("localhost", "127.0.0.1", "::1"));
    for (Endpoint each : own) {
      if (isWildcard(each.host())) {
        addLocalAddresses(hosts);
      } else {
        hosts.add(each.host());
      }
    }
    try {
      hosts.add(InetAddress.getLocalHost().getHostName());
    } catch (IOException e) {
      log.debug("cannot resolve the local host name", e);
    }
    return hosts;
  }

  private static boolean isWildcard(String host) {
    try {
      return InetAddress.ofLiteral(host).isAnyLocalAddress();
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static void addLocalAddresses(Set<String> hosts) {
    try {
      NetworkInterface.networkInterfaces()
          .flatMap(NetworkInterface::inetAddresses)
          .filter(each -> !each.isLinkLocalAddress() && !each.isLoopbackAddress())
          .forEach(each -> hosts.add(each.getHostAddress()));
    } catch (IOException e) {
      log.warn(
          "cannot list the addresses of this machine, so the certificate may lack some of"
              + " them: {}",
          e.getMessage());
    }
  }
}
