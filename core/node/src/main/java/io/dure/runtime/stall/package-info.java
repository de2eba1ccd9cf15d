/** Detects a stalled event loop or disk, and withdraws the node until it responds again. */
@NullMarked
package io.dure.runtime.stall;

import org.jspecify.annotations.NullMarked;
