/** The simulation of the schema registry. */
@NullMarked
package io.dure.sim.registry;

import org.jspecify.annotations.NullMarked;
