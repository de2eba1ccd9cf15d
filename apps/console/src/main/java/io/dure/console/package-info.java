/**
 * The HTTP endpoints of a broker: the web console, {@code /metrics} for Prometheus, and {@code
 * /health} for service managers.
 *
 * <p>This package accesses the broker only through {@link io.dure.console.node.LocalNode} and
 * {@link io.dure.operations.ClusterClient}, which the server implements. Requests run on virtual
 * threads and may block; client produce and fetch requests do not pass through this package. The
 * entry point is {@link io.dure.console.Console}.
 */
@NullMarked
package io.dure.console;

import org.jspecify.annotations.NullMarked;
