/**
 * One handler per API of the Kafka protocol. This package has the table of all handlers; each group
 * of APIs has a package of its own.
 *
 * <p>Start reading at {@link io.dure.broker.Dispatcher}, the table from API to {@link
 * io.dure.broker.request.Handler}. A handler reads the cluster's metadata through {@link
 * io.dure.broker.request.Cluster} and accesses the logs through {@link
 * io.dure.runtime.partition.api.Partitions}.
 */
@NullMarked
package io.dure.broker;

import org.jspecify.annotations.NullMarked;
