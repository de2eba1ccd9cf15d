/**
 * Secure mode ({@code --secure}): creates or fetches the cluster's CA at startup, renews the node's
 * certificate, and admits new nodes.
 *
 * <p>Start reading at {@link io.dure.server.secure.NodeSecurity}.
 */
@NullMarked
package io.dure.server.secure;

import org.jspecify.annotations.NullMarked;
