/** Tiered storage: moves records off the disks, and reads them from the backup. */
@NullMarked
package io.dure.backup.tier;

import org.jspecify.annotations.NullMarked;
