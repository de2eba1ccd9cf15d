/**
 * The identity of a node, how it founds or joins a cluster, and the topics and users that it
 * creates at startup.
 *
 * <p>Start reading at {@link io.dure.server.bootstrap.NodeIdentity} and {@link
 * io.dure.server.bootstrap.ClusterEntry}.
 */
@NullMarked
package io.dure.server.bootstrap;

import org.jspecify.annotations.NullMarked;
