/**
 * Connections: with clients, and between brokers.
 *
 * <p>Enter at {@link io.dure.net.SocketLoop}, the sockets of one event loop; {@link
 * io.dure.net.Listener}, which accepts connections and assigns them to the loops; {@link
 * io.dure.net.Connection}, one of them, with the requests in its {@link
 * io.dure.net.RequestPipeline}; and {@link io.dure.net.PeerLinks}, the connections to and from the
 * other brokers. A connection is confined to one event loop. Sockets are wrapped in transport
 * layers as {@code kafka-clients} defines them; with TLS, an {@link io.dure.net.IncomingHandshake}
 * comes before the connection.
 *
 * <p>Limits: {@link io.dure.net.NetSettings}.
 */
@NullMarked
package io.dure.net;

import org.jspecify.annotations.NullMarked;
