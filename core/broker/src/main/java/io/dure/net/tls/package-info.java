/**
 * TLS for client and inter-broker connections.
 *
 * <p>The entry point is {@link io.dure.net.tls.Tls}, which holds the current certificates and
 * creates a {@link io.dure.net.tls.TlsTransport} for each connection. Keystores and truststores are
 * loaded and validated by {@code kafka-clients}, so the settings have the same meaning as in Kafka.
 */
@NullMarked
package io.dure.net.tls;

import org.jspecify.annotations.NullMarked;
