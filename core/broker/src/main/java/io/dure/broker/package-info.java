/**
 * The handlers for the Kafka protocol, one per API. This package contains the table of all
 * handlers, and each group of APIs has a separate package.
 *
 * <p>The entry point is {@link io.dure.broker.Dispatcher}, which maps each API to a {@link
 * io.dure.broker.request.Handler}. A handler reads the cluster metadata through {@link
 * io.dure.broker.request.Cluster} and accesses the logs through {@link
 * io.dure.runtime.partition.api.Partitions}.
 */
@NullMarked
package io.dure.broker;

import org.jspecify.annotations.NullMarked;
