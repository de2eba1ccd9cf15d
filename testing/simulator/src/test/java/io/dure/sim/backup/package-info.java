/** The simulation of backups and restores; see docs/contribute/simulator.md. */
@NullMarked
package io.dure.sim.backup;

import org.jspecify.annotations.NullMarked;
