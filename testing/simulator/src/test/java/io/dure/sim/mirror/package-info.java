/**
 * A mirror on complete nodes, which copies from a simulated Kafka cluster while both have faults.
 *
 * <p>The classes whose names begin with {@code Source} are that cluster. {@code Copies} follows the
 * committed metadata and logs, and the rules compare them with everything the source has written.
 */
@NullMarked
package io.dure.sim.mirror;

import org.jspecify.annotations.NullMarked;
