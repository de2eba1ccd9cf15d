/**
 * The Kafka protocol as this broker implements it: the supported APIs and versions ({@link
 * io.dure.wire.Apis}), request decoding and response encoding with the message classes of {@code
 * kafka-clients}, and the interfaces through which the network layer passes requests to the
 * handlers ({@link io.dure.wire.RequestSink}) and receives their responses ({@link
 * io.dure.wire.Responder}).
 *
 * <p>Only this package, {@code log} and {@code net} use internal classes of kafka-clients.
 */
@NullMarked
package io.dure.wire;

import org.jspecify.annotations.NullMarked;
