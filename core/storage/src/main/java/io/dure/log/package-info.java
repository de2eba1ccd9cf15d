/**
 * Partition logs in Kafka's on-disk format: record batches (magic 2) in segment files named by
 * their base offset, each with an offset index and a time index, so that Kafka's tools can read
 * them.
 *
 * <p>The entry point is {@link io.dure.log.PartitionLog}: open, append, read, truncate, flush. A
 * log is confined to the event loop that owns its partition; only {@link
 * io.dure.log.FlushTicket#run} may run on another thread.
 */
@NullMarked
package io.dure.log;

import org.jspecify.annotations.NullMarked;
