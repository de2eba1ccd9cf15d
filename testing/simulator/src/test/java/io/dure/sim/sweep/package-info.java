/**
 * The exhaustive single-fault sweep on complete simulated nodes. A {@link
 * io.dure.sim.sweep.History} is run once and leaves three disks. {@link io.dure.sim.sweep.Faults}
 * enumerates every fault of one of them, in single files and in groups of files, and {@link
 * io.dure.sim.sweep.CaseRun} restarts the cluster with one fault in the worst order and checks
 * everything that the brokers serve.
 *
 * <p>Broker 1 is healthy, and broker 3 is stale. Each case damages one file, directory or group of
 * similar files of broker 2. It zeroes a sector, flips a bit, changes a batch header, truncates,
 * deletes, restores an earlier version, or loses unflushed writes. Brokers 2 and 3 then start
 * first. Every read and retry is compared with the acknowledged records, and all replicas must
 * become complete and equal. In the workload {@code pair}, only brokers 1 and 2 have replicas.
 * {@code ./dev sim --sweep --help} lists the options.
 *
 * <p>The election wait would hide most defects, so it is disabled except for faults that can leave
 * no evidence. The sweep does not cover {@code meta.properties}, DeleteRecords, damaged objects of
 * its tiered topic, or damage while a broker is running.
 */
@NullMarked
package io.dure.sim.sweep;

import org.jspecify.annotations.NullMarked;
