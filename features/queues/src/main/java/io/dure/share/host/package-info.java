/**
 * Runs the share-partitions of the partitions that this node leads. Each {@link
 * io.dure.share.core.SharePartition} has a host on its partition's event loop, which scans the log
 * for it, stores its changes with the group's coordinator, and writes its dead letters.
 */
@NullMarked
package io.dure.share.host;

import org.jspecify.annotations.NullMarked;
