package io.dure.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SocketChannel;

/**
 * An accepted socket.
 *
 * @param sockets the event loop that owns it
 * @param reserved accepted above {@code max.connections}, in the reserve for other brokers
 */
record Accepted(
    SocketChannel socket,
    SocketLoop sockets,
    InboundConnections inbound,
    ListenerSecurity security,
    boolean reserved) {
  /** The same socket without TLS, while {@code ssl.allow.plaintext} lets everybody in. */
  Accepted inPlaintext() {
    return new Accepted(socket, sockets, inbound, security.plaintext(), reserved);
  }

  InetSocketAddress remote() throws IOException {
    return (InetSocketAddress) socket.getRemoteAddress();
  }
}
