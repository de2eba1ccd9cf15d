/**
 * Simulation of consumer groups and streams groups: members, a coordinator that fails and replays
 * its log, and changing topics.
 */
@NullMarked
package io.dure.sim.group;

import org.jspecify.annotations.NullMarked;
