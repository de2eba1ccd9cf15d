/**
 * Verifies that the Kafka protocol is advertised and documented as it is implemented: {@code
 * AdvertisedVersionsTest} checks the broker, and {@code ProtocolPageTest} the documentation. The
 * former uses only sockets, so it can also run against Apache Kafka to validate the test itself.
 * The package {@code io.dure.exchanges} compares the responses with Apache Kafka's.
 */
@NullMarked
package io.dure.conformance;

import org.jspecify.annotations.NullMarked;
