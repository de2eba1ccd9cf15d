/**
 * What a node does at its start and later because it is secure ({@code --secure}): it makes or
 * fetches the cluster's certificate authority, renews its certificate, and lets further nodes in.
 *
 * <p>Start reading at {@link io.dure.server.secure.NodeSecurity}.
 */
@NullMarked
package io.dure.server.secure;

import org.jspecify.annotations.NullMarked;
