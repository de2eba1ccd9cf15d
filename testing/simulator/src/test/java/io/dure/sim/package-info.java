/**
 * The simulator: many nodes on one thread, in virtual time, determined by one seed. This package
 * contains the parts that all simulations share: time, random numbers, network, disk, invariants
 * and the command line. {@code sim.core} tests the replication and quorum cores in isolation, and
 * {@code sim.node} tests complete nodes.
 */
@NullMarked
package io.dure.sim;

import org.jspecify.annotations.NullMarked;
