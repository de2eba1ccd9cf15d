/**
 * Backups and restores. {@link io.dure.backup.BackupFeature} is their only entry point for the
 * server.
 */
@NullMarked
package io.dure.backup;

import org.jspecify.annotations.NullMarked;
