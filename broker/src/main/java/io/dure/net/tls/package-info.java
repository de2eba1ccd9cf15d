/**
 * TLS on the broker's port, for clients and for other brokers.
 *
 * <p>Enter at {@link io.dure.net.tls.Tls}, which holds the certificates in use and makes the
 * connections' {@link io.dure.net.tls.TlsTransport}s. Key stores and trust stores are read and
 * checked by {@code kafka-clients}, so that Kafka's settings mean here what they mean there.
 */
@NullMarked
package io.dure.net.tls;

import org.jspecify.annotations.NullMarked;
