/**
 * Simulation of a share group on complete nodes, under the faults of the node simulation. {@link
 * io.dure.sim.queue.QueueWorld} is one run.
 */
@NullMarked
package io.dure.sim.queue;

import org.jspecify.annotations.NullMarked;
