/**
 * The connections from this broker to the source clusters of mirrors.
 *
 * <p>They use the TLS settings and the SCRAM client of kafka-clients, but not its {@code
 * NetworkClient} and its SASL authenticator, which allocate whatever a response announces and only
 * log the cause of a failure. Nothing in this package logs.
 */
@NullMarked
package io.dure.mirror.link;

import org.jspecify.annotations.NullMarked;
