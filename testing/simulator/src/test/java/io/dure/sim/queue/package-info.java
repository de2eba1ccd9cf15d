/**
 * Simulation of a share group on complete nodes, under the faults of the node simulation. {@link
 * io.dure.sim.queue.QueueWorld} is one run.
 *
 * <p>Producers write records with keys, delivery times and transactions. Workers accept, release,
 * reject and renew records, stall, crash and keep using former leaders. An operator redrives and
 * deletes records, and a second group competes for memory. Clocks differ by up to 100 ms.
 *
 * <p>After the faults, outstanding dead letters must be written without a worker. The workers then
 * complete all records, and the invariants are checked against the clients' history and the
 * committed logs, after one more restart of all brokers. A failure names the record and the times
 * of the conflicting requests; search the trace for these times.
 *
 * <p>Workers call the share-partitions directly, so that the history has the moment of each lock;
 * {@code combined} covers share sessions. The level omits faults that may lose committed records,
 * topic deletion, compaction, offset resets, remedies for single records, {@code
 * share.retention.bytes} and changes of group settings. Its writes are small enough to be atomic;
 * scripted tests interrupt larger ones.
 */
@NullMarked
package io.dure.sim.queue;

import org.jspecify.annotations.NullMarked;
