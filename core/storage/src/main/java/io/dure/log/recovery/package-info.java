/**
 * Recovers a log after a clean or unclean shutdown, and distinguishes torn writes from corruption.
 */
@NullMarked
package io.dure.log.recovery;

import org.jspecify.annotations.NullMarked;
