/**
 * The simulation of backups and restores. Start with {@code BackupWorld} and {@code TiersWorld}.
 */
@NullMarked
package io.dure.sim.backup;

import org.jspecify.annotations.NullMarked;
