package io.dure.server.config;

import io.dure.base.Endpoint;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Determines the address that this broker advertises to clients and other brokers. */
public final class AdvertisedAddress {
  private static final Logger LOG = LoggerFactory.getLogger(AdvertisedAddress.class);
  private static final List<String> WILDCARDS = List.of("0.0.0.0", "::", "0:0:0:0:0:0:0:0");
  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

  private AdvertisedAddress() {}

  /**
   * @param port the port that the listener is bound to
   */
  public static Endpoint of(ListenerConfig listener, int port) {
    Endpoint listen = listener.address();
    return listener
        .advertised()
        .orElseGet(() -> new Endpoint(isWildcard(listen) ? find() : listen.host(), port));
  }

  /**
   * Returns whether each client is given the address that it connected to. This applies if the
   * listener binds all interfaces and has no advertised address.
   */
  public static boolean followsClient(ListenerConfig listener) {
    return listener.advertised().isEmpty() && isWildcard(listener.address());
  }

  /**
   * Returns the canonical host name of this machine, or one of its addresses if the name does not
   * resolve.
   */
  static String hostName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (IOException e) {
      LOG.debug("cannot resolve the local host name", e);
      return find();
    }
  }

  /** Returns a warning if the advertised address does not lead to the default listener. */
  static Optional<String> unreachableByDefault(ListenerConfig listener) {
    return listener
        .advertised()
        .filter(address ->
            address.port() != listener.address().port() || !LOOPBACK.contains(address.host()))
        .map(address ->
            ("clients cannot reach the advertised address %s: listeners is not set, so this"
                    + " broker listens only on %s. Set listeners=PLAINTEXT://:%d to accept connections"
                    + " on all interfaces")
                .formatted(address, listener.address(), address.port()));
  }

  static boolean isWildcard(Endpoint listen) {
    return WILDCARDS.contains(listen.host());
  }

  /**
   * Returns the address of the local host name. Many systems resolve it to loopback; in that case
   * an address that other machines can reach is preferred.
   */
  private static String find() {
    return hostNameAddress().or(AdvertisedAddress::interfaceAddress).orElse("127.0.0.1");
  }

  private static Optional<String> hostNameAddress() {
    try {
      InetAddress hostNameAddress = InetAddress.getLocalHost();
      return Optional.of(hostNameAddress)
          .filter(AdvertisedAddress::isReachable)
          .map(InetAddress::getHostAddress);
    } catch (IOException e) {
      LOG.debug("cannot resolve the local host name", e);
      return Optional.empty();
    }
  }

  private static Optional<String> interfaceAddress() {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(AdvertisedAddress::isUp)
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address instanceof Inet4Address && isReachable(address))
          .map(InetAddress::getHostAddress)
          .findFirst();
    } catch (IOException e) {
      LOG.debug("cannot list the network interfaces", e);
      return Optional.empty();
    }
  }

  private static boolean isUp(NetworkInterface each) {
    try {
      return each.isUp() && !each.isLoopback() && !each.isPointToPoint();
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isReachable(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !address.isAnyLocalAddress();
  }
}
