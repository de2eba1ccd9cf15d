/**
 * Client and inter-broker connections.
 *
 * <p>The main classes are {@link io.dure.net.SocketLoop}, which manages the sockets of an event
 * loop; {@link io.dure.net.listener.Listener}, which accepts connections and assigns them to the
 * loops; {@link io.dure.net.Connection}, an accepted connection whose requests are tracked by a
 * {@link io.dure.net.RequestPipeline}; and {@link io.dure.net.peer.PeerLinks}, which manages the
 * connections to and from other brokers. A connection is confined to one event loop. Sockets are
 * wrapped in the transport layers defined by {@code kafka-clients}; with TLS, an {@link
 * io.dure.net.listener.IncomingHandshake} precedes the connection.
 *
 * <p>Limits are defined in {@link io.dure.net.NetSettings}.
 */
@NullMarked
package io.dure.net;

import org.jspecify.annotations.NullMarked;
