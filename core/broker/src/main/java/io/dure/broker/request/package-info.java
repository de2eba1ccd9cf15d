/**
 * Types shared by all handlers: the {@link io.dure.broker.request.Handler} interface, the handlers'
 * view of the {@link io.dure.broker.request.Cluster}, and the conversions between Kafka protocol
 * messages and Dure's types.
 */
@NullMarked
package io.dure.broker.request;

import org.jspecify.annotations.NullMarked;
