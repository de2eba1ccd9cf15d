/** Restores a log after any kind of stop, and distinguishes a torn write from damage. */
@NullMarked
package io.dure.log.recovery;

import org.jspecify.annotations.NullMarked;
