package io.dure.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.List;

/**
 * An accepted socket.
 *
 * @param sockets the event loop that owns it
 * @param rates the rates against which the connection must still be counted if it is from a client
 */
public record Accepted(
    SocketChannel socket,
    SocketLoop sockets,
    InboundConnections inbound,
    ListenerSecurity security,
    ConnectionSlots.Slot slot,
    List<ConnectionRate> rates) {
  /**
   * Returns the same socket without TLS, for use while {@code ssl.allow.plaintext} admits all
   * clients.
   */
  public Accepted inPlaintext() {
    return new Accepted(socket, sockets, inbound, security.plaintext(), slot, rates);
  }

  public InetSocketAddress remote() throws IOException {
    return (InetSocketAddress) socket.getRemoteAddress();
  }
}
