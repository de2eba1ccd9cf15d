/**
 * Compares the responses of Dure with recorded responses of Apache Kafka.
 *
 * <p>A {@link io.dure.exchanges.Family} is a list of requests with a file of responses in
 * src/test/resources/exchanges; start reading there. {@code ./dev exchanges} records them anew.
 */
@NullMarked
package io.dure.exchanges;

import org.jspecify.annotations.NullMarked;
