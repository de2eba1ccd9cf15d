/**
 * Simulation of the replication and quorum cores alone: many cores, a simple log of (epoch, value),
 * a simple disk, and for partitions a controller whose decisions are correct but whose messages may
 * be lost. Fast, so that thousands of seeds run.
 */
@NullMarked
package io.dure.sim.core;

import org.jspecify.annotations.NullMarked;
