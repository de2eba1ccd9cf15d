/**
 * The partitions on this node: the host of each replica, appends and reads, compaction, scrubbing
 * and repair.
 *
 * <p>The entry point is {@link io.dure.runtime.partition.api.Partitions}, which request handlers
 * call. {@link io.dure.runtime.partition.append.PartitionAppends} is the write path, and {@link
 * io.dure.runtime.partition.replica.ReplicaHost} hosts one replica.
 */
@NullMarked
package io.dure.runtime.partition;

import org.jspecify.annotations.NullMarked;
