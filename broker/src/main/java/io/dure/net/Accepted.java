package io.dure.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;

/**
 * An accepted socket.
 *
 * @param sockets the event loop that owns it
 * @param reserved whether it was accepted above {@code max.connections}, using the reserve for
 *     inter-broker connections
 */
record Accepted(
    SocketChannel socket,
    SocketLoop sockets,
    InboundConnections inbound,
    ListenerSecurity security,
    boolean reserved) {
  /**
   * Returns the same socket without TLS, for use while {@code ssl.allow.plaintext} admits all
   * clients.
   */
  Accepted inPlaintext() {
    return new Accepted(socket, sockets, inbound, security.plaintext(), reserved);
  }

  InetSocketAddress remote() throws IOException {
    return (InetSocketAddress) socket.getRemoteAddress();
  }
}
