/**
 * The exhaustive single-fault sweep on complete simulated nodes. A {@link
 * io.dure.sim.sweep.History} is run once and leaves three disks. {@link io.dure.sim.sweep.Faults}
 * enumerates every fault of one of them, in single files and in groups of files, and {@link
 * io.dure.sim.sweep.CaseRun} restarts the cluster with one fault in the worst order and checks
 * everything that the brokers serve.
 */
@NullMarked
package io.dure.sim.sweep;

import org.jspecify.annotations.NullMarked;
