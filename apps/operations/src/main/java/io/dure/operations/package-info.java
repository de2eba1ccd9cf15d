/**
 * What a broker finds out about the whole cluster for the commands and the console alike: the
 * checkup, the lag of groups, and the sizes of topics. It reaches its node only through {@link
 * io.dure.operations.NodeView} and {@link io.dure.operations.ClusterClient}, which the server
 * implements.
 */
@NullMarked
package io.dure.operations;

import org.jspecify.annotations.NullMarked;
