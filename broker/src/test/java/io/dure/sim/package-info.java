/**
 * The simulator: many nodes on one thread, in virtual time, determined by one seed. This package
 * has what all simulations use: time, random numbers, network, disk, invariants and the command
 * line. {@code sim.core} tests the replication and quorum cores alone, {@code sim.node} complete
 * nodes.
 */
@NullMarked
package io.dure.sim;

import org.jspecify.annotations.NullMarked;
