/**
 * The Kafka protocol as this broker implements it: the served APIs and versions ({@link
 * io.dure.wire.Apis}), the decoding of requests and encoding of responses with the message classes
 * of {@code kafka-clients}, and the interfaces through which the network passes requests to the
 * handlers ({@link io.dure.wire.RequestSink}) and gets the answers ({@link
 * io.dure.wire.Responder}).
 *
 * <p>Only this package, {@code log} and {@code net} use internal classes of kafka-clients.
 */
@NullMarked
package io.dure.wire;

import org.jspecify.annotations.NullMarked;
