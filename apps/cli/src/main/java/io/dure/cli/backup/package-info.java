/** The commands for backups and restores. */
@NullMarked
package io.dure.cli.backup;

import org.jspecify.annotations.NullMarked;
