/**
 * Verifies that the Kafka protocol is implemented as advertised. The tests cover every version of
 * every API ({@code EveryVersionTest}, with test requests from {@link
 * io.dure.conformance.Specimens}), agreement with Apache Kafka's responses (package {@code
 * io.dure.exchanges}), and the documentation page ({@code ProtocolPageTest}). They use only
 * sockets, so they can also run against Apache Kafka to validate the tests themselves.
 */
@NullMarked
package io.dure.conformance;

import org.jspecify.annotations.NullMarked;
