/**
 * The state of the node and the cluster: the interfaces that the server implements, requests to
 * other nodes, and the events, metrics history and consumer lag that are derived from them.
 */
@NullMarked
package io.dure.console.node;

import org.jspecify.annotations.NullMarked;
