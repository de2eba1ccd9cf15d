package io.dure.net;

import io.dure.base.Endpoint;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.Optional;

/**
 * An accepted socket.
 *
 * @param sockets the event loop that owns it
 * @param arrivedAt the address of this broker that the client connected to
 * @param rates the rates against which the connection must still be counted if it is from a client
 */
public record Accepted(
    SocketChannel socket,
    SocketLoop sockets,
    Endpoint arrivedAt,
    InboundConnections inbound,
    ListenerSecurity security,
    ConnectionSlots.Slot slot,
    List<ConnectionRate> rates) {
  /**
   * Returns the same socket without TLS, for use while {@code ssl.allow.plaintext} admits all
   * clients.
   */
  public Accepted inPlaintext() {
    return new Accepted(socket, sockets, arrivedAt, inbound, security.plaintext(), slot, rates);
  }

  /** Returns the same socket for another event loop, after its peer has been authenticated. */
  Accepted movedTo(SocketLoop other) {
    var loggedIn = new ListenerSecurity(security.tls(), Optional.empty(), security.forBrokers());
    return new Accepted(socket, other, arrivedAt, inbound, loggedIn, slot, rates);
  }

  public InetSocketAddress remote() throws IOException {
    return (InetSocketAddress) socket.getRemoteAddress();
  }
}
