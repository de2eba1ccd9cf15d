/** Decides the changes of the metadata that backups and restores request. */
@NullMarked
package io.dure.controller.backup;

import org.jspecify.annotations.NullMarked;
