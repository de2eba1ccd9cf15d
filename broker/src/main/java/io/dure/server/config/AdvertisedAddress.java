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

/** The address that clients and other brokers are told to use for this one. */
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
   * True if clients are told the address that they connected to: this broker listens on all
   * addresses of its machine, and the settings prefer none.
   */
  public static boolean followsClient(ListenerConfig listener) {
    return listener.advertised().isEmpty() && isWildcard(listener.address());
  }

  /** The canonical name of this machine; one of its addresses if the name does not resolve. */
  static String machineName() {
    try {
      return InetAddress.getLocalHost().getCanonicalHostName();
    } catch (IOException nameless) {
      LOG.debug("this machine's name does not resolve", nameless);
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
            "clients cannot reach the advertised address %s: listeners is not set, so this node listens on %s only. Set listeners=PLAINTEXT://:%d to accept connections on all interfaces"
                .formatted(address, listener.address(), address.port()));
  }

  static boolean isWildcard(Endpoint listen) {
    return WILDCARDS.contains(listen.host());
  }

  /**
   * The address of this machine's host name. Many systems resolve that to loopback: then an address
   * that other machines can reach, if there is one.
   */
  private static String find() {
    return named().or(AdvertisedAddress::onTheNetwork).orElse("127.0.0.1");
  }

  private static Optional<String> named() {
    try {
      InetAddress named = InetAddress.getLocalHost();
      return Optional.of(named)
          .filter(AdvertisedAddress::isReachable)
          .map(InetAddress::getHostAddress);
    } catch (IOException nameless) {
      LOG.debug("this machine's name stands for no address", nameless);
      return Optional.empty();
    }
  }

  private static Optional<String> onTheNetwork() {
    try {
      return NetworkInterface.networkInterfaces()
          .filter(AdvertisedAddress::isUp)
          .flatMap(NetworkInterface::inetAddresses)
          .filter(address -> address instanceof Inet4Address && isReachable(address))
          .map(InetAddress::getHostAddress)
          .findFirst();
    } catch (IOException unreadable) {
      LOG.debug("the network's interfaces cannot be listed", unreadable);
      return Optional.empty();
    }
  }

  private static boolean isUp(NetworkInterface each) {
    try {
      return each.isUp() && !each.isLoopback() && !each.isPointToPoint();
    } catch (IOException goneMeanwhile) {
      return false;
    }
  }

  private static boolean isReachable(InetAddress address) {
    return !address.isLoopbackAddress()
        && !address.isLinkLocalAddress()
        && !address.isAnyLocalAddress();
  }
}
