/** The part of the metadata that concerns backups and restores. */
@NullMarked
package io.dure.metadata.backup;

import org.jspecify.annotations.NullMarked;
