/**
 * The decisions of backups and tiered storage that delete or omit data. Each is a function from
 * readings to a decision, without I/O or a clock. Comments and assertions refer to these invariants
 * by number:
 *
 * <ol>
 *   <li>An object is deleted only if no restore point and no partition of any known cluster can
 *       need it.
 *   <li>A point has all commit markers of a transaction or none.
 *   <li>No position of a group covers input whose output is missing.
 *   <li>A point is readable until it expires, and has each key's last value. It therefore uses only
 *       chunks at or above the floors of its predecessor.
 *   <li>Only one cluster writes to a backup.
 *   <li>No client uses a restored topic before the restore is complete.
 *   <li>Removed records leave the store within a bounded time.
 *   <li>A lost object is reported, and costs only its own offsets.
 * </ol>
 *
 * <p>A failed assertion stops the broker, so no content of a store may cause one.
 */
@NullMarked
package io.dure.backup.core;

import org.jspecify.annotations.NullMarked;
