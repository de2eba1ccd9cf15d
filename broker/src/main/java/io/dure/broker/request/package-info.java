/**
 * What all handlers share: the {@link io.dure.broker.request.Handler} interface, the handlers' view
 * of the {@link io.dure.broker.request.Cluster}, and the mapping between Kafka's messages and
 * Dure's own types.
 */
@NullMarked
package io.dure.broker.request;

import org.jspecify.annotations.NullMarked;
