/**
 * Simulation of complete nodes: the production node on simulated event loops, disks and streams,
 * under all kinds of faults, with producers and consumers. {@link io.dure.sim.node.NodeWorld} is
 * one run.
 */
@NullMarked
package io.dure.sim.node;

import org.jspecify.annotations.NullMarked;
