/** Counts the disk work of requests and background tasks with small and large logs. */
@NullMarked
package io.dure.sim.cost;

import org.jspecify.annotations.NullMarked;
