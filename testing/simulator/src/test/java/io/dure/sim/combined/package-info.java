/**
 * Runs applications on clusters with a random subset of all features, and moves them between
 * brokers and clusters. Start with {@link io.dure.sim.combined.CombinedWorld}.
 */
@NullMarked
package io.dure.sim.combined;

import org.jspecify.annotations.NullMarked;
