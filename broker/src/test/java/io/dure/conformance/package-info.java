/**
 * Tests that the Kafka protocol is implemented as announced: every version of every API ({@code
 * EveryVersionTest}, with test requests from {@link io.dure.conformance.Specimens}), the same
 * responses as Apache Kafka (package {@code io.dure.exchanges}), and the documentation page ({@code
 * ProtocolPageTest}). The tests use only sockets, so they can run against Apache Kafka, too, which
 * shows that the tests themselves are correct.
 */
@NullMarked
package io.dure.conformance;

import org.jspecify.annotations.NullMarked;
