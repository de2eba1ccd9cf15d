/**
 * Simulation of the replication and quorum cores in isolation: many cores, a simple log of (epoch,
 * value), a simple disk and, for partitions, a controller whose decisions are correct but whose
 * messages may be lost. It is fast enough to run thousands of seeds.
 */
@NullMarked
package io.dure.sim.core;

import org.jspecify.annotations.NullMarked;
