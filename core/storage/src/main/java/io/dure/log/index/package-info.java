/**
 * Files of sorted entries that stay on the disk, and the cache through which event loops search
 * them.
 */
@NullMarked
package io.dure.log.index;

import org.jspecify.annotations.NullMarked;
