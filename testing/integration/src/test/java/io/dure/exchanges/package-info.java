/**
 * Compares Dure's responses with recorded responses of Apache Kafka.
 *
 * <p>Start with {@link io.dure.exchanges.Family}: each family is a list of requests with a file of
 * responses in src/test/resources/exchanges. {@code ./dev exchanges} regenerates the recordings.
 */
@NullMarked
package io.dure.exchanges;

import org.jspecify.annotations.NullMarked;
