/**
 * The web pages of a node: the console for people, {@code /metrics} for Prometheus, and {@code
 * /health} for service managers.
 *
 * <p>This package knows the node only through {@link io.dure.console.node.NodeView} and {@link
 * io.dure.console.node.ClusterClient}, which the server implements. Requests run on virtual threads
 * and may block; produce and fetch requests of clients do not pass through here. Start reading at
 * {@link io.dure.console.Console}.
 */
@NullMarked
package io.dure.console;

import org.jspecify.annotations.NullMarked;
