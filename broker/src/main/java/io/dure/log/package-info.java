/**
 * Partition logs on disk in Kafka's own format: record batches (magic 2) in segment files named by
 * their base offset, with an offset index and a time index beside each, so that Kafka's own tools
 * can read them.
 *
 * <p>Start reading at {@link io.dure.log.PartitionLog}: open, append, read, truncate, flush. A log
 * is confined to the event loop that owns its partition; only {@link io.dure.log.FlushTicket#run}
 * may run elsewhere.
 */
@NullMarked
package io.dure.log;

import org.jspecify.annotations.NullMarked;
